package replicated_test

import (
	"bytes"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// A backup has everything that was acknowledged before it began, and nothing
// that was requested only after it ended.
func TestBackupUnderLoad(t *testing.T) { inBubble(t, backupUnderLoad) }

func backupUnderLoad(t *testing.T, s sums) {
	var nodes []*replicated.Node
	for _, id := range []machine.NodeID{1, 2, 3} {
		nodes = append(nodes, s.start(s.config(id, 1, 2, 3)))
	}
	var asked, acknowledged atomic.Int64
	var clients sync.WaitGroup
	over, progress := make(chan struct{}), make(chan struct{}, 1)
	for i := range 6 {
		clients.Go(func() {
			for {
				select {
				case <-over:
					return
				default:
				}
				asked.Add(1)
				if _, err := nodes[i%3].Do(t.Context(), "1"); err != nil {
					t.Error(err)
					return
				}
				acknowledged.Add(1)
				select {
				case progress <- struct{}{}:
				default:
				}
			}
		})
	}
	type taken struct {
		least, most int64
		backup      bytes.Buffer
	}
	backups := make([]taken, 9)
	for i := range backups {
		for i > 0 && acknowledged.Load() <= backups[i-1].most { // so that each has other contents
			<-progress
		}
		b := &backups[i]
		b.least = acknowledged.Load()
		_, err := replicated.FetchBackup(t.Context(), []string{"host1:1", "host2:1", "host3:1"}[i%3], s.client(), &b.backup)
		b.most = asked.Load()
		require.NoError(t, err)
	}
	close(over)
	clients.Wait()
	for _, n := range nodes {
		require.NoError(t, n.Close(t.Context()))
	}
	for i := range backups {
		c := s.config(1, 1)
		c.Folder = disktest.New(uint64(i)).Folder()
		require.NoError(t, replicated.Restore(c, &backups[i].backup))
		n := s.start(c)
		result, err := n.Do(t.Context(), "0")
		require.NoError(t, err)
		value, err := strconv.ParseInt(result, 10, 64)
		require.NoError(t, err)
		t.Log(backups[i].least, value, backups[i].most)
		require.GreaterOrEqual(t, value, backups[i].least)
		require.LessOrEqual(t, value, backups[i].most)
		require.NoError(t, n.Close(t.Context()))
	}
	require.Greater(t, backups[8].least, backups[0].most, "commands were applied meanwhile")
}
