package client

import (
	"bytes"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

func TestScenarioH44_RevisionsNeverGoBack(t *testing.T) {
	for name, log := range map[string]replicated.Log{"raft": replicated.Raft, "multipaxos": replicated.MultiPaxos} {
		t.Run(name, func(t *testing.T) {
			peers := replicated.Peers{1: "node1:7000", 2: "node2:7000", 3: "node3:7000"}
			replicatedtest.Run(t, replicatedtest.Config{
				App:    func() rsm.StateMachine { return NewService() },
				Change: func(c *replicated.Config) { c.Log, c.Peers = log, peers },
			}, func(t *testing.T, c *replicatedtest.Cluster) {
				ctx, key := limited(t, time.Hour), kv.Span{Key: "a"}
				write := func(id machine.NodeID) uint64 {
					a, err := at(t, c, id).Txn(ctx, kv.Txn{Then: []kv.Op{kv.Put("a", "1")}})
					require.NoError(t, err)
					return a.Revision
				}
				read := func(id machine.NodeID) uint64 {
					a, err := at(t, c, id).Get(ctx, kv.Get(key), 0)
					require.NoError(t, err)
					require.Len(t, a.Results[0].Pairs, 1)
					return a.Revision
				}
				// resume starts the nodes, and checks that their first call and a
				// watcher of the lost cluster notice the restore.
				resume := func(lost uint64, first func(machine.NodeID) uint64) {
					for _, id := range peers.IDs() {
						c.Start(id)
					}
					s, watched := at(t, c, 1), make(chan error, 1)
					go func() {
						for _, err := range s.Watch(ctx, key, lost+1) {
							watched <- err
							return
						}
					}()
					require.Greater(t, first(1), lost)
					require.ErrorIs(t, <-watched, kv.ErrCompacted)
				}

				write(1)
				var backup bytes.Buffer
				require.NoError(t, c.Node(1).Backup(ctx, &backup))
				for _, first := range []func(machine.NodeID) uint64{read, write} { // the same backup twice
					write(2)
					lost := write(3)
					for _, id := range peers.IDs() {
						c.Crash(id)
						c.Replace(id)
						config := replicated.Config{ID: id, Peers: peers, Log: log, Folder: c.Disk(id).Folder(), SegmentBytes: 1 << 16}
						require.NoError(t, replicated.Restore(config, bytes.NewReader(backup.Bytes())))
					}
					resume(lost, first)
				}

				revision := write(1)
				c.Crash(2)
				c.Start(2)
				for _, id := range peers.IDs() {
					require.Equal(t, revision, read(id), "a restart skips nothing")
				}

				c.Crash(1)
				lost := write(2)
				c.Crash(2)
				c.Crash(3)
				require.NoError(t, replicated.Recover(replicated.Config{Folder: c.Disk(1).Folder()}))
				peers = replicated.Peers{1: peers[1]}
				resume(lost, read)
			})
		})
	}
}

// No node calls At: all clients are outside of the cluster.
func TestLeasesExpireWithoutLocalClients(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		s := New(c.Dial())
		_, err := s.Do(t.Context(), kv.Grant{Lease: 1, TTL: 4})
		require.NoError(t, err)
		time.Sleep(3 * time.Second) // virtual
		_, err = s.Do(t.Context(), kv.Renew{Lease: 1})
		require.ErrorIs(t, err, kv.ErrNoLease)
	})
}

// An application that embeds the service may have commands of another format.
func TestNodesSendNoTicksToAnEmbeddingApplication(t *testing.T) {
	type embedding struct{ *Service }
	replicatedtest.Run(t, replicatedtest.Config{App: func() rsm.StateMachine { return embedding{NewService()} }}, func(t *testing.T, c *replicatedtest.Cluster) {
		s := New(c.Dial())
		before, err := s.Do(t.Context(), kv.Grant{Lease: 1, TTL: 4})
		require.NoError(t, err)
		time.Sleep(3 * time.Second) // virtual
		after, err := s.Do(t.Context(), kv.Renew{Lease: 1})
		require.NoError(t, err)
		require.Equal(t, before.Tick, after.Tick)
	})
}
