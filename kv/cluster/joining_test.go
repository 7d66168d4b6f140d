package cluster

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAChangeEndsWithItsContextAtALeaseholder(t *testing.T) {
	simulate(t, 1, func(c *Config) { slowPaced(c); c.Quiet, c.Leases = false, true }, func(t *testing.T, w *world) {
		w.fill(1, 1)
		require.NoError(t, w.at(1).first.Transfer(within(t, time.Minute), 1))
		require.ErrorIs(t, w.at(1).Change(within(t, 5*time.Second), members(1, 2, 4)...), context.DeadlineExceeded)
	})
}

func TestANamedNodeThatStopsDuringItsAdmissionLeaves(t *testing.T) {
	withFleet(t, slowPaced, func(t *testing.T, f *fleet) {
		for _, host := range f.running() {
			f.net.Delay(name(host), name(4), 50*time.Millisecond, 50*time.Millisecond)
		}
		f.launch(4)
		id := f.at(4).id
		require.Eventually(t, func() bool { return isMember(f.at(1).plan().Members, id) }, time.Minute, 10*time.Millisecond)
		f.stop(4)
		members, err := f.at(1).Members(within(t, time.Minute))
		require.NoError(t, err)
		require.False(t, isMember(members, id) || isMember(f.at(1).plan().Members, id))
		f.converge()
	})
}

func TestAChangeOutlivesALeaderThatIsOnlyInTheFirstShard(t *testing.T) {
	withFleet(t, func(c *Config) { slowPaced(c); c.Splits, c.ReplaceDead = []string{"b"}, 3*time.Second }, func(t *testing.T, f *fleet) {
		f.kill(3)
		delete(f.disks, 3)
		f.launch(3)
		until(t, "the successor leads", func() bool { return f.at(1).first.Transfer(within(t, 2*time.Second), f.at(3).id) == nil })
		f.converge()
		f.filled(3, 1)
	})
}
