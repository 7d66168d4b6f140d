package server

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/server/internal/meta"
)

func TestARenewalReturnsTheLatestTTL(t *testing.T) {
	const roundTrip = 100 * time.Millisecond
	simulate(t, Config{}, func(t *testing.T, c *three) {
		ctx, leader, follower := t.Context(), leases{Server: c.leader}, c.dial(c.follower)
		time.Sleep(5 * time.Second) // until the servers have made their own updates
		must(follower.Put(ctx, "a", ""))
		c.net.Delay(hostOf(c.leader), hostOf(c.follower), roundTrip, roundTrip)
		renew := func(ttl int64) time.Duration {
			must(leader.LeaseGrant(ctx, &pb.LeaseGrantRequest{ID: 1, TTL: ttl}))
			began := time.Now()
			require.Equal(t, ttl, must(follower.KeepAliveOnce(ctx, 1)).TTL)
			must(leader.LeaseRevoke(ctx, &pb.LeaseRevokeRequest{ID: 1}))
			return time.Since(began)
		}
		require.Less(t, max(renew(600), renew(60)), 2*roundTrip)

		require.NoError(t, c.follower.updateMetadata(ctx, func(*meta.Table) (meta.Changes, error) { return meta.Changes{rulesKey: ""}, nil }))
		require.GreaterOrEqual(t, renew(6), 2*roundTrip, "as during an upgrade")
	})
}

func FuzzCommandWithTTL(f *testing.F) {
	f.Add(kv.Command{Do: kv.Renew{Lease: 1}}.Encode())
	f.Add(kv.Command{Do: kv.Revoke{Lease: 1}}.Encode())
	f.Add(withTTLTag)
	f.Fuzz(func(t *testing.T, command string) {
		a := withMetadata{client.NewService(), meta.NewReplica()}
		a.Apply(1, kv.Command{Do: kv.Grant{Lease: 1, TTL: 7}}.Encode())
		if answer, err := kv.DecodeAnswer(a.Apply(2, withTTLTag+command)); err == nil && answer.Outcome == kv.Done {
			require.EqualValues(t, 7, answer.Results[0].Count)
		}
	})
}
