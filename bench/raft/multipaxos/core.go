package main

import (
	"github.com/tenet-go/tenet/bench/raft/harness"
	"github.com/tenet-go/tenet/bench/raft/tenet"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
)

type (
	host        = harness.Host[tenet.Envelope, string]
	harnessNode = harness.Node[tenet.Envelope, string]
)

// core is a harness.Core for either log. Both have the same host, so that only the
// machines differ. Its decoders copy all data.
type core struct {
	tenet.Core
	paxos bool
}

var (
	paxosCore = core{tenet.Core{}, true}
	raftCore  = core{tenet.Core{}, false}
)

// New returns one of three nodes, with empty storage.
func (c core) New(id int, o *harness.Options) harnessNode {
	n, ids := &node{id: machine.NodeID(id)}, []machine.NodeID{1, 2, 3}
	if c.paxos {
		n.log = must(multipaxos.New(multipaxos.Config{Nodes: must(quorum.Majority(ids...)), MaxMessageBytes: o.MaxMessageBytes, TrailingEntries: o.Trailing}))
		n.decode, n.election = multipaxos.Codec{}.DecodeMessage, multipaxos.ElectionTimer
		n.all = func(data []string) machine.Op { return multipaxos.ProposeAll{Data: data} }
	} else {
		n.log = must(raft.New(raft.Config{Voters: ids, NoPreVote: !o.PreVote, NoCheckQuorum: !o.CheckQuorum, MaxMessageBytes: o.MaxMessageBytes, TrailingEntries: o.Trailing}))
		n.decode, n.election = raft.Codec{}.DecodeMessage, raft.ElectionTimer
		n.all = func(data []string) machine.Op { return raft.ProposeAll{Data: data} }
	}
	n.storage = n.log.Empty(n.id)
	n.machine = n.log.Recover(n.id, n.storage, &n.out).(replog.Node)
	return n
}

// must is for errors that are mistakes of this program.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// node hosts a machine. Records are folded into storage at once. They are
// acknowledged at the end of the burst, and then all effects leave.
type node struct {
	harnessNode // nil: a harness.Cluster has neither timeouts nor faults

	id       machine.NodeID
	log      replog.Protocol
	decode   func([]byte) (machine.Message, error)
	all      func([]string) machine.Op
	election machine.Timer
	storage  machine.Durable
	machine  replog.Node

	out, burst machine.Output
	written    machine.Seq
	persisted  machine.Persisted
}

func (n *node) step(in machine.Input) bool {
	n.out.Reset()
	n.machine.Step(in, &n.out)
	for _, r := range n.out.Records {
		n.written = must(n.out.Seq, n.storage.Add(r))
	}
	if len(n.out.Sends)+len(n.out.Applies) > 0 {
		n.burst.Sends = append(n.burst.Sends, n.out.Sends...)
		n.burst.Applies = append(n.burst.Applies, n.out.Applies...)
	}
	return n.out.Action != ""
}

func (n *node) request(id uint64, op machine.Op) bool {
	return n.step(machine.Request{ID: machine.RequestID(id), Op: op})
}

func (n *node) Campaign()                                { n.step(machine.Fire{Timer: n.election}) }
func (n *node) Propose(id uint64, data string) bool      { return n.request(id, n.log.Propose(data)) }
func (n *node) ProposeAll(id uint64, data []string) bool { return n.request(id, n.all(data)) }

func (n *node) Compact(index uint64) {
	n.request(1<<63, n.log.TakeSnapshot(machine.Blob{Index: index, Size: 1, Handle: index}))
}

func (n *node) Decode(b []byte) (tenet.Envelope, error) {
	m, err := n.decode(b[1:])
	return tenet.Envelope{From: machine.NodeID(b[0]), Message: m}, err
}

func (n *node) Receive(e tenet.Envelope) {
	n.step(machine.Receive{From: e.From, Message: e.Message})
}

func (n *node) Leader() (term uint64, leads bool) {
	leader, term := n.machine.Reign()
	return term, leader == n.id
}

func (n *node) Flush(h host) {
	n.step(machine.Flush{})
	for n.persisted.Seq < n.written {
		n.persisted.Seq++
		n.step(n.persisted)
	}
	for _, s := range n.burst.Sends {
		h.Send(int(s.To), tenet.Envelope{From: n.id, Message: s.Message})
	}
	for _, a := range n.burst.Applies {
		switch c := a.Command.(type) {
		case multipaxos.ApplyEntries:
			for i := range c.Entries {
				h.Apply(c.First+uint64(i), c.Entries[i].Data)
			}
		case raft.ApplyEntries:
			for i := range c.Entries {
				h.Apply(c.First+uint64(i), c.Entries[i].Data)
			}
		case replog.Restored:
			h.Restore(c.Restored().Index)
		}
	}
	n.burst.Reset()
}
