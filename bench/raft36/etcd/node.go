// Package etcd runs the RawNode of go.etcd.io/raft/v3 in the harness. It is for
// v3.6, in which messages and entries are values. It is tuned: it logs nothing,
// and steps all waiting messages before it handles a Ready.
package etcd

import (
	"math"
	"slices"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/tenet-go/tenet/bench/raft/harness"
)

// Core is a harness.Core.
type Core struct{}

// Name returns the name and version of the core.
func (Core) Name() string { return "etcd-3.6.0" }

// Windows returns two values, because it depends on the load which of them is
// faster.
func (Core) Windows() []int { return []int{2, 256} }

// Answers reports whether the core answers requests. It does not: hosts must
// find out the result by themselves.
func (Core) Answers() bool { return false }

// Data converts the data of a proposal.
func (Core) Data(s string) []byte { return []byte(s) }

// Encode appends the bytes of a message to b.
func (Core) Encode(b []byte, m raftpb.Message) []byte {
	start, size := len(b), m.Size()
	b = slices.Grow(b, size)[:start+size]
	if _, err := m.MarshalToSizedBuffer(b[start:]); err != nil {
		panic(err) // impossible: the buffer is large enough
	}
	return b
}

// New returns a node with empty storage.
func (Core) New(id int, o *harness.Options) harness.Node[raftpb.Message, []byte] {
	n := &node{id: uint64(id), options: o, storage: raft.NewMemoryStorage()}
	for v := range o.Nodes {
		n.conf.Voters = append(n.conf.Voters, uint64(v+1))
	}
	// The documentation of NewRawNode recommends to begin with a snapshot that
	// has the configuration of the cluster.
	err := n.storage.ApplySnapshot(raftpb.Snapshot{Metadata: raftpb.SnapshotMetadata{ConfState: n.conf, Index: origin, Term: 1}})
	if err != nil {
		panic(err) // impossible: the storage is empty
	}
	n.Restart()
	return n
}

// origin is the index of the snapshot that all logs begin with. The harness
// counts from there.
const origin = 1

type node struct {
	id        uint64
	options   *harness.Options
	conf      raftpb.ConfState
	storage   *raft.MemoryStorage
	raw       *raft.RawNode
	proposals []raftpb.Entry // memory for ProposeAll
	restored  uint64
	restoring bool
}

// Restart starts the node again from its storage.
func (n *node) Restart() {
	n.options.SeedCryptoRand()
	snapshot, err := n.storage.Snapshot()
	if err != nil {
		panic(err) // impossible: a MemoryStorage always has a snapshot
	}
	n.restored, n.restoring = snapshot.Metadata.Index, true
	n.raw, err = raft.NewRawNode(&raft.Config{
		ID: n.id, ElectionTick: n.options.ElectionTicks, HeartbeatTick: 1, Storage: n.storage, Applied: n.restored,
		MaxSizePerMsg: uint64(n.options.MaxMessageBytes), MaxCommittedSizePerReady: math.MaxUint64, MaxInflightMsgs: n.options.MaxInflight,
		CheckQuorum: n.options.CheckQuorum, PreVote: n.options.PreVote, Logger: harness.Silent, DisableProposalForwarding: true,
	})
	if err != nil {
		panic(err) // a bug in this package
	}
}

// Decode decodes a message.
func (*node) Decode(b []byte) (raftpb.Message, error) {
	var m raftpb.Message
	err := m.Unmarshal(b)
	return m, err
}

// Receive steps a message that has arrived.
func (n *node) Receive(m raftpb.Message) {
	n.options.SeedCryptoRand()
	_ = n.raw.Step(m) // a message that is refused changes nothing
}

// Tick advances the clock by one heartbeat interval.
func (n *node) Tick() {
	n.options.SeedCryptoRand()
	n.raw.Tick()
}

// Campaign starts an election, as if the election timeout had ended.
func (n *node) Campaign() { _ = n.raw.Campaign() }

// Propose proposes data.
func (n *node) Propose(_ uint64, data []byte) bool { return n.raw.Propose(data) == nil }

// ProposeAll proposes several entries at once.
func (n *node) ProposeAll(_ uint64, data [][]byte) bool {
	// The core copies them to the end of its log.
	n.proposals = n.proposals[:0]
	for _, d := range data {
		n.proposals = append(n.proposals, raftpb.Entry{Data: d})
	}
	return n.raw.Step(raftpb.Message{Type: raftpb.MsgProp, From: n.id, Entries: n.proposals}) == nil
}

// Compact takes a snapshot.
func (n *node) Compact(index uint64) {
	index += origin
	if _, err := n.storage.CreateSnapshot(index, &n.conf, nil); err != nil {
		return // there is a newer snapshot
	}
	first, err := n.storage.FirstIndex()
	if err == nil && index >= first+n.options.Trailing {
		err = n.storage.Compact(index - n.options.Trailing)
	}
	if err != nil {
		panic(err) // a bug in this package
	}
}

// Flush handles all that the core has ready.
func (n *node) Flush(host harness.Host[raftpb.Message, []byte]) {
	n.options.SeedCryptoRand()
	if n.restoring {
		n.restoring = false
		host.Restore(n.restored - origin)
	}
	for n.raw.HasReady() {
		rd := n.raw.Ready()
		n.write(&rd)
		if !raft.IsEmptySnap(rd.Snapshot) {
			host.Restore(rd.Snapshot.Metadata.Index - origin)
		}
		for _, m := range rd.Messages {
			host.Send(int(m.To), m)
		}
		for _, e := range rd.CommittedEntries {
			host.Apply(e.Index-origin, e.Data)
		}
		n.raw.Advance(rd)
	}
}

func (n *node) write(rd *raft.Ready) {
	var err error
	if !raft.IsEmptySnap(rd.Snapshot) {
		err = n.storage.ApplySnapshot(rd.Snapshot)
	}
	if err == nil && len(rd.Entries) > 0 {
		err = n.storage.Append(rd.Entries)
	}
	if err == nil && !raft.IsEmptyHardState(rd.HardState) {
		err = n.storage.SetHardState(rd.HardState)
	}
	if err != nil {
		panic(err) // MemoryStorage returns no such errors
	}
}

// Leader returns the node's term, and whether it leads.
func (n *node) Leader() (term uint64, leads bool) {
	status := n.raw.BasicStatus()
	return status.Term, status.RaftState == raft.StateLeader
}

// Sent reports whether a snapshot has arrived, as hosts must do. Until then the
// leader sends the follower nothing else.
func (n *node) Sent(m raftpb.Message, arrived bool) {
	if m.Type != raftpb.MsgSnap {
		return
	}
	status := raft.SnapshotFinish
	if !arrived {
		status = raft.SnapshotFailure
	}
	n.raw.ReportSnapshot(m.To, status)
}

// Crash does nothing, because the node sends nothing before a Ready.
func (n *node) Crash(harness.Host[raftpb.Message, []byte]) {}
