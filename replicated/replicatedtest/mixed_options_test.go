//go:build extended

package replicatedtest_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// The simulator combines Quiet, Leases and repairs, but has no witnesses. Here each
// fault hits the leader of a quiet group with leases, four voters and a witness.
func TestAQuietGroupWithLeasesAndAWitnessSurvivesFaults(t *testing.T) {
	const witness machine.NodeID = 5
	configure := func(c *replicated.Config) {
		c.Quiet = true
		c.Leases = true
		c.SnapshotBytes = 300
	}
	run(t, configure, func(t *testing.T, c *replicatedtest.Cluster) {
		require.NoError(t, c.Node(1).Add(soon(t), c.Join()))
		member := c.Join()
		member.Kind = replicated.Witness
		require.NoError(t, c.Node(1).Add(soon(t), member))

		stall := func(id machine.NodeID) { c.Disk(id).Stall("*/*") }
		resume := func(id machine.NodeID) { c.Disk(id).Resume() }
		read := func(id machine.NodeID, timeout time.Duration) (value int, err error) {
			err = c.Node(id).Read(limited(t, timeout), func() { value = c.App(id).(*counter).value })
			return value, err
		}
		for i, fault := range []struct {
			name       string
			begin, end func(machine.NodeID)
			stillRuns  bool
		}{
			{"crash", c.Crash, c.Start, false},
			{"stop", c.Stop, c.Start, false},
			{"partition", c.Isolate, c.Rejoin, true},
			{"stalled disk", stall, resume, true},
		} {
			time.Sleep(10 * time.Second) // virtual: the group goes quiet
			leader := c.Leader()
			other := leader%4 + 1 // a voter
			_, err := read(leader, time.Minute)
			require.NoError(t, err, "the leader has a lease from now on")

			fault.begin(leader)
			want := i + 1
			countTo(t, c.Node(other), want)
			value, err := read(other, time.Minute)
			require.NoError(t, err, fault.name)
			require.Equal(t, want, value, fault.name)
			if fault.stillRuns {
				if value, err := read(leader, 200*time.Millisecond); err == nil {
					require.Equal(t, want, value, "a read at the former leader after a %s", fault.name)
				}
			}

			fault.end(leader)
			time.Sleep(30 * time.Second)
			for id := machine.NodeID(1); id <= witness; id++ {
				require.NoError(t, c.Node(id).Ready(soon(t)), "node %d after a %s", id, fault.name)
			}
		}
	})
}
