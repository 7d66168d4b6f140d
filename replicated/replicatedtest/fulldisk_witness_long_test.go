//go:build extended

package replicatedtest_test

import (
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm/replog"
)

// fullSeen notices the warning of a full log. A witness that compacts is full only briefly.
type fullSeen struct{ seen atomic.Bool }

func (f *fullSeen) Write(line []byte) (int, error) {
	if strings.Contains(string(line), "the log is full") {
		f.seen.Store(true)
	}
	return len(line), nil
}

func TestAWitnessNeedsNoRoomForTheDataOfACommand(t *testing.T) {
	var log fullSeen
	configure := func(c *replicated.Config) {
		c.SegmentBytes = 16 << 10
		c.Logger = slog.New(slog.NewTextHandler(&log, nil))
	}
	run(t, configure, func(t *testing.T, cluster *replicatedtest.Cluster) {
		c := &filling{T: t, Cluster: cluster}
		leader := c.Node(c.Leader())
		other, removed := c.followers()
		witness := c.Join()
		witness.Kind = replog.Witness
		require.NoError(t, leader.Add(limited(t, time.Minute), witness))
		require.NoError(t, leader.Remove(limited(t, time.Minute), removed))
		c.Crash(other)
		time.Sleep(time.Minute) // the leader relies on the witness

		c.fill(witness.ID)
		large := strings.Repeat("0", 20_000) // more than a segment
		for !log.seen.Load() {
			if _, err := leader.Do(limited(t, 10*time.Second), large); err != nil {
				require.ErrorIs(t, err, replicated.ErrLogFull)
				require.True(t, log.seen.Load(), "only a full witness is a reason to refuse")
			}
		}
	})
}
