//go:build extended

package locktest

import (
	"flag"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/internal/harness/faultrun/faultruntest"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/lock"
	"github.com/tenet-go/tenet/replicated"
)

var faultTime = flag.Duration("faults", 100*time.Millisecond, "how long TestProcesses has faults")

func TestMain(m *testing.M) { faultruntest.Main(m) }

func TestProcesses(t *testing.T) {
	c := processes
	c.Time = *faultTime
	require.Contains(t, faultruntest.Run(t.Context(), t, c, evidence.Options{Seed: 1}).Result, "one at a time")
}

// separate has nodes that are each a cluster of their own. They report no commands
// and have no client outside, so only their own grants can show the bug.
var separate = func() faultrun.Config {
	d := *lock.Description
	d.Dial = nil
	d.Start = func(p *service.Process) (service.Node, error) {
		p.Config.Peers = replicated.Peers{p.Config.ID: p.Config.Peers[p.Config.ID]}
		p.Report = func(any) {}
		return lock.Description.Start(p)
	}
	return describeProcesses("each node grants locks alone", &d)
}()

func TestProcessesFindAnInjectedBug(t *testing.T) {
	faultruntest.Finds(t, separate, 1, faultruntest.Bug{Program: separate.Program, Time: 2 * time.Minute, Violation: "the token"})
}
