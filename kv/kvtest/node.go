package kvtest

import (
	"context"
	"encoding/binary"
	"errors"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/machine"
)

// The actions of the specification.
const (
	ActionCommit    machine.Action = "Commit"
	ActionApply     machine.Action = "Apply"
	ActionSnapshot  machine.Action = "Snapshot"
	ActionInstall   machine.Action = "Install"
	ActionPersist   machine.Action = "Persist"
	ActionRecover   machine.Action = "Recover"
	ActionReadIndex machine.Action = "ReadIndex"
	ActionRead      machine.Action = "Read"
	ActionWatch     machine.Action = "Watch"
)

// LogNode is the node that stands for the log. It is a replica too.
const LogNode machine.NodeID = 1

// protocol makes the nodes.
type protocol struct{ *Config }

// Empty implements machine.Protocol.
func (protocol) Empty(machine.NodeID) machine.Durable { return &Snapshot{} }

// Recover starts a node from its snapshot (action Recover in spec/kv/KV.tla).
func (p protocol) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	out.Action = ActionRecover
	if id == LogNode {
		out.SetTimer(repeat{})
	}
	s := *storage.(*Snapshot)
	return &node{config: p.Config, id: id, replica: restored(p.NewState, s), saved: s.Index}
}

// node is the machine around a replica.
type node struct {
	config *Config
	id     machine.NodeID
	*replica
	// saved is the index of the last snapshot.
	saved   int
	journal machine.Journal
}

// Step implements machine.Machine.
func (n *node) Step(in machine.Input, out *machine.Output) {
	switch in := machine.Value(in).(type) {
	case machine.Request:
		switch w, _ := in.Op.(wish); w.action {
		case ActionCommit:
			n.commit(in.ID, w.name, out)
		case ActionSnapshot:
			n.snapshot(w.at, out)
		case ActionReadIndex:
			n.readIndex(w.at, out)
		case ActionRead:
			n.read(in.ID, w.at, out)
		case ActionWatch:
			n.watch(in.ID, uint64(w.at), out)
		}
	case machine.Receive:
		switch m := in.Message.(type) {
		case Log:
			n.apply(m, out)
		case Snapshot:
			n.install(m, out)
		}
	case machine.Persisted:
		n.persist(in.Seq, out)
	case machine.Fire: // only in simulations, whose network loses messages for good
		out.Action = "Repeat"
		n.broadcast(Log{n.log}, out)
		out.SetTimer(repeat{})
	}
}

func (n *node) broadcast(m machine.Message, out *machine.Output) {
	for _, id := range n.config.nodes()[1:] {
		out.Send(id, m, 0)
	}
}

// commit adds a command to the log, and applies it (action Commit in
// spec/kv/KV.tla).
func (n *node) commit(id machine.RequestID, name string, out *machine.Output) {
	out.Action = ActionCommit
	n.replica = n.after(command(name, n.state).Encode())
	answer := must(kv.DecodeAnswer(n.answer))
	out.Reply(id, told{outcome: answer.Outcome, revision: answer.Revision, pairs: pairsOf(n.get(0))}, 0)
	n.broadcast(Log{n.log}, out)
}

// apply applies the commands that are new (action Apply in spec/kv/KV.tla).
func (n *node) apply(m Log, out *machine.Output) {
	if len(m.Commands) > n.applied {
		out.Action = ActionApply
		n.replica = n.after(m.Commands[n.applied:]...)
	}
}

// snapshot writes the snapshot that was taken at an index (action Snapshot in
// spec/kv/KV.tla).
func (n *node) snapshot(index int, out *machine.Output) {
	if index <= n.saved || index > n.applied || n.journal.Outstanding() > 0 {
		return
	}
	out.Action = ActionSnapshot
	n.saved = index
	if n.id == LogNode {
		n.broadcast(n.written(index), out)
	} else {
		out.Persist(n.journal.Next(), n.written(index))
	}
}

// install goes on from the snapshot of another node (action Install in
// spec/kv/KV.tla).
func (n *node) install(s Snapshot, out *machine.Output) {
	if s.Index > n.applied && n.journal.Outstanding() == 0 {
		out.Action = ActionInstall
		n.replica, n.saved = restored(n.empty, s), s.Index
		out.Persist(n.journal.Next(), s)
	}
}

// persist notes that a snapshot is durable (action Persist in spec/kv/KV.tla).
func (n *node) persist(seq machine.Seq, out *machine.Output) {
	out.Action = ActionPersist
	n.journal.Acknowledge(seq)
}

// readIndex confirms how long the log is (action ReadIndex in spec/kv/KV.tla).
func (n *node) readIndex(index int, out *machine.Output) {
	if index == n.applied {
		out.Action = ActionReadIndex
	}
}

// read reads all keys if the replica has come to an index (action Read in
// spec/kv/KV.tla).
func (n *node) read(id machine.RequestID, index int, out *machine.Output) {
	if n.applied >= index {
		out.Action = ActionRead
		answer := must(client.New(n.replica).Get(context.Background(), kv.Get(everything), 0))
		out.Reply(id, told{outcome: answer.Outcome, revision: answer.Revision, pairs: pairsOf(answer)}, 0)
	}
}

// watch tells what the replica has from a revision on (action Watch in
// spec/kv/KV.tla).
func (n *node) watch(id machine.RequestID, from uint64, out *machine.Output) {
	ctx, cancel := context.WithCancel(context.Background())
	cancel() // the watch ends where it would wait
	t := told{outcome: kv.Done}
	for change, err := range client.New(n.replica).Watch(ctx, n.config.Watched, from) {
		if old, is := errors.AsType[*kv.CompactedError](err); is {
			t.outcome, t.revision = kv.Compacted, old.Revision
		} else if !errors.Is(err, context.Canceled) {
			t.changes = append(t.changes, must(change, err))
		}
		if len(t.changes) > n.applied {
			break // with a bug, it might never end
		}
	}
	if t.outcome != kv.Done || t.changes != nil {
		out.Action = ActionWatch
		out.Reply(id, t, 0)
	}
}

// Clone implements machine.Machine.
func (n *node) Clone() machine.Machine { c := *n; return &c }

// AppendTo implements machine.Machine. It has the commands that the node may still
// send, or put into a snapshot.
func (n *node) AppendTo(to []byte) []byte {
	log := n.log
	if n.id != LogNode {
		log = log[n.saved:]
	}
	return appendTexts(append(binary.AppendUvarint(n.journal.AppendTo(to), uint64(n.saved)), n.encoded...), log...)
}
