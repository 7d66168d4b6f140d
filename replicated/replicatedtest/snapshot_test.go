package replicatedtest_test

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// state keeps everything that it is told.
type state struct {
	bytes    string
	restored bool // from a snapshot, and not from the log alone
}

func (s *state) Snapshot() io.WriterTo { return strings.NewReader(s.bytes) }

func (s *state) Restore(r io.Reader) error {
	b, err := io.ReadAll(r)
	s.bytes, s.restored = string(b), true
	return err
}

func (s *state) Apply(_ uint64, command string) string {
	s.bytes += command
	return ""
}

// missed is how many bytes of commands a node misses, so that it needs a
// snapshot: the log keeps the last 16 MiB before the newest snapshot.
const missed = 40_000_000

// TestSnapshotArrives lets a node that was away for a long time get a snapshot
// of many chunks over a slow link. Heartbeats on the link continue.
func TestSnapshotArrives(t *testing.T) {
	sample.Deep(t)
	config := replicatedtest.Config{
		App:    func() rsm.StateMachine { return &state{} },
		Change: func(c *replicated.Config) { c.SnapshotBytes = 1 << 20 },
	}
	replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
		c.Crash(3)
		for range 40 {
			_, err := c.Node(1).Do(t.Context(), strings.Repeat("x", missed/40))
			require.NoError(t, err)
		}
		for _, from := range []machine.NodeID{1, 2} {
			c.Network.Slow(replicatedtest.Host(from), replicatedtest.Host(3), 10_000_000)
		}
		c.Start(3)
		begin := time.Now()
		require.NoError(t, c.Node(3).Read(limited(t, time.Minute), func() {
			require.Len(t, c.App(3).(*state).bytes, missed)
			require.True(t, c.App(3).(*state).restored)
		}))
		require.Less(t, time.Since(begin), 20*time.Second, "40 MB take 4 s on this link")
	})
}

// TestSnapshotArrivesUnderLoad lets the log grow by more than SnapshotBytes
// while a snapshot is sent. No newer snapshot may replace it, or none would
// ever arrive.
func TestSnapshotArrivesUnderLoad(t *testing.T) {
	sample.Deep(t)
	config := replicatedtest.Config{
		App:    func() rsm.StateMachine { return &ring{} },
		Change: func(c *replicated.Config) { c.SnapshotBytes = 1 << 20 },
	}
	replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
		c.Crash(3)
		command := strings.Repeat("x", 100_000)
		write := func() {
			_, err := c.Node(1).Do(t.Context(), command)
			require.NoError(t, err)
			time.Sleep(100 * time.Millisecond) // virtual: 1 MB a second
		}
		for range missed / len(command) {
			write()
		}
		for _, from := range []machine.NodeID{1, 2} {
			c.Network.Slow(replicatedtest.Host(from), replicatedtest.Host(3), 2_000_000)
		}
		c.Start(3)
		arrived := make(chan error)
		go func() { arrived <- c.Node(3).Read(limited(t, time.Minute), func() {}) }()
		for {
			select {
			case err := <-arrived:
				require.NoError(t, err)
				require.True(t, c.App(3).(*ring).restored)
				return
			default:
				write()
			}
		}
	})
}

// ring keeps the last 4 MB.
type ring struct{ state }

func (r *ring) Apply(index uint64, command string) string {
	r.state.Apply(index, command)
	r.bytes = r.bytes[max(0, len(r.bytes)-4_000_000):]
	return ""
}
