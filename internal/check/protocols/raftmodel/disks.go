package raftmodel

import (
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
)

// protocol makes the nodes of a cluster. The nodes may have different
// configurations, and may begin with records on their disks.
type protocol struct {
	nodes map[machine.NodeID]replog.Protocol
	disks map[machine.NodeID]*raft.Storage
}

// entryBytes is how many bytes a command of these clients counts for in limits.
const entryBytes = 17

// unit is how far an event moves a clock.
const unit = time.Second

// protocolOf returns the protocol of one node.
func (c *Config) protocolOf(id machine.NodeID, join uint64) (replog.Protocol, error) {
	first := c.first()
	voters := len(first) - c.Witnesses
	return NewRaft(raft.Config{
		Voters: first[:voters], Witnesses: first[voters:], Join: join,
		NoPreVote: !slices.Contains(c.PreVote, id), NoCheckQuorum: !slices.Contains(c.CheckQuorum, id), Quiet: c.Quiet,
		MaxMessageBytes: c.MaxEntries * entryBytes, MaxInflightEntries: uint64(c.MaxInflight),
		MaxInflightBytes: c.MaxInflightSize * entryBytes, MaxUncommittedBytes: c.MaxUncommitted * entryBytes,
		ChunkBytes: 1, TrailingEntries: c.TrailingEntries, NoTrailingEntries: c.TrailingEntries == 0,
	}, time.Duration(c.Lease)*unit, time.Duration(c.Drift)*unit)
}

// NewRaft returns the protocol, with leases unless lease and drift are both 0.
func NewRaft(c raft.Config, lease, drift time.Duration) (replog.Protocol, error) {
	if lease == 0 && drift == 0 {
		return raft.New(c)
	}
	return raft.NewLeased(c, lease, drift)
}

func newProtocol(c *Config) (*protocol, error) {
	p := &protocol{map[machine.NodeID]replog.Protocol{}, map[machine.NodeID]*raft.Storage{}}
	for _, id := range c.nodes() {
		made, err := c.protocolOf(id, uint64(boolean(int(id) > len(c.first()))))
		if err != nil {
			return nil, err
		}
		p.nodes[id] = made
		storage := &raft.Storage{}
		for _, r := range c.Disks[id] {
			if err := storage.Add(r); err != nil {
				return nil, fmt.Errorf("the disk of node %d: %w", id, err)
			}
		}
		p.disks[id] = storage
	}
	return p, nil
}

// Empty returns the storage of a node at the beginning.
func (p *protocol) Empty(id machine.NodeID) machine.Durable { return p.disks[id].Clone() }

func (p *protocol) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	return p.nodes[id].Recover(id, storage, out)
}

// Disk returns records for Config.Disks: the node is in the given term, with
// this vote and these entries.
func Disk(term raft.Term, votedFor machine.NodeID, entries ...raft.Entry) []machine.Record {
	records := []machine.Record{raft.HardState{Term: term, VotedFor: votedFor}}
	if len(entries) > 0 {
		records = append(records, raft.Append{Entries: entries})
	}
	return records
}

// SnapshotAt returns a record for Config.Disks that follows those of Disk: the
// node has taken a snapshot, and has kept only the entries after base.
func SnapshotAt(id machine.NodeID, index raft.Index, term raft.Term, base raft.Index) machine.Record {
	return raft.Compact{Snapshot: snapshot(id, index, term), Base: base}
}

// snapshot describes the snapshot that the application at a node takes.
func snapshot(id machine.NodeID, index raft.Index, term raft.Term) raft.SnapshotMeta {
	return raft.SnapshotMeta{Index: index, Term: term, Size: SnapshotBytes, Handle: uint64(id)}
}

// NoOpEntry returns an entry for Config.Disks and Config.Committed: the first
// entry of a leader.
func NoOpEntry(term raft.Term) raft.Entry { return raft.Entry{Term: term, Kind: raft.NoOp} }
