// Package tenet runs the machine of package raft in the harness, with a host
// that is as small as possible: it steps the inputs, flushes, writes the
// records at once, and then acknowledges them.
package tenet

import (
	"errors"

	"github.com/tenet-go/tenet/bench/raft/harness"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

// Core is a harness.Core.
type Core struct{}

// Envelope is a message with its sender.
type Envelope struct {
	From    machine.NodeID
	Message machine.Message
}

// Name returns the name of the core in tables.
func (Core) Name() string { return "tenet" }

// Windows returns one value. The core has its own limit of entries on their
// way, which is so high that it is never reached here.
func (Core) Windows() []int { return []int{0} }

// Answers reports whether the core answers requests. It does: applied, not
// applied, or unknown.
func (Core) Answers() bool { return true }

// Data converts the data of a proposal.
func (Core) Data(s string) string { return s }

// Encode appends the bytes of a message to b, after the number of its sender.
// The receiver need not be encoded.
func (Core) Encode(b []byte, e Envelope) []byte {
	return e.Message.AppendTo(append(b, byte(e.From)))
}

// New returns a node with empty storage.
func (Core) New(id int, o *harness.Options) harness.Node[Envelope, string] {
	c := raft.Config{
		NoPreVote: !o.PreVote, NoCheckQuorum: !o.CheckQuorum,
		MaxMessageBytes: o.MaxMessageBytes, TrailingEntries: o.Trailing,
	}
	for v := range o.Nodes {
		c.Voters = append(c.Voters, machine.NodeID(v+1))
	}
	protocol, err := raft.New(c)
	if err != nil {
		panic(err) // a bug in this package
	}
	n := &node{id: machine.NodeID(id), options: o, protocol: protocol, storage: protocol.Empty(machine.NodeID(id))}
	n.Restart()
	return n
}

type node struct {
	id       machine.NodeID
	options  *harness.Options
	protocol *raft.Protocol
	storage  machine.Durable
	machine  machine.Machine

	restarted bool
	now       int
	deadlines [4]int // for each timer the tick at which it ends, 0 if it is not pending

	// outputs holds the outputs of this burst that contain more than timers,
	// and memory for more outputs.
	outputs []machine.Output
	burst   int         // number of outputs in this burst
	written machine.Seq // the last batch that was written to storage
}

// Restart starts the node again from its storage.
func (n *node) Restart() {
	n.deadlines, n.burst, n.written, n.restarted = [4]int{}, 0, 0, true
	out := n.next()
	n.machine = n.protocol.Recover(n.id, n.storage, out)
	n.take(out)
}

// step passes an input to the machine, and reports whether a rule fired.
func (n *node) step(in machine.Input) bool {
	out := n.next()
	n.machine.Step(in, out)
	n.take(out)
	return out.Action != ""
}

// next returns memory for an output.
func (n *node) next() *machine.Output {
	if n.burst == len(n.outputs) {
		n.outputs = append(n.outputs, machine.Output{})
	}
	out := &n.outputs[n.burst]
	out.Reset()
	return out
}

// take sets the timers, and keeps the other effects until the burst ends.
func (n *node) take(out *machine.Output) {
	for _, t := range out.Timers {
		timer, _ := t.Timer.(raft.Timer)
		n.deadlines[timer] = 0
		if !t.Stop {
			n.deadlines[timer] = n.now + n.duration(timer)
		}
	}
	if len(out.Records)+len(out.Sends)+len(out.Replies)+len(out.Applies) > 0 {
		n.burst++
	}
}

// duration returns the duration of a timer in ticks. That of the election timer
// is random.
func (n *node) duration(t raft.Timer) int {
	switch t {
	case raft.HeartbeatTimer:
		return 1
	case raft.ElectionTimer:
		if n.options.Random != nil {
			return n.options.ElectionTicks + n.options.Random.IntN(n.options.ElectionTicks)
		}
	}
	return n.options.ElectionTicks
}

// Tick fires the timers that end.
func (n *node) Tick() {
	n.now++
	for t, deadline := range n.deadlines {
		// A timer that fires may stop or set another timer.
		if deadline == n.now && n.deadlines[t] == n.now {
			n.deadlines[t] = 0
			n.step(machine.Fire{Timer: raft.Timer(t)})
		}
	}
}

// Campaign starts an election, as if the election timeout had ended.
func (n *node) Campaign() { n.step(machine.Fire{Timer: raft.ElectionTimer}) }

// Decode decodes a message as package host does.
func (n *node) Decode(b []byte) (Envelope, error) {
	if len(b) == 0 {
		return Envelope{}, errors.New("there are no bytes")
	}
	m, err := raft.Codec{}.DecodeMessage(b[1:])
	return Envelope{machine.NodeID(b[0]), m}, err
}

// Receive passes a message to the machine.
func (n *node) Receive(e Envelope) {
	n.step(machine.Receive{From: e.From, Message: e.Message})
}

// Propose proposes data.
func (n *node) Propose(id uint64, data string) bool {
	return n.request(id, raft.Propose{Data: data})
}

// ProposeAll proposes several entries at once.
func (n *node) ProposeAll(id uint64, data []string) bool {
	return n.request(id, raft.ProposeAll{Data: data})
}

func (n *node) request(id uint64, op machine.Op) bool {
	return n.step(machine.Request{ID: machine.RequestID(id), Op: op})
}

// Compact takes a snapshot.
func (n *node) Compact(index uint64) {
	n.request(snapshotTaken, raft.TakeSnapshot{Index: index, Size: 1, Handle: index})
}

// snapshotTaken is the request ID for snapshots. Proposals have smaller IDs.
const snapshotTaken = 1 << 63

// Flush ends the burst: it writes the records, acknowledges them, and passes
// the effects that have waited for them to the host.
func (n *node) Flush(host harness.Host[Envelope, string]) {
	if n.restarted {
		n.restarted = false
		host.Restore(0)
	}
	n.step(machine.Flush{})
	// The records that follow from an acknowledgment are written in the next
	// burst.
	for i := range n.burst {
		n.write(n.outputs[i].Records)
	}
	for i := range n.burst {
		if seq := n.outputs[i].Seq; seq > n.written {
			n.written = seq
			n.step(machine.Persisted{Seq: seq})
		}
	}
	n.leave(host)
}

func (n *node) write(records []machine.Record) {
	for _, r := range records {
		if err := n.storage.Add(r); err != nil {
			panic(err) // the records of the machine always follow those in the storage
		}
	}
}

// leave passes to the host the effects that need not wait any longer. Outputs
// with remaining effects are kept in their order.
func (n *node) leave(host harness.Host[Envelope, string]) {
	left := 0
	for i := range n.burst {
		out := &n.outputs[i]
		out.Applies = leave(out.Applies, func(a *machine.Apply) bool {
			return a.After <= n.written && apply(host, a.Command)
		})
		out.Replies = leave(out.Replies, func(r *machine.Reply) bool {
			return r.After <= n.written && reply(host, r)
		})
		out.Sends = leave(out.Sends, func(s *machine.Send) bool {
			return s.After <= n.written && n.send(host, s)
		})
		if out.Seq > n.written || len(out.Applies)+len(out.Replies)+len(out.Sends) > 0 {
			n.outputs[left], n.outputs[i] = n.outputs[i], n.outputs[left]
			left++
		}
	}
	n.burst = left
}

// leave returns the effects that must still wait.
func leave[E any](effects []E, can func(*E) bool) []E {
	left := effects[:0]
	for i := range effects {
		if !can(&effects[i]) {
			left = append(left, effects[i])
		}
	}
	clear(effects[len(left):])
	return left
}

func apply(host harness.Host[Envelope, string], c machine.Command) bool {
	switch c := c.(type) {
	case raft.ApplyEntries:
		for i := range c.Entries {
			host.Apply(c.First+uint64(i), c.Entries[i].Data)
		}
		for _, p := range c.Requests {
			host.Answer(uint64(p.ID), true)
		}
	case raft.RestoreSnapshot:
		host.Restore(c.Snapshot.Index)
	}
	return true
}

func reply(host harness.Host[Envelope, string], r *machine.Reply) bool {
	if _, ok := r.Result.(raft.NotApplied); ok {
		host.Answer(uint64(r.ID), false)
	}
	return true
}

func (n *node) send(host harness.Host[Envelope, string], s *machine.Send) bool {
	host.Send(int(s.To), Envelope{n.id, s.Message})
	return true
}

// Leader returns the node's term, and whether it leads.
func (n *node) Leader() (term uint64, leads bool) {
	status := n.machine.(*raft.Node)
	return uint64(status.Term()), status.Role() == raft.Leader
}

// Sent does nothing: after the next heartbeat, the machine sends unanswered
// messages again.
func (n *node) Sent(Envelope, bool) {}

// Crash stops the node while it writes. Only a part of the records is written,
// and the effects that need not wait for the others are passed to the host.
func (n *node) Crash(host harness.Host[Envelope, string]) {
	n.step(machine.Flush{})
	var records []machine.Record
	for i := range n.burst {
		records = append(records, n.outputs[i].Records...)
	}
	n.write(records[:n.options.Random.IntN(len(records)+1)])
	n.leave(host)
}
