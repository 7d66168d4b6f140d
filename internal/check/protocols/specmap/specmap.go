// Package specmap builds refinement maps, which translate the state of a
// protocol's code to TLA+ values, for Tenet's own tests.
package specmap

import (
	"slices"
	"strings"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/tla/value"
)

// New returns a refinement map to the module spec. The functions node and ghost
// return tuples. nodeVars and ghostVars name the variables of the spec that the
// elements of those tuples become, in order and separated by spaces. A node
// variable has one value per node, except for "messages", which is the union
// over all nodes.
func New(spec, nodeVars, ghostVars string, node func(*explore.Node, explore.Inbox) value.Value, ghost func(g explore.Ghost, crashes int) value.Value) *explore.Abstraction {
	var all []explore.Variable
	for i, name := range strings.Fields(nodeVars) {
		all = append(all, explore.Variable{Name: name, Of: explore.OfNodes, Element: i})
		if name == "messages" {
			all[i].Of = explore.UnionOfNodes
		}
	}
	for i, name := range strings.Fields(ghostVars) {
		all = append(all, explore.Variable{Name: name, Of: explore.OfGhost, Element: i})
	}
	// Sorting here saves value.NewState a sort for every state.
	slices.SortFunc(all, func(a, b explore.Variable) int { return strings.Compare(a.Name, b.Name) })
	return &explore.Abstraction{Spec: spec, Node: node, Ghost: ghost, Variables: all, Join: explore.Join(all)}
}

// Each applies f to each element.
func Each[E, V any](all []E, f func(E) V) []V {
	values := make([]V, len(all))
	for i, e := range all {
		values[i] = f(e)
	}
	return values
}

// Tuple returns the sequence of f(e) for all elements e.
func Tuple[E any](all []E, f func(E) value.Value) value.Value { return value.Tuple(Each(all, f)...) }

// Set returns the set of f(e) for all elements e.
func Set[E any](all []E, f func(E) value.Value) value.Value { return value.Set(Each(all, f)...) }

// Function returns the function with the key and value f(e) for each element e.
func Function[E any](all []E, f func(E) (k, v value.Value)) value.Value {
	return value.Function(Each(all, func(e E) (p value.Pair) {
		p.Key, p.Value = f(e)
		return p
	})...)
}

// Where returns the set of positions, counted from 1, of the elements that
// satisfy is.
func Where[E any](all []E, is func(E) bool) value.Value {
	var positions []int
	for i, e := range all {
		if is(e) {
			positions = append(positions, i+1)
		}
	}
	return value.Numbers(positions)
}

// Message maps a message to its value.
type Message = func(explore.Envelope) value.Value

// Inbox returns the set of messages in an inbox.
func Inbox(inbox explore.Inbox, message Message) value.Value {
	all := make([]value.Value, inbox.Len())
	for i := range all {
		all[i] = message(inbox.At(i))
	}
	return value.Set(all...)
}

// Sends returns the set of messages that a node sends.
func Sends(from machine.NodeID, sends []machine.Send, message Message) value.Value {
	return Set(sends, func(s machine.Send) value.Value {
		return message(explore.Envelope{From: from, To: s.To, Message: s.Message})
	})
}

// Unsynced returns a node's batches in flight, oldest first: the records of
// each, and the messages that wait for them.
func Unsynced(n *explore.Node, record func(machine.Record) value.Value, message Message) value.Value {
	return Tuple(n.Unsynced, func(b explore.Batch) value.Value {
		return value.RecordOf("records", Tuple(b.Records, record), "sends", Sends(n.ID, b.Sends, message))
	})
}

// Envelope returns a constructor of records with the fields type, from and to,
// followed by more names and values.
func Envelope(e explore.Envelope) func(kind string, more ...any) value.Value {
	return func(kind string, more ...any) value.Value {
		return value.RecordOf(append([]any{"type", value.String(kind), "from", value.Number(e.From), "to", value.Number(e.To)}, more...)...)
	}
}

// Kind returns a record with the field kind, followed by more names and values.
func Kind(kind string, more ...any) value.Value {
	return value.RecordOf(append([]any{"kind", value.String(kind)}, more...)...)
}
