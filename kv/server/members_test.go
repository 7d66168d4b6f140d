package server

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

func TestMemberChanges(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		ctx, conn := t.Context(), c.dial(c.follower)
		url := func(id uint64) []string { return []string{fmt.Sprintf("http://node%d:2380", id)} }
		join := func(id uint64) {
			peers := replicated.Peers{1: "node1:2380", machine.NodeID(id): fmt.Sprintf("node%d:2380", id)}
			c.add(id, Config{Name: "new", ClientURLs: []string{"http://new:2379"}, Node: replicated.Config{Join: true, Peers: peers}})
			time.Sleep(10 * time.Second) // virtual
		}
		require.ErrorIs(t, failure(conn.MemberAdd(ctx, url(1))), rpctypes.ErrPeerURLExist)
		require.ErrorIs(t, failure(conn.MemberAdd(ctx, []string{"unix://node4:1"})), rpctypes.ErrMemberBadURLs)
		require.ErrorIs(t, failure(conn.MemberRemove(ctx, 1<<32+1)), rpctypes.ErrMemberNotFound)
		require.ErrorIs(t, failure(conn.MemberUpdate(ctx, 9, url(9))), rpctypes.ErrMemberNotFound)
		require.ErrorIs(t, failure(conn.MemberPromote(ctx, 1)), rpctypes.ErrMemberNotLearner)
		require.ErrorIs(t, failure(conn.MoveLeader(ctx, 1)), rpctypes.ErrNotLeader)

		removed := must(conn.MemberAdd(ctx, url(4))).Member.ID
		require.Len(t, must(conn.MemberRemove(ctx, removed)).Members, 3)
		learner := must(conn.MemberAddAsLearner(ctx, url(4))).Member.ID
		require.Equal(t, removed+1, learner, "IDs are not reused")
		require.Empty(t, must(conn.MemberUpdate(ctx, learner, url(learner))).Members[3].Name)
		require.ErrorIs(t, failure(conn.MemberPromote(ctx, learner)), rpctypes.ErrMemberLearnerNotReady)
		require.ErrorIs(t, failure(c.dial(c.leader).MoveLeader(ctx, learner)), rpctypes.ErrBadLeaderTransferee)
		join(learner)
		m := must(conn.MemberList(ctx)).Members[3]
		require.Equal(t, []any{"new", url(learner), []string{"http://new:2379"}, true}, []any{m.Name, m.PeerURLs, m.ClientURLs, m.IsLearner})
		require.False(t, must(conn.MemberPromote(ctx, learner)).Members[3].IsLearner)

		join(must(conn.MemberAdd(ctx, url(learner+1))).Member.ID)
		require.False(t, must(conn.MemberList(ctx)).Members[4].IsLearner, "a voter promotes itself")
	})
}

func TestLearnerLimit(t *testing.T) {
	simulate(t, Config{MaxLearners: 1}, func(t *testing.T, c *three) {
		ctx, conn := t.Context(), c.dial(c.follower)
		must(conn.MemberAdd(ctx, []string{"http://node4:2380"}))
		must(conn.MemberAddAsLearner(ctx, []string{"http://node5:2380"}))
		require.ErrorIs(t, failure(conn.MemberAddAsLearner(ctx, []string{"http://node6:2380"})), rpctypes.ErrTooManyLearners)
		must(conn.MemberAdd(ctx, []string{"http://node6:2380"}))
	})
}

// The leader dies as soon as a server reports the third voter.
func TestAReportedVoterCounts(t *testing.T) {
	for _, log := range []string{"raft", "multipaxos"} {
		for observer := range 3 {
			simulate(t, Config{Node: replicated.Config{Log: must(replicated.LogNamed(log))}}, func(t *testing.T, c *three) {
				ctx, third := t.Context(), c.follower.config.Node.ID
				require.NoError(t, c.leader.node.Demote(ctx, third))
				time.Sleep(5 * time.Second) // virtual
				for _, from := range c.servers {
					for _, to := range c.servers {
						c.net.Delay(hostOf(from), hostOf(to), 20*time.Millisecond, 20*time.Millisecond)
					}
				}
				go func() { _ = c.leader.node.Promote(ctx, third) }() // the leader may not see it complete
				for c.servers[observer].members()[third-1].IsLearner {
					time.Sleep(time.Millisecond) // virtual
				}
				c.isolate(c.leader)
				time.Sleep(20 * time.Second) // virtual
				require.NoError(t, failure(c.dial(c.follower).Put(ctx, "a", "1")), log)
			})
		}
	}
}

func TestConcurrentAddsOfOneURL(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		conns := []*clientv3.Client{c.dial(c.leader), c.dial(c.follower)}
		for round := range 5 {
			errs := make(chan error, len(conns))
			for i, conn := range conns {
				go func() {
					time.Sleep(time.Duration(i*round) * time.Millisecond) // virtual
					errs <- failure(conn.MemberAdd(t.Context(), []string{"http://node4:2380"}))
				}()
			}
			require.ElementsMatch(t, []error{nil, rpctypes.ErrPeerURLExist}, []error{<-errs, <-errs})
			members := must(conns[0].MemberList(t.Context())).Members
			require.Len(t, members, 4)
			must(conns[0].MemberRemove(t.Context(), members[3].ID))
		}
	})
}

func TestARemovalKeepsTheQuorum(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		ctx, conn := t.Context(), c.dial(c.leader)
		require.NoError(t, c.follower.Close(ctx))
		time.Sleep(5 * time.Second) // virtual
		require.ErrorIs(t, failure(conn.MemberRemove(ctx, uint64(c.leader.config.Node.ID))), rpctypes.ErrUnhealthy)
		must(conn.MemberRemove(ctx, uint64(c.follower.config.Node.ID)))
	})
}

func TestRetention(t *testing.T) {
	for _, keep := range []Retention{{Period: 4 * time.Minute}, {Revisions: 1}} {
		simulate(t, Config{Retention: keep, Node: replicated.Config{ElectionTimeout: 10 * time.Second}}, func(t *testing.T, c *three) {
			ctx, conn := t.Context(), c.dial(c.leader)
			for _, wait := range []time.Duration{0, 3 * time.Minute, 3 * time.Minute} { // revisions 2 to 4
				must(conn.Put(ctx, "a", ""))
				time.Sleep(wait) // virtual
			}
			require.ErrorIs(t, failure(conn.Get(ctx, "a", clientv3.WithRev(2))), rpctypes.ErrCompacted)
			must(conn.Get(ctx, "a", clientv3.WithRev(3)))
		})
	}
}
