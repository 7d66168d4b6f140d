package hashicorp

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/replicated"
)

// Stores is the data of one stopped server of a hashicorp/raft cluster.
type Stores struct {
	ID        raft.ServerID
	Logs      raft.LogStore
	Snapshots raft.SnapshotStore
}

// Import writes the state of a stopped hashicorp/raft cluster to w, as a backup
// for [Restore]. It only reads the stores, and returns the last index. The
// indexes and terms of the new cluster continue above the old ones.
//
// servers must include a majority of the voters, because a single server may
// lack acknowledged commands. Import selects the one with the most recent log.
// It restores that server's latest snapshot into fsm, which must be in its
// initial state, and applies all later commands. A command that was in flight
// when the cluster stopped may therefore take effect.
//
// A log store that was opened at a wrong path looks like a compacted log. So
// check that index is at least the old leader's last AppliedIndex.
func Import(w io.Writer, fsm raft.FSM, servers ...Stores) (index uint64, err error) {
	m, err := newStateMachine(fsm)
	if err != nil {
		return 0, err
	}
	var best source
	for _, stores := range servers {
		s, err := inspect(stores)
		if err != nil {
			return 0, fmt.Errorf("hashicorp: import server %q: %w", stores.ID, err)
		}
		if cmp.Or(cmp.Compare(s.term, best.term), cmp.Compare(s.index, best.index)) > 0 {
			best = s
		}
	}
	if len(servers) == 0 {
		return 0, errors.New("hashicorp: import: got no stores, expected those of a majority of the voters")
	}
	c, err := best.replay(fsm)
	if err == nil {
		err = checkMajority(c, servers)
	}
	if err != nil {
		return 0, fmt.Errorf("hashicorp: import server %q: %w", best.ID, err)
	}
	m.state.Store(&state{Format: snapshotFormat, Index: best.index, Term: best.term, BaseTerm: best.term, Names: names{}})
	return best.index, replicated.WriteBackup(w, rand.Text(), m.Snapshot())
}

// Restore creates a server's data directory from a backup of [Import] or of
// Node.Backup. Restore the same backup on every server in c.Servers, and then
// call NewRaft, with Servers or without. See replicated.Restore.
func Restore(c Config, backup io.Reader) error {
	node, err := c.node()
	if err != nil {
		return err
	}
	if err := c.checkEmptyStore(); err != nil {
		return err
	}
	// This stores the addresses, which a start with only Address or Stream lacks.
	node.PeersAreHints = true
	return replicated.Restore(node, backup)
}

// source is an old server. Its data ends at index and term.
type source struct {
	Stores
	snapshot    raft.SnapshotMeta // zero if there is none
	index, term uint64
}

func inspect(stores Stores) (s source, err error) {
	if s.Stores = stores; s.Logs == nil || s.Snapshots == nil {
		return s, errors.New("a store is nil, expected both Logs and Snapshots")
	}
	list, err := s.Snapshots.List()
	if err != nil {
		return s, err
	}
	if len(list) > 0 {
		s.snapshot = *list[0]
	}
	s.index, s.term = s.snapshot.Index, s.snapshot.Term
	last, err := s.Logs.LastIndex()
	if err == nil && last == 0 && s.index == 0 { // it must not count toward the majority
		err = errors.New("the stores have no snapshot and no log: check their paths, or omit this server")
	}
	if err != nil || last <= s.index {
		return s, err
	}
	var log raft.Log
	err = s.Logs.GetLog(last, &log)
	s.index, s.term = last, log.Term
	return s, err
}

// replay brings fsm up to date, and returns the latest configuration.
func (s source) replay(fsm raft.FSM) (c raft.Configuration, err error) {
	if c = s.snapshot.Configuration; s.snapshot.Index > 0 {
		_, in, err := s.Snapshots.Open(s.snapshot.ID)
		if err == nil {
			err = fsm.Restore(in)
			_ = in.Close() // the FSM may have closed it
		}
		if err != nil {
			return c, fmt.Errorf("restore snapshot %s: %w", s.snapshot.ID, err)
		}
	}
	var batch []*raft.Log
	for index := s.snapshot.Index + 1; index <= s.index; index++ {
		log := &raft.Log{}
		if err := s.Logs.GetLog(index, log); err != nil {
			return c, fmt.Errorf("read index %d, which no snapshot covers: %w", index, err)
		}
		if log.Type == raft.LogCommand {
			batch = append(batch, log)
		} else if log.Type == raft.LogConfiguration {
			if c, err = decodeConfiguration(log); err != nil {
				return c, err
			}
		}
		if len(batch) == 64 || index == s.index {
			if _, err := applyLogs(fsm, batch); err != nil {
				return c, err
			}
			batch = nil
		}
	}
	return c, nil
}

func decodeConfiguration(log *raft.Log) (_ raft.Configuration, err error) {
	defer func() {
		if value := recover(); value != nil { // which is how it reports corruption
			err = fmt.Errorf("index %d: %v", log.Index, value)
		}
	}()
	return raft.DecodeConfiguration(log.Data), nil
}

func checkMajority(c raft.Configuration, servers []Stores) error {
	var voters []raft.ServerID
	given := 0
	for _, s := range c.Servers {
		if s.Suffrage != raft.Voter {
			continue
		}
		if voters = append(voters, s.ID); slices.ContainsFunc(servers, func(o Stores) bool { return o.ID == s.ID }) {
			given++
		}
	}
	if 2*given <= len(voters) {
		return fmt.Errorf("got the stores of %d of the voters %q, expected a majority; "+
			"if that is lost, first call raft.RecoverCluster on each surviving server, with only those as voters", given, voters)
	}
	return nil
}
