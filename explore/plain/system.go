package plain

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/internal/reflected"
	"github.com/tenet-go/tenet/machine"
)

// System returns a system of nodes with state S and IDs 1 to nodes. Its network
// is explore.Unreliable, and no node crashes. Set the fields of the result to
// change that.
func System[S any, P interface {
	*S
	Node
}](nodes int, properties ...Property[S]) *explore.System {
	system := &explore.System{
		Name:     reflect.TypeFor[S]().String(),
		Protocol: protocol{ID(nodes), func() Node { return P(new(S)) }},
		Network:  explore.Unreliable,
		Ghost:    explore.NoGhost{},
	}
	for i := range nodes {
		system.Nodes = append(system.Nodes, ID(i+1))
	}
	for _, p := range properties {
		system.Properties = append(system.Properties, explore.Property(p))
	}
	return system
}

// checkReceivers returns an error if the handlers have value receivers, so that
// they change only a copy of the node. Every property of nodes then holds or
// fails in all states alike.
func checkReceivers(system *explore.System) error {
	p, isPlain := system.Protocol.(protocol)
	if !isPlain {
		return nil
	}
	pointer := reflect.TypeOf(p.zero())
	state := pointer.Elem()
	byPointer := func(handler string) bool {
		_, exists := pointer.MethodByName(handler)
		_, byValue := state.MethodByName(handler)
		return exists && !byValue
	}
	switch {
	case state.Size() == 0: // the node has no state to change
		return nil
	case byPointer("Receive"), byPointer("Timeout"):
		return nil
	case byPointer("Start") && !isFlat(state): // Start may make a map, which a copy shares
		return nil
	case byPointer("Start") && inheritsReceive(state): // the node ignores messages on purpose
		return nil
	}
	return fmt.Errorf("%v.Receive has a value receiver, so no step can change a node: declare the handlers on *%[1]v", state)
}

func inheritsReceive(state reflect.Type) bool {
	if state.Kind() != reflect.Struct {
		return false
	}
	return slices.ContainsFunc(reflect.VisibleFields(state), func(f reflect.StructField) bool {
		_, has := f.Type.MethodByName("Receive")
		return f.Anonymous && has
	})
}

// isFlat reports whether a copy of a value shares no memory with the original.
func isFlat(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Map, reflect.Slice, reflect.Pointer, reflect.Interface:
		return false
	case reflect.Array:
		return isFlat(t.Elem())
	case reflect.Struct:
		for i := range t.NumField() {
			if !isFlat(t.Field(i).Type) {
				return false
			}
		}
	}
	return true
}

// Property is a predicate on the states of all nodes, in the order of their
// IDs. A crashed node has the zero state. The predicate must not modify
// anything that the states refer to.
type Property[S any] explore.Property

// Always returns a safety property: it holds in every state.
func Always[S any](name string, holds func(nodes []S) bool) Property[S] {
	return property(name, explore.Always, holds)
}

// Reachable returns a reachability goal: it holds in some state.
func Reachable[S any](name string, holds func(nodes []S) bool) Property[S] {
	return property(name, explore.Reachable, holds)
}

// Eventually returns a liveness property: it holds infinitely often in every
// fair run (see explore.Eventually).
func Eventually[S any](name string, holds func(nodes []S) bool) Property[S] {
	return property(name, explore.Eventually, holds)
}

func property[S any](name string, kind explore.Kind, holds func([]S) bool) Property[S] {
	return Property[S]{Name: name, Kind: kind, Holds: func(w *explore.World) error {
		states := make([]S, len(w.Nodes))
		for i, n := range w.Nodes {
			states[i] = State[S](n)
		}
		if holds(states) {
			return nil
		}
		return falseIn(slices.Clone(w.Nodes)) // a search reuses w
	}}
}

// falseIn formats its message on demand, because goals and liveness properties
// are false in most states.
type falseIn []*explore.Node

func (f falseIn) Error() string {
	nodes := make([]string, len(f))
	for i, n := range f {
		nodes[i] = fmt.Sprintf("node %d is down", n.ID)
		if a, up := n.Innermost().(*adapter); up {
			nodes[i] = fmt.Sprintf("node %d {%s}", n.ID, strings.Join(a.Describe(), ", "))
		}
	}
	return strings.Join(nodes, ", ")
}

// State returns a shallow copy of the state of a node of a [System], or the
// zero state if the node is down. It is for guards, abstractions and properties
// of package explore, and panics if S is not the type of the state.
func State[S any](n *explore.Node) (state S) {
	if n.Up() {
		state = *any(n.Innermost().(*adapter).node).(*S)
	}
	return state
}

// Message returns a copy of the value that was passed to [Context.Send]. It
// panics for a message of another protocol.
func Message(m machine.Message) any { return reflected.Clone(m.(message).value) }
