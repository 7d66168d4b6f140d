package server

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
)

func TestObserversSeeEveryLeaderAndValue(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		ctx, name := t.Context(), []byte("e")
		e := v3electionpb.NewElectionClient(c.dial(c.servers...).ActiveConnection())
		campaign := func(value string) *v3electionpb.LeaderKey {
			return must(e.Campaign(ctx, &v3electionpb.CampaignRequest{Name: name, Value: []byte(value)})).Leader
		}
		proclaim := func(leader *v3electionpb.LeaderKey, value string) error {
			return failure(e.Proclaim(ctx, &v3electionpb.ProclaimRequest{Leader: leader, Value: []byte(value)}))
		}
		require.ErrorIs(t, failure(e.Leader(ctx, &v3electionpb.LeaderRequest{Name: name})), errNoneElected)
		observer, first := must(e.Observe(ctx, &v3electionpb.LeaderRequest{Name: name})), campaign("1")
		second := make(chan *v3electionpb.LeaderKey, 1)
		go func() { second <- campaign("4") }()
		time.Sleep(time.Second) // of virtual time
		require.NoError(t, proclaim(first, "2"))
		require.NoError(t, proclaim(first, "3"))
		require.Empty(t, second)
		must(e.Resign(ctx, &v3electionpb.ResignRequest{Leader: first}))
		require.NoError(t, proclaim(<-second, "5"))
		require.ErrorIs(t, proclaim(first, "deposed"), errNotElected)
		require.ErrorIs(t, proclaim(nil, ""), errNoLeaderName)
		for _, want := range "12345" {
			require.Equal(t, string(want), string(must(observer.Recv()).Kv.Value))
		}
		leader := must(e.Leader(ctx, &v3electionpb.LeaderRequest{Name: name})).Kv
		require.Equal(t, "5", string(leader.Value))
		require.NotZero(t, leader.Lease)
	})
}
