// Package raftrecord is an example for applications: it records an unchanged
// hashicorp/raft through its storage, transport and FSM interfaces, as steps of
// Tenet's spec/raft/RaftRules.tla. Snapshots, membership changes, pre-vote and
// pipelining are not recorded.
package raftrecord

import (
	"errors"
	"io"
	"sync"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/tla/record"
)

// The bootstrap entry of hashicorp/raft, with index 1 and term 1, is the entry
// <<0, 0>> with which every log of the spec begins. So all recorded indexes and
// terms are one less than the library's.
const bootstrap = 1

type set[T comparable] = map[T]struct{}

// node is one incarnation of a server. It is the server's LogStore, StableStore
// and FSM. Errors of Record stick, and are checked when the recorder is closed.
type node struct {
	raft.LogStore
	raft.StableStore
	id       string
	recorder *record.Recorder
	inbox    chan raft.RPC

	mu       sync.Mutex // held from reading the state until its event is recorded
	raft     *raft.Raft
	term     uint64
	voteTerm uint64
	voters   set[string] // that granted their vote in this term
	leading  bool
	acked    uint64 // the highest index acknowledged in this term
	commit   uint64
}

func (n *node) record(action string, args ...any) {
	_ = n.recorder.Record(action, append([]any{n.id}, args...)...)
}

// SetUint64 records a new term. The library stores a term before it acts on it,
// so a step of the memory and the step of the disk happen together.
func (n *node) SetUint64(key []byte, v uint64) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if err := n.StableStore.SetUint64(key, v); err != nil {
		return err
	}
	if string(key) == "LastVoteTerm" {
		n.voteTerm = v
	}
	if string(key) != "CurrentTerm" || v == n.term {
		return nil
	}
	n.recordCommit()
	n.term, n.voters, n.leading, n.acked = v, set[string]{n.id: {}}, false, bootstrap
	if n.raft.State() != raft.Candidate {
		n.record("AdvanceTerm", v-bootstrap)
		n.record("SyncTerm", v-bootstrap)
		return nil
	}
	n.record("Campaign", v-bootstrap)
	n.record("SyncTerm", v-bootstrap)
	_, last, err := n.entries()
	n.record("RequestVotes", v-bootstrap, last[0], last[1])
	return err
}

// Set records a vote.
func (n *node) Set(key, v []byte) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	err := n.StableStore.Set(key, v)
	if err == nil && string(key) == "LastVoteCand" {
		n.record("Vote", n.voteTerm-bootstrap, string(v))
	}
	return err
}

// entries reads the stored log, as the spec represents it.
func (n *node) entries() (all set[[2]uint64], last [2]uint64, err error) {
	all = set[[2]uint64]{}
	end, err := n.LastIndex()
	for i := uint64(bootstrap); i <= end && err == nil; i++ {
		var e raft.Log
		err = n.GetLog(i, &e)
		last = [2]uint64{e.Index - bootstrap, e.Term - bootstrap}
		all[last] = struct{}{}
	}
	return all, last, err
}

func (n *node) StoreLog(e *raft.Log) error { return n.StoreLogs([]*raft.Log{e}) }

// StoreLogs records appended entries, and the whole stored log, which the spec
// must arrive at too. That covers a preceding DeleteRange.
func (n *node) StoreLogs(batch []*raft.Log) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if err := n.LogStore.StoreLogs(batch); err != nil {
		return err
	}
	previous, last := batch[0].Index-1, batch[len(batch)-1].Index
	if n.raft.State() == raft.Leader {
		n.recordLeader(batch[0].Term)
		for _, e := range batch {
			n.record("AppendEntry", e.Index-bootstrap, string(e.Data))
		}
	} else {
		n.record("Accept", previous-bootstrap, last-bootstrap)
	}
	stored, _, err := n.entries()
	n.record("SyncEntries", previous-bootstrap, last-bootstrap, record.Var("diskLog", n.id).Is(stored))
	if n.leading {
		n.recordAck(n.term, last)
	}
	return err
}

// recordLeader records an election when the node first acts as the leader of its
// term, by appending an entry or by sending a request.
func (n *node) recordLeader(term uint64) {
	if term == n.term && !n.leading {
		n.leading = true
		n.record("BecomeLeader", n.voters, record.Var("term", n.id).Is(term-bootstrap))
	}
}

func (n *node) recordAck(term, index uint64) {
	if index > n.acked {
		n.acked = index
		n.record("Acknowledge", term-bootstrap, index-bootstrap)
	}
}

// recordCommit records a raised commit index. No interface reports it, so it is
// read before anything that depends on it, and before the term changes.
func (n *node) recordCommit() {
	index := n.raft.CommitIndex()
	if index <= n.commit {
		return
	}
	n.commit = index
	if n.leading {
		n.record("Commit", index-bootstrap) // the checker finds the quorum
	} else {
		n.record("LearnCommit", index-bootstrap)
	}
}

// Apply records an applied command.
func (n *node) Apply(e *raft.Log) any {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.recordCommit()
	n.record("Apply", e.Index-bootstrap, e.Term-bootstrap, string(e.Data))
	return nil
}

func (*node) Snapshot() (raft.FSMSnapshot, error) { return nil, errors.ErrUnsupported }
func (*node) Restore(io.ReadCloser) error         { return errors.ErrUnsupported }
