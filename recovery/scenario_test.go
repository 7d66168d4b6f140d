package recovery_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/recovery"
	"github.com/tenet-go/tenet/recovery/vr"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm/replog"
)

func readAt(index uint64) []replog.Answer {
	return []replog.Answer{{Outcome: replog.Done, Index: index}}
}

func TestScenarioV01_AnUnfinishedStateTransferLosesNothing(t *testing.T) {
	s := tell(t, vr.PrimaryBackup, nil)
	s.begin(1)
	s.runBut(node(3))
	s.propose(1)
	s.runBut(node(3))
	require.Equal(t, []string{"1"}, s.applied[1])
	require.Zero(t, s.state(2).Committed, "node 2 has the entry, and does not know that it is committed")

	s.begin(4)
	s.runBut(node(3), message[vr.NewState])
	require.EqualValues(t, 1, s.state(2).Leader, "node 2 has heard that the view has started")
	s.begin(6)
	s.runBut(node(1))
	require.Equal(t, []string{"1"}, s.applied[3])
}

func TestScenarioV02_AMissingEntryIsAnErrorAndNotAShorterLog(t *testing.T) {
	var s vr.Storage
	for _, r := range disk(1, 0, "7") {
		require.NoError(t, s.Add(r))
	}
	require.ErrorContains(t, s.Add(vr.Logged{After: 2, Entries: []string{"9"}}), "cannot follow view 1, last normal view 1, entries after 0 to 1")
}

func TestScenarioV02_ANodeWithADamagedEntryDoesNotVote(t *testing.T) {
	run(t, recovery.PrimaryBackup, nil, func(t *testing.T, c cluster) {
		primary := c.Leader()
		backup := primary%3 + 1
		c.Crash(backup%3 + 1)
		c.do(primary, "only two nodes have this")
		c.do(primary, "x")
		c.do(primary, "x")
		c.Crash(primary)
		c.Crash(backup)
		c.damage(backup, "only two nodes have this")
		_, err := recovery.Start(t.Context(), recovery.PrimaryBackup, &counter{}, c.config(backup))
		require.ErrorContains(t, err, "is corrupt")

		c.Start(backup%3 + 1)
		c.Start(primary)
		require.Equal(t, 3, c.read(backup%3+1))
	})
}

func TestScenarioV03_ANodeThatCatchesUpDoesNotCount(t *testing.T) {
	s := tell(t, vr.PrimaryBackup, nil, disk(2, 0, "7", "8"), disk(1, 0, "9"))
	s.begin(4)
	s.runBut(node(3), func(e explore.Event) bool {
		m, is := e.Envelope.Message.(vr.NewState)
		return is && m.After == 1
	})
	require.Equal(t, "leader", s.state(1).Role)
	require.Empty(t, s.applied[1], "node 2 has the first entry in memory only")
	s.runBut(node(3))
	require.Equal(t, []string{"7", "8"}, s.applied[1])
}

func TestScenarioV04_NothingIsAcknowledgedInAViewThatIsNotDurable(t *testing.T) {
	s := tell(t, vr.PrimaryBackup, nil, disk(1, 0, "7"), nil, disk(1, 0, "7"))
	s.begin(4)
	s.runBut(diskOf(1))
	require.Zero(t, s.state(2).Term)
	s.runBut(diskOf(2), diskOf(3))
	require.Equal(t, "candidate", s.state(1).Role)
	s.runBut(diskOf(3), message[vr.Prepare])
	require.Equal(t, "leader", s.state(1).Role)
	s.runBut(diskOf(3), node(2))
	require.Empty(t, s.applied[1], "the disk of node 3 has the entry, but not the view")
	s.runBut(node(2))
	require.Equal(t, []string{"7"}, s.applied[1])
}

// leased returns a chain of three in which a node has a lease.
func leased(t *testing.T, at machine.NodeID) *story {
	s := tell(t, vr.Chain, nil)
	s.begin(1, 1, 2, 3)
	s.run()
	s.tick(at) // its clock is as far ahead as it can be
	require.False(t, s.read(at))
	s.run()
	require.True(t, s.read(at))
	return s
}

func TestScenarioV05_ADroppedHeadStopsReadingBeforeTheNewChainWrites(t *testing.T) {
	s := leased(t, 1)
	s.begin(2, 2, 3)
	s.runBut(node(1))
	s.tick(2, 3, 2, 3) // now its clock is as far behind as it can be
	require.Equal(t, "candidate", s.state(2).Role)
	s.fire(2, vr.FenceTimer)
	require.Equal(t, "candidate", s.state(2).Role)
	require.True(t, s.read(1))

	s.tick(1, 2)
	s.fire(2, vr.FenceTimer)
	s.propose(2)
	s.runBut(node(1))
	require.Equal(t, []string{"1"}, s.applied[2])
	require.Equal(t, "leader", s.state(1).Role, "node 1 has not noticed")
	require.False(t, s.read(1))
	s.runBut(message[vr.StartViewChange], message[vr.Prepare])
	require.Empty(t, s.answers, "nobody confirms the old view")
}

