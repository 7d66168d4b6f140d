//go:build extended

package group_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/eventual/group"
	"github.com/tenet-go/tenet/machine"
)

// While all three nodes are replaced, each read sees the last acknowledged write.
func TestNodesAreReplacedWhileClientsWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 3, group.Config{})
		for i := range 100 {
			s.put(1, key(i), "value")
		}
		for id := machine.NodeID(4); id <= 7; id++ {
			s.start(id)
		}
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		var wg sync.WaitGroup
		reads := 0
		writer, reader := s.nodes[1], s.nodes[5]
		wg.Go(func() {
			for i := 0; ctx.Err() == nil; i++ {
				time.Sleep(10 * time.Millisecond)
				if writer.Write(ctx, kv.Write{Key: "hot", Value: fmt.Sprint(i), Blind: true}) != nil {
					continue
				}
				if found, err := reader.Read(ctx, "hot"); err == nil {
					assert.Contains(t, found.Values, fmt.Sprint(i))
					reads++
				}
			}
		})
		s.change(1, 1, 2, 3, 4)
		s.change(4, 4, 5, 6, 7)
		stop()
		wg.Wait()
		require.Greater(t, reads, 10)
		for id := machine.NodeID(1); id <= 3; id++ {
			require.Zero(t, s.status(id).Entries)
			s.crash(id)
		}
		s.crash(7) // and is removed while it is down
		s.change(5, 4, 5, 6)
		s.crash(4)
		s.start(4)
		require.Equal(t, group.Status{Version: 3, Nodes: nodes(4, 5, 6), Replicas: 3, Previous: nodes(4, 5, 6, 7), Entries: 101}, s.status(4))
		for i := range 100 {
			require.Equal(t, []string{"value"}, s.read(6, key(i)).Values)
		}
	})
}
