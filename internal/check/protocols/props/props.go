// Package props builds the properties and reachability goals of protocol
// models, for Tenet's own tests.
package props

import (
	"errors"
	"slices"

	"github.com/tenet-go/tenet/explore"
)

// View is a struct that embeds the global state to add a protocol's methods.
type View interface{ ~struct{ *explore.World } }

// Always returns a safety property.
func Always[W View](name string, holds func(*W) error) explore.Property {
	return explore.Property{Name: name, Kind: explore.Always, Holds: func(w *explore.World) error { return holds(&W{w}) }}
}

// Eventually returns a liveness property.
func Eventually[W View](name string, holds func(*W) error) explore.Property {
	return explore.Property{Name: name, Kind: explore.Eventually, Holds: Always(name, holds).Holds}
}

// ErrNotReached is the result of a goal in a state that does not satisfy it.
var ErrNotReached = errors.New("not reached in this state")

// Goal returns a reachability goal.
func Goal(name string, reached func(*explore.World) bool) explore.Property {
	return explore.Property{Name: name, Kind: explore.Reachable, Holds: func(w *explore.World) error {
		if !reached(w) {
			return ErrNotReached
		}
		return nil
	}}
}

// GoalOf is [Goal] for a predicate on a view.
func GoalOf[W View](name string, reached func(*W) bool) explore.Property {
	return Goal(name, func(w *explore.World) bool { return reached(&W{w}) })
}

// Goals returns the named goals of a table.
func Goals[N ~string](table map[N]func(*explore.World) bool, names []N) (all []explore.Property) {
	for _, name := range names {
		all = append(all, Goal(string(name), table[name]))
	}
	return all
}

// Failure returns an error with the text why, or nil if why is empty.
func Failure(why string) error {
	if why == "" {
		return nil
	}
	return errors.New(why)
}

// SomeMachine returns a predicate: a running node's machine satisfies is.
func SomeMachine[M any](is func(M) bool) func(*explore.World) bool {
	return func(w *explore.World) bool {
		return slices.ContainsFunc(w.Nodes, func(n *explore.Node) bool { return n.Up() && is(n.Innermost().(M)) })
	}
}

// SomeMessage reports whether a message of type M in the inboxes satisfies is.
func SomeMessage[M any](inboxes []explore.Inbox, is func(explore.Envelope, M) bool) bool {
	for _, inbox := range inboxes {
		for i := range inbox.Len() {
			if m, ok := inbox.At(i).Message.(M); ok && is(inbox.At(i), m) {
				return true
			}
		}
	}
	return false
}