func TestScenarioV05_APrimaryWithoutAMajorityResigns(t *testing.T) {
	each(t, func(t *testing.T, c cluster) {
		old := c.Leader()
		c.Isolate(old)
		c.await(func() bool { return c.status(old).Role != "leader" })
	})
}

func TestScenarioV06_AnIsolatedPrimaryAcknowledgesNothing(t *testing.T) {
	each(t, func(t *testing.T, c cluster) {
		old := c.Leader()
		c.do(old, "before")
		require.Equal(t, 1, c.read(old))
		c.Isolate(old)
		ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
		defer cancel()
		_, err := c.Node(old).Do(ctx, "isolated")
		require.ErrorIs(t, err, replicated.ErrUnknown)
		require.Equal(t, "leader", c.status(old).Role, "it has not noticed yet")

		require.Equal(t, "2", c.do(old%3+1, "after"))
		c.Rejoin(old)
		require.Equal(t, 2, c.read(old))
	})
}

func TestScenarioV07_ANewPrimaryDoesNotCountEntriesThatItHasDropped(t *testing.T) {
	s := tell(t, vr.PrimaryBackup, nil, disk(1, 0, "8", "9"), disk(2, 0, "7"))
	s.begin(4)
	s.runBut(node(3), message[vr.NewState])
	s.runBut(node(3), diskOf(1))
	require.EqualValues(t, 1, s.state(1).Followers[0].Match)
	require.Empty(t, s.applied[1], "the disk of node 1 still has the old entries")
	s.runBut(node(3))
	require.Equal(t, []string{"7"}, s.applied[1])
}

func TestScenarioV07_ANewTailDoesNotCountEntriesThatItHasDropped(t *testing.T) {
	s := tell(t, vr.Chain, nil, disk(2, 0, "7"), disk(2, 0), disk(1, 0, "8", "9"))
	s.begin(4, 1, 2, 3)
	s.runBut(diskOf(3))
	require.EqualValues(t, 4, s.state(3).LastTerm)
	require.Empty(t, s.applied[3], "the disk of node 3 still has the old entries")
	s.run()
	require.Equal(t, []string{"7"}, s.applied[1])
}

func TestScenarioV08_ABackupIsBackBeforeItsCrashIsNoticed(t *testing.T) {
	s := leased(t, 2)
	s.propose(1)
	s.runBut(diskOf(2))
	s.restart(2)
	require.Zero(t, s.state(2).Last, "the entry is lost")
	s.propose(1)
	s.run()
	require.Equal(t, []string{"1", "2"}, s.applied[3])
	require.Equal(t, []string{"1", "2"}, s.applied[1])
	require.False(t, s.read(2), "the lease has ended with the crash")
}

func TestScenarioV08_APrimaryIsBackBeforeItsCrashIsNoticed(t *testing.T) {
	each(t, func(t *testing.T, c cluster) {
		old := c.Leader()
		c.do(old, "before")
		view := c.status(old).Term
		c.Crash(old)
		c.Start(old)
		require.Equal(t, "2", c.do(old, "after"))
		require.Greater(t, c.status(old).Term, view)
	})
}

func TestScenarioADirtyMemberAsksTheTail(t *testing.T) {
	s := leased(t, 2)
	s.propose(1)
	s.runBut(diskOf(3))
	require.False(t, s.read(2))
	s.runBut(node(1), diskOf(3))
	require.Equal(t, readAt(0), s.answers, "the read does not wait for the write")

	s.runBut(message[vr.PrepareOK])
	require.False(t, s.read(2))
	s.runBut(node(1), message[vr.PrepareOK])
	require.Equal(t, readAt(1), s.answers)
	require.True(t, s.read(2), "it is clean again")
}

func TestScenarioANewPrimaryReadsOnlyWhenItKnowsWhatIsCommitted(t *testing.T) {
	s := tell(t, vr.PrimaryBackup, []string{"7"}, disk(1, 1, "7"), disk(1, 0, "7"))
	s.begin(2)
	s.runBut(node(1), message[vr.PrepareOK])
	s.read(2)
	s.runBut(node(1), message[vr.PrepareOK])
	require.Empty(t, s.answers)
	s.runBut(node(1))
	require.Equal(t, readAt(1), s.answers)
}
