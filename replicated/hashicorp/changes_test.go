package hashicorp_test

import (
	"bytes"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/hashicorp"
)

// suffrage returns "Voter", "Nonvoter" or "Staging", or "" if id is no member.
func (s *server) suffrage(id raft.ServerID) string {
	for _, m := range s.members() {
		if m.ID == id {
			return m.Suffrage.String()
		}
	}
	return ""
}

// runOnEachLog runs a test on a fleet with Raft, and on one with Multi-Paxos.
func runOnEachLog(t *testing.T, test func(*fleet)) {
	for name, log := range map[string]replicated.Log{"raft": replicated.Raft, "multipaxos": replicated.MultiPaxos} {
		t.Run(name, func(t *testing.T) {
			runAdjustedFleet(t, false, func(c *hashicorp.Config) { c.Node.Log = log }, test)
		})
	}
}

func TestAVoterThatIsDownGetsItsVoteLater(t *testing.T) {
	for _, timeout := range []time.Duration{0, time.Second} {
		runOnEachLog(t, func(f *fleet) {
			require.NoError(f, f.a.AddVoter("d", "d:7000", 0, timeout).Error())
			require.Equal(f, "Staging", f.a.suffrage("d"))
			require.NoError(f, f.a.AddNonvoter("d", "d:7000", 0, 0).Error())
			require.Equal(f, "Staging", f.a.suffrage("d"))

			// Another leader promotes it, after a snapshot and a restart.
			for range 3 {
				f.replicate(f.b, f.c)
			}
			f.stopAll()
			f.b, f.c = f.start("b", "b"), f.start("c", "c")
			d := f.start("d", "d")
			f.await(func() bool { return d.suffrage("d") == "Voter" })
			require.Len(f, d.fsm.items(), 4)
		})
	}
}

func TestChangesKeepTheirOrder(t *testing.T) {
	runOnEachLog(t, func(f *fleet) {
		d := f.start("d", "d")
		futures := []raft.Future{
			f.a.AddVoter("e", "e:7000", 0, 0),
			f.a.RemoveServer("e", 0, 0),
			f.a.AddVoter("d", d.Address, 0, 0),
			f.a.RemoveServer("b", 0, 0),
			f.a.RemoveServer("c", 0, 0),
			f.a.LeadershipTransferToServer("d", d.Address),
		}
		late := f.a.RemoveServer("d", 0, 0)
		for i, future := range futures {
			require.NoError(f, future.Error(), i)
		}
		require.Same(f, raft.ErrNotLeader, late.Error())
		f.await(func() bool { return d.State() == raft.Leader })
		require.Equal(f, []raft.Server{f.a.Server, d.Server}, d.members())
	})
}

func TestABlockedChangeGivesWay(t *testing.T) {
	runFleet(t, false, func(f *fleet) {
		f.steps("stop", "wait")
		blocked := f.a.RemoveServer("b", 0, 0) // a and c would have no quorum
		impatient := f.a.AddNonvoter("d", "d:7000", 0, time.Second)
		remedy := f.a.RemoveServer("c", 0, 0)
		require.Same(f, raft.ErrEnqueueTimeout, impatient.Error())
		require.ErrorContains(f, blocked.Error(), "holds up other changes")
		require.NoError(f, remedy.Error())
		require.Equal(f, []raft.Server{f.a.Server, f.b.Server}, f.a.members())
	})
}

func TestASlowVoterIsStagedOnlyIfOthersWait(t *testing.T) {
	for _, othersWait := range []bool{false, true} {
		runFleet(t, false, func(f *fleet) {
			// These are letters, because the FSM's snapshot has six bytes for a zero.
			require.NoError(f, f.a.Apply(bytes.Repeat([]byte("x"), 4<<20), 0).Error())
			d := f.start("d", "d")
			f.net.Slow("a", "d", 100<<10) // the snapshot takes 40 s
			added := f.a.AddVoter("d", d.Address, 0, 0)
			want := "Voter"
			if othersWait {
				require.NoError(f, f.a.RemoveServer("c", 0, 0).Error())
				want = "Staging"
			}
			require.NoError(f, added.Error())
			require.Equal(f, want, f.a.suffrage("d"))
			f.await(func() bool { return f.a.suffrage("d") == "Voter" })
		})
	}
}

func TestDifferencesOfChanges(t *testing.T) {
	runFleet(t, false, func(f *fleet) {
		require.NoError(f, f.a.LeadershipTransferToServer("a", f.a.Address).Error())
		require.ErrorContains(f, f.a.AddNonvoter("d", f.c.Address, 0, 0).Error(), `its ID is "c"`)
		f.step("stop")
		require.NoError(f, f.a.AddNonvoter("d", f.c.Address, 0, 0).Error())
		require.ErrorContains(f, f.a.LeadershipTransferToServer("d", f.c.Address).Error(), "expected a voter")
	})
}

