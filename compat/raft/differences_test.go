package raft_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/compat/raft"
)

// Each case is a documented difference, with what either library shows.
func TestDifferences(t *testing.T) {
	for name, test := range map[string]struct {
		show         func(c *cluster, leader, follower *server) any
		theirs, ours string
	}{
		"logs for a new voter": {theirs: "1", ours: "6", show: func(c *cluster, leader, _ *server) any {
			before := leader.LastIndex()
			c.join(leader, "new")
			return leader.LastIndex() - before
		}},
		"index of the configuration": {theirs: "0", ours: "1", show: func(_ *cluster, leader, _ *server) any {
			return leader.GetConfiguration().Index()
		}},
		"logs that a stuck FSM has applied": {theirs: "1", ours: "0", show: func(c *cluster, leader, follower *server) any {
			before := follower.AppliedIndex()
			follower.fsm.stall.close()
			c.write(leader, "a")
			pass(electionTimeout)
			return follower.AppliedIndex() - before
		}},
		"leaders just after the leader has left": {theirs: "0", ours: "1", show: func(c *cluster, leader, _ *server) any {
			c.must(leader.RemoveServer(leader.ID, 0, 0))
			pass(electionTimeout / 4)
			return len(c.leaders())
		}},
		"second Open of a snapshot": {theirs: "false", ours: "true", show: func(c *cluster, leader, _ *server) any {
			c.write(leader, "a")
			f := leader.Snapshot()
			c.must(f)
			_, _, err := f.Open()
			require.NoError(c, err)
			_, _, err = f.Open()
			return err == nil
		}},
		"terms for a restore": {theirs: "0", ours: "1", show: func(c *cluster, leader, _ *server) any {
			before := leader.CurrentTerm()
			require.NoError(c, leader.Restore(backup(1, "restored")))
			return leader.CurrentTerm() - before
		}},
		"call while the store stalls": {theirs: "timed out", ours: "waits", show: func(_ *cluster, leader, _ *server) any {
			leader.store.stall.close()
			leader.Apply([]byte("a"), 0)
			pass(0)
			result := async(func() error { return leader.Apply([]byte("b"), electionTimeout).Error() })
			pass(2 * electionTimeout)
			if len(result) == 0 {
				return "waits"
			}
			return strings.TrimSuffix((<-result).Error(), " enqueuing operation")
		}},
		"term stays in a transfer to a nonvoter": {theirs: "false", ours: "true", show: func(c *cluster, leader, follower *server) any {
			c.must(leader.DemoteVoter(follower.ID, 0, 0))
			pass(settleTime)
			term := leader.CurrentTerm()
			_ = c.wait(leader.LeadershipTransferToServer(follower.ID, follower.Address)) // either result
			return c.settle().CurrentTerm() == term
		}},
	} {
		t.Run(name, func(t *testing.T) {
			runOnBoth(t, func(c *cluster) {
				leader, followers := c.found(3)
				want := map[library]string{theirs: test.theirs, ours: test.ours}[c.library]
				require.Equal(c, want, fmt.Sprint(test.show(c, leader, followers[0])))
			})
		})
	}
}

func TestStagingServerAfterAMoveBack(t *testing.T) {
	run(t, func(c *cluster) {
		leader, _ := c.found(1)
		late := c.plan("b")
		c.must(leader.AddVoter(late.ID, late.Address, 0, 0))
		c.move(theirs)
		c.start(late)
		c.settle()
		require.Equal(c, raft.Staging, leader.GetConfiguration().Configuration().Servers[1].Suffrage)
		c.must(leader.AddVoter(late.ID, late.Address, 0, 0))
		c.settle()
		c.requireVoters(leader, late)
	})
}
