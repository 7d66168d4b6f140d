package replicated_test

import (
	"bytes"
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// found starts three nodes on empty disks.
func (s sums) found(t *testing.T) (nodes []*replicated.Node, configs []replicated.Config) {
	for id := machine.NodeID(1); id <= 3; id++ {
		configs = append(configs, s.config(id, 1, 2, 3))
		nodes = append(nodes, s.start(configs[id-1]))
	}
	_, err := nodes[0].Do(t.Context(), "1")
	require.NoError(t, err)
	return nodes, configs
}

func closeNodes(t *testing.T, nodes []*replicated.Node) {
	for _, n := range nodes {
		require.NoError(t, n.Close(t.Context()))
	}
}

func TestSameClusterSurvivesARestartButNotEmptyDisks(t *testing.T) {
	inBubble(t, func(t *testing.T, s sums) {
		nodes, configs := s.found(t)
		client, err := replicated.Dial(t.Context(), []string{"host1:1"}, s.client())
		require.NoError(t, err)
		first := client.SameCluster()
		time.Sleep(time.Minute)

		closeNodes(t, nodes)
		for i, c := range configs {
			nodes[i] = s.start(c)
		}
		time.Sleep(time.Minute)
		require.NoError(t, first.Err(), "the nodes have kept their disks")

		closeNodes(t, nodes)
		nodes, _ = s.found(t)
		time.Sleep(time.Minute)
		require.ErrorIs(t, context.Cause(first), replicated.ErrReplaced)

		_, err = client.Do(t.Context(), "7")
		require.ErrorIs(t, err, replicated.ErrReplaced)
		require.NoError(t, client.Close())
		closeNodes(t, nodes)
	})
}

func TestAStreamSaysThatItsClusterWasReplaced(t *testing.T) {
	for name, pause := range map[string]time.Duration{"with a command in flight": 0, "later": time.Minute} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, s sums) {
				nodes, _ := s.found(t)
				client, err := replicated.Dial(t.Context(), []string{"host1:1"}, s.client())
				require.NoError(t, err)
				client.SameCluster()
				stream := client.Stream()
				send := func() error {
					future, err := stream.Submit(t.Context(), "1")
					if err == nil {
						_, err = future.Wait(t.Context())
					}
					return err
				}
				require.NoError(t, send())

				closeNodes(t, nodes)
				sent := make(chan error, 1)
				time.AfterFunc(pause, func() { sent <- send() })
				nodes, _ = s.found(t)
				require.ErrorIs(t, <-sent, replicated.ErrReplaced)
				require.ErrorIs(t, send(), replicated.ErrReplaced)
				_, err = stream.Close(t.Context())
				require.ErrorIs(t, err, replicated.ErrReplaced)
				require.NoError(t, client.Close())
				closeNodes(t, nodes)
			})
		})
	}
}

// Two of the addresses that the client knows never respond again.
func TestClientOfAClusterThatWasRestoredOnFewerNodes(t *testing.T) {
	inBubble(t, func(t *testing.T, s sums) {
		nodes, _ := s.found(t)
		client, err := replicated.Dial(t.Context(), []string{"host1:1", "host2:1", "host3:1"}, s.client())
		require.NoError(t, err)
		same := client.SameCluster()
		var backup bytes.Buffer
		require.NoError(t, nodes[0].Backup(t.Context(), &backup))
		closeNodes(t, nodes)

		c := s.config(1, 1)
		c.Folder = disktest.New(9).Folder()
		require.NoError(t, replicated.Restore(c, &backup))
		restored := s.start(c)
		// Each call ends long before the client gives up its own cluster.
		for range 60 {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			_, err = client.Do(ctx, "1")
			cancel()
			if errors.Is(err, replicated.ErrReplaced) {
				break
			}
		}
		require.ErrorIs(t, err, replicated.ErrReplaced)
		require.NotErrorIs(t, err, replicated.ErrClosed, "the two silent nodes may return")
		require.ErrorIs(t, context.Cause(same), replicated.ErrReplaced)
		require.NoError(t, client.Close())
		require.NoError(t, restored.Close(t.Context()))
	})
}
