//go:build extended

package released

// These tests open the fixtures that releases write since 15c13a1f2.

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	register "github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/replicated"
)

// Commands, results, states, keys and registers give the values that they gave at
// their release. The zone of the machine that runs the test has no effect.
func TestAwkwardValues(t *testing.T) {
	for name, zone := range valueZones {
		t.Run(name, func(t *testing.T) {
			setMachineZone(t, zone)
			forEachDirectory(t, name, func(e *env) { require.Equal(e, e.read(name+".txt"), e.dumpValues()) })
		})
	}
}

// Node 3 was down during the deletion, and still has the value.
func TestDeletedRegisterStaysDeleted(t *testing.T) {
	forEachDirectory(t, "register-deleted", func(e *env) {
		e.runNothing(func() {
			registers := e.openDeletable(1, 2, 3)
			for _, r := range registers {
				_, err := r.Read(e.ctx())
				require.ErrorIs(e, err, register.ErrDeleted)
			}
			for _, r := range registers {
				require.NoError(e, r.Removed(e.ctx()))
			}
		})
	})
}

// Node 1 has founded a cluster on an empty disk, and its former cluster has stopped
// it. That cluster is down now.
func TestWipedFounderStaysStopped(t *testing.T) {
	forEachDirectory(t, "wiped", func(e *env) {
		_, err := e.openHost(1, replicated.Peers{1: peers[1]})
		require.ErrorIs(e, err, host.ErrTwoClusters)
		require.ErrorContains(e, err, "tenet node unblock --dir DIR wiped")
	})
}

// The release has scaled from 5 replicas to 2. Only the stored state shows that the
// numbers up to 5 are used.
func TestScaleLoopReusesNoName(t *testing.T) {
	forEachDirectory(t, "scale", func(e *env) {
		running := strings.Fields(e.read("scale.txt"))
		require.Equal(e, []string{"api-1", "api-2", "api-6"}, e.runScaleLoop(running, time.Minute, 250))
	})
}
