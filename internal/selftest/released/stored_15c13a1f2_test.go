//go:build extended

package released

// These tests open the fixtures that releases write since 15c13a1f2.

import (
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/typedresult"
	register "github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/replicated"
)

// Commands, results, states, keys and registers give the values that they gave at
// their release. The zone of the machine that runs the test has no effect.
func TestAwkwardValues(t *testing.T) {
	asRecorded = typedresult.Compared
	asUpgraded = func(value any) {
		require.NoError(t, private.PrepareState(value, private.Snapshots{Final: new(atomic.Bool)}))
	}
	for name, zone := range valueZones {
		t.Run(name, func(t *testing.T) {
			setMachineZone(t, zone)
			forEachDirectory(t, name, func(e *env) { require.Equal(e, withFixedZones(e.read(name+".txt")), e.dumpValues()) })
		})
	}
}

// localTime matches a time in the machine's zone that a caller has read, and its offset.
var localTime = regexp.MustCompile(`(?m)^((?:result|key|register) .*([+-]\d\d:\d\d):00) \(Local, later [+-]\d\d:\d\d\)$`)

// withFixedZones makes the one deliberate change to a transcript: a caller gets the instant and
// the offset of a time, but no longer the machine's zone. Commands and states still get that.
func withFixedZones(transcript string) string {
	return localTime.ReplaceAllString(transcript, "$1 (fixed, later $2)")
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
		require.ErrorContains(e, err, "tenet node unblock --dir DIR rivals")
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