func TestAChangeEndsWithTheLeadership(t *testing.T) {
	runFleet(t, false, func(f *fleet) {
		f.net.Isolate("a")
		running, waiting := f.a.RemoveServer("b", 0, 0), f.a.RemoveServer("c", 0, 0)
		require.Same(f, raft.ErrLeadershipLost, running.Error())
		require.Same(f, raft.ErrNotLeader, waiting.Error())
	})
}

func TestDemoteVoter(t *testing.T) {
	runOnEachLog(t, func(f *fleet) {
		require.Same(f, raft.ErrNotLeader, f.b.DemoteVoter("c", 0, 0).Error())
		require.NoError(f, f.a.DemoteVoter("unknown", 0, 0).Error())
		require.NoError(f, f.a.AddVoter("d", "d:7000", 0, 0).Error())
		for _, id := range []raft.ServerID{"c", "c", "d"} {
			require.NoError(f, f.a.DemoteVoter(id, 0, 0).Error())
			require.Equal(f, "Nonvoter", f.a.suffrage(id))
		}
		d := f.start("d", "d")
		f.replicate(f.c, d)
		f.step("wait")
		require.Equal(f, "Nonvoter", f.a.suffrage("d"), "it is no longer staged")

		require.NoError(f, f.a.DemoteVoter("a", 0, 0).Error())
		f.await(func() bool { return f.b.State() == raft.Leader })
		require.Equal(f, raft.Follower, f.a.State())
		require.ErrorIs(f, f.b.DemoteVoter("b", 0, 0).Error(), replicated.ErrMembers, "the last voter")
	})
}

// raft-autopilot compares each server's statistics with the leader's.
func TestStatsShowALaggingServer(t *testing.T) {
	runFleet(t, false, func(f *fleet) {
		f.net.Isolate("c")
		f.replicate(f.b)
		f.step("wait")
		require.EqualValues(f, 2, f.a.LastIndex())
		term := f.a.Stats()["term"]
		require.Subset(f, f.a.Stats(), map[string]string{"last_log_index": "2", "last_log_term": term, "last_contact": "0"})
		require.Subset(f, f.b.Stats(), map[string]string{"last_log_index": "2", "last_log_term": term})
		require.Equal(f, "1", f.c.Stats()["last_log_index"])
		age, err := time.ParseDuration(f.c.Stats()["last_contact"])
		require.NoError(f, err)
		require.GreaterOrEqual(f, age, 10*time.Second) // virtual
		require.Equal(f, "never", f.start("d", "d").Stats()["last_contact"])
	})
}

// After a rolling upgrade, only some servers may know that a server is staged.
func TestServersAgreeOnStagingAfterAChange(t *testing.T) {
	t.Run("DemoteVoter on a leader without the mark", func(t *testing.T) {
		runOnEachLog(t, func(f *fleet) {
			require.NoError(f, f.a.AddVoter("d", "d:7000", 0, 0).Error())
			hashicorp.ForgetStaged(f.a.Raft)
			require.NoError(f, f.a.DemoteVoter("d", 0, 0).Error())
			require.NoError(f, f.a.LeadershipTransferToServer("b", f.b.Address).Error())
			f.start("d", "d")
			f.steps("wait", "wait")
			require.Equal(f, "Nonvoter", f.b.suffrage("d"))
		})
	})
	t.Run("AddVoter with a follower without the mark", func(t *testing.T) {
		runOnEachLog(t, func(f *fleet) {
			require.NoError(f, f.a.AddVoter("d", "d:7000", 0, 0).Error())
			f.step("wait")
			hashicorp.ForgetStaged(f.b.Raft)
			require.NoError(f, f.a.AddVoter("d", "d:7000", 0, 0).Error())
			f.step("wait")
			require.Equal(f, "Staging", f.b.suffrage("d"))
		})
	})
}

func TestAddVoterOutlastsAChangeOfLeader(t *testing.T) {
	runOnEachLog(t, func(f *fleet) {
		require.NoError(f, f.a.Apply(make([]byte, 3<<20), 0).Error())
		d := f.start("d", "d")
		for _, from := range []string{"a", "b", "c"} {
			f.net.Slow(from, "d", 100<<10) // the snapshot takes 40 s
		}
		added := f.a.AddVoter("d", d.Address, 0, 0)
		f.step("wait")
		status, err := f.b.Node().Status()
		require.NoError(f, err)
		require.NoError(f, f.a.Node().Transfer(f.Context(), status.ID))
		require.NoError(f, added.Error())
		f.await(func() bool { return f.b.suffrage("d") == "Voter" })
	})
}
