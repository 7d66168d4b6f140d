package server

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/indoubt"
	"github.com/tenet-go/tenet/kv/server/remote"
)

// The adapter sends each transaction as one request of etcd's client, so this is also
// the advice for that client. The retry goes to another server.
func TestAfterErrUnknownAGuardedRetryWritesOnce(t *testing.T) {
	for _, fault := range indoubt.Faults {
		t.Run(fault.Name, func(t *testing.T) {
			for _, advice := range []func(indoubt.Keys, *testing.T){indoubt.Keys.RetryWithMarker, indoubt.Keys.RetryAtRevision} {
				simulate(t, Config{}, func(t *testing.T, c *three) {
					advice(indoubt.Keys{
						Cluster: indoubt.Cluster{Network: c.net, Disks: c.disks, Leader: func() string { return hostOf(c.leader) }},
						Fault:   fault,
						Store:   remote.New(c.dial(c.leader)),
						Other:   remote.New(c.dial(c.follower)),
					}, t)
				})
			}
		})
	}
}

func TestAWriteInDoubtDelaysNoRead(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		conn := c.dial(c.leader)
		must(conn.Put(t.Context(), "a", "1"))
		for _, disk := range c.disks {
			disk.Stall("*")
		}
		defer func() {
			for _, disk := range c.disks {
				disk.Resume()
			}
		}()
		require.Error(t, failure(conn.Put(indoubt.Hasty(t), "a", "2")))
		require.Equal(t, "1", string(must(conn.Get(indoubt.Hasty(t), "a")).Kvs[0].Value))
	})
}
