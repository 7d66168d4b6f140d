package multipaxos_test

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
)

var storageProperties = []explore.Property{
	{Name: "memory is what storage will hold", Holds: memoryIsStorage},
	{Name: "storage can be written anew", Holds: summarized},
}

// memoryIsStorage: what a node does rests on what its storage holds once all writes
// have ended. Only a leader has entries that it has not written yet.
func memoryIsStorage(w *explore.World) error {
	for _, n := range w.Nodes {
		if !n.Up() {
			continue
		}
		durable := n.Durable.Clone().(*multipaxos.Storage)
		for _, b := range n.Unsynced {
			for _, r := range b.Records {
				if err := durable.Add(r); err != nil {
					return err
				}
			}
		}
		m := n.Innermost().(*multipaxos.Node)
		written := m.Votes()
		for i := range written {
			if v := &written[i]; v.First+uint64(len(v.Entries)) > m.Written()+1 {
				v.Entries = v.Entries[:m.Written()+1-v.First]
			}
		}
		written = slices.DeleteFunc(written, func(v multipaxos.Votes) bool { return len(v.Entries) == 0 })
		memory := []any{m.Promised(), m.Base(), m.Snapshot(), m.Incoming(), m.SnapshotRoster(), append([]multipaxos.Votes(nil), written...)}
		storage := []any{durable.Promised(), durable.Base(), durable.Snapshot(), durable.Incoming(), durable.SnapshotRoster(), durable.Votes()}
		if !reflect.DeepEqual(memory, storage) || durable.Chosen() > m.Chosen() {
			return fmt.Errorf("node %d has %v, and its storage %v", n.ID, memory, storage)
		}
	}
	return nil
}

// summarized: the few records that a host writes in the place of all others make
// the same storage.
func summarized(w *explore.World) error {
	for _, n := range w.Nodes {
		again := &multipaxos.Storage{}
		for _, r := range n.Durable.(machine.Summarized).Records() {
			if err := again.Add(r); err != nil {
				return err
			}
		}
		if !bytes.Equal(again.AppendTo(nil), n.Durable.AppendTo(nil)) {
			return fmt.Errorf("node %d has %v, written anew %v", n.ID, n.Durable.(*multipaxos.Storage).Describe(), again.Describe())
		}
	}
	return nil
}

func TestCompactionLeavesWhatStorageHasGivenAway(t *testing.T) {
	s := knowing(t, votes(ballot(1, 2), 1, "x", "y").Entries...)
	given, records, clone, node := s.Votes(), s.Records(), s.Clone(), start(three, 1, s)
	all := func() string { return fmt.Sprint(given, records, clone.AppendTo(nil), node.Votes()) }
	before := all()
	require.NoError(t, s.Add(multipaxos.Compact{Snapshot: machine.Blob{Index: 1}, Base: 1}))
	require.Equal(t, before, all())
}

// A leader that steps down drops its unwritten entries. So they must not count when
// it decides whether votes are too far ahead of its log.
func TestALeaderThatStepsDownWritesOnlyVotesThatItsStorageAccepts(t *testing.T) {
	const mostGap = 1 << 20
	for first, votes := range map[multipaxos.Index]bool{mostGap + 1: true, mostGap + 2: false} {
		n := start(three, 1, three.Empty(1))
		n.elect(t, 2)
		storage := folded(t, multipaxos.Promised{Ballot: n.Promised()})
		n.do(machine.Request{ID: 1, Op: multipaxos.Propose{Data: "unwritten"}})

		accept := multipaxos.Accept{Votes: multipaxos.Votes{Ballot: ballot(2, 2), First: first, Entries: []multipaxos.Entry{{}}}}
		for _, r := range n.hear(2, accept).Records {
			require.NoError(t, storage.Add(r))
		}
		require.Equal(t, votes, len(storage.Votes()) > 0, "slot %d", first)
	}
}
