// Package bounds defines, validates and describes the bounds of protocol
// models, for Tenet's own tests. The <protocol>test packages share it.
package bounds

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
)

// Nodes returns n consecutive node IDs, starting at first.
func Nodes(first machine.NodeID, n int) []machine.NodeID {
	ids := make([]machine.NodeID, max(0, n))
	for i := range ids {
		ids[i] = first + machine.NodeID(i)
	}
	return ids
}

// Among reports whether x is in list. A nil list contains everything.
func Among[T comparable](list []T, x T) bool { return list == nil || slices.Contains(list, x) }

// Partitioned reports whether cut contains the pair a, b in either order.
func Partitioned(cut [][2]machine.NodeID, a, b machine.NodeID) bool {
	return slices.Contains(cut, [2]machine.NodeID{a, b}) || slices.Contains(cut, [2]machine.NodeID{b, a})
}

// Build creates a system.
type Build = func() (*explore.System, error)

// Bind returns a function that builds the system of configuration c.
func Bind[C any](system func(C) (*explore.System, error), c C) Build {
	return func() (*explore.System, error) { return system(c) }
}

// Must returns v. It panics if err is not nil, so it is only for constructors
// with constant arguments.
func Must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// Problems collects the errors in a configuration.
type Problems []error

// Require adds an error unless ok is true.
func (p *Problems) Require(ok bool, format string, args ...any) {
	if !ok {
		*p = append(*p, fmt.Errorf(format, args...))
	}
}

// Within adds an error for each of ids that is not in cluster. The error names
// the field or flag that holds ids.
func (p *Problems) Within(cluster []machine.NodeID, name string, ids ...machine.NodeID) {
	for _, id := range ids {
		p.Require(slices.Contains(cluster, id), "%s: unknown node %d, expected one of %v", name, id, cluster)
	}
}

// Scopes validates the participants of each client's transaction.
func (p *Problems) Scopes(name string, scopes [][]machine.NodeID, participants []machine.NodeID) {
	p.Require(len(scopes) > 0, "%s: there are no clients, expected one scope per client", name)
	for k, scope := range scopes {
		distinct := slices.Compact(slices.Sorted(slices.Values(scope)))
		p.Require(len(scope) > 0 && len(distinct) == len(scope), "%s: the scope of client %d is %v, expected one or more distinct nodes", name, k+1, scope)
		p.Within(participants, name, scope...)
	}
}

// Err joins the errors. It returns nil if there are none.
func (p Problems) Err() error { return errors.Join(p...) }

// Text describes bounds as a list of phrases.
type Text []string

// Addf appends a phrase if when is true.
func (t *Text) Addf(when bool, format string, args ...any) {
	if when {
		*t = append(*t, fmt.Sprintf(format, args...))
	}
}

// Count appends a phrase such as "2 commands", unless n is 0.
func (t *Text) Count(n int, noun string) { t.Addf(n > 0, "%s", Count(n, noun)) }

// Nodes appends a phrase such as "snapshots at [1 2]", unless ids is empty.
func (t *Text) Nodes(what string, ids []machine.NodeID) { t.Addf(len(ids) > 0, "%s %v", what, ids) }

// Join returns the phrases followed by more, separated by commas.
func (t Text) Join(more ...string) string { return strings.Join(append(t, more...), ", ") }

// String returns the phrases, separated by commas.
func (t Text) String() string { return t.Join() }

// Count returns a phrase such as "1 node" or "3 nodes".
func Count(n int, noun string) string {
	switch {
	case n == 1:
		return "1 " + noun
	case strings.HasSuffix(noun, "sh"):
		noun += "e"
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// Crashes describes a bound of n crashes. A nil crashing means any node.
func Crashes(n int, crashing []machine.NodeID) string {
	switch {
	case n == 0:
		return "no crashes"
	case crashing == nil:
		return Count(n, "crash") + " of any node"
	}
	return fmt.Sprintf("%s of %v", Count(n, "crash"), crashing)
}
