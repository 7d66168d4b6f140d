package prooftest

import (
	"maps"
	"reflect"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// Node is a node of a proof with its host, which calls the theorems of its kind.
type Node interface {
	// Step gives the node an input.
	Step(in machine.Input)
	// Sync makes the oldest record in flight durable. It must be r.
	Sync(r machine.Record)
	// Recover starts the node after a crash. Until then, it is merely slow.
	Recover()

	start()
	check()
	clone() Node
	host() *proof.Host
	machine() machine.Machine
}

// NewNode returns a node that has not started. member has only its Protocol.
// The theorems get the last of the keys, and the invariant is checked for all.
func NewNode[W proof.Member, K any](kind proof.Kind[W, K], member W, keys func(W) []K) Node {
	return &node[W, K]{kind: kind, member: member, keys: keys}
}

type node[W proof.Member, K any] struct {
	kind   proof.Kind[W, K]
	member W
	keys   func(W) []K

	// What the host holds, oldest first.
	writes  []proof.Write
	sends   []machine.Send
	replies []machine.Reply
	applies []machine.Apply
}

// field returns a field of the proof.Node in a member.
func field(member any, name string) reflect.Value {
	return reflect.ValueOf(member).Elem().Field(0).FieldByName(name)
}

func (n *node[W, K]) host() *proof.Host {
	return field(n.member, "Host").Addr().Interface().(*proof.Host)
}

func (n *node[W, K]) machine() machine.Machine {
	return field(n.member, "Machine").Interface().(machine.Machine)
}

// clone shares the ghost state, which theorems replace but do not modify.
func (n *node[W, K]) clone() Node {
	member := reflect.New(reflect.TypeFor[W]().Elem())
	member.Elem().Set(reflect.ValueOf(n.member).Elem())
	storage := field(n.member, "Storage").Interface().(machine.Durable)
	field(member.Interface(), "Machine").Set(reflect.ValueOf(n.machine().Clone()))
	field(member.Interface(), "Storage").Set(reflect.ValueOf(storage.Clone()))
	return &node[W, K]{
		kind: n.kind, member: member.Interface().(W), keys: n.keys,
		writes: slices.Clone(n.writes), sends: slices.Clone(n.sends), replies: slices.Clone(n.replies), applies: slices.Clone(n.applies),
	}
}

func (n *node[W, K]) key() K { return last(n.keys(n.member)) }

func last[T any](list []T) (x T) {
	if len(list) > 0 {
		x = list[len(list)-1]
	}
	return x
}

// held returns the newest of each role, which have the longest wait before them.
func (n *node[W, K]) held() proof.Held {
	return proof.Held{Write: last(n.writes), Send: last(n.sends), Reply: last(n.replies), Apply: last(n.applies), Persisted: n.host().Synced}
}

func (n *node[W, K]) start() {
	var out machine.Output
	n.kind.Starts(n.member, &out, n.key())
	n.take(&out)
}

func (n *node[W, K]) Recover() {
	var out machine.Output
	n.writes, n.sends, n.replies, n.applies = nil, nil, nil, nil
	n.kind.Recovers(n.member, &out, n.key())
	n.take(&out)
}

func (n *node[W, K]) Step(in machine.Input) {
	if request, ok := in.(machine.Request); ok {
		n.kind.Refuses(n.member, request, n.key())
	}
	var out machine.Output
	n.kind.Steps(n.member, in, &out, n.held(), n.key())
	n.take(&out)
}

func (n *node[W, K]) Sync(r machine.Record) {
	oldest := n.writes[0]
	proof.Assert("the host syncs the record of the proof", r.String() == oldest.Record.String())
	n.writes = n.writes[1:]
	n.kind.Syncs(n.member, oldest, n.held(), n.key())
	n.release()
}

func (n *node[W, K]) take(out *machine.Output) {
	for i, r := range out.Records {
		n.writes = append(n.writes, proof.Write{Record: r, Seq: out.Seq, Index: i, Count: len(out.Records)})
	}
	n.sends = append(n.sends, out.Sends...)
	n.replies = append(n.replies, out.Replies...)
	n.applies = append(n.applies, out.Applies...)
	n.release()
}

// release executes the outputs that are due, or whose batch was acknowledged.
func (n *node[W, K]) release() {
	k, h := n.kind, *n.host()
	for _, s := range leaving(&n.sends, h, k.Messages.Waits, func(s machine.Send) machine.Seq { return s.After }) {
		k.Sends(n.member, s, n.held(), n.key())
	}
	for _, r := range leaving(&n.replies, h, k.Replies.Waits, func(r machine.Reply) machine.Seq { return r.After }) {
		k.Answers(n.member, r, n.held(), n.key())
	}
	for _, a := range leaving(&n.applies, h, k.Commands.Waits, func(a machine.Apply) machine.Seq { return a.After }) {
		k.Applies(n.member, a, n.held(), n.key())
	}
}

// leaving takes the outputs that leave now out of a queue.
func leaving[E any](queue *[]E, h proof.Host, waits func(proof.Host, E) bool, after func(E) machine.Seq) (gone []E) {
	var kept []E
	for _, output := range *queue {
		if after(output) <= h.Acknowledged || waits != nil && !waits(h, output) {
			gone = append(gone, output)
		} else {
			kept = append(kept, output)
		}
	}
	*queue = kept
	return gone
}

// check asserts the invariant after a step of any node.
func (n *node[W, K]) check() {
	for _, key := range n.keys(n.member) {
		n.kind.Invariant(n.member, key)
		if n.kind.Stored != nil {
			n.kind.Stored(n.member, key)
		}
	}
}

// cluster is the nodes of a proof, by ID.
type cluster map[machine.NodeID]Node

func (c cluster) clone() cluster {
	clone := maps.Clone(c)
	for id, n := range c {
		clone[id] = n.clone()
	}
	return clone
}

// finish ends a step: all nodes see the epochs of the one that has taken it, its
// messages are true, and so are all invariants.
func (c cluster) finish(s *explore.Step, network proof.Network) {
	epochs := c[s.Event.Node].host().Epochs
	for _, e := range s.Sends {
		network.Sent(proof.Envelope{From: e.From, To: e.To, Message: e.Message, Epochs: epochs})
	}
	for _, n := range c {
		n.host().Epochs = epochs
		n.check()
	}
}
