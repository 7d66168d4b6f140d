//go:build extended

package processes

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/internal/harness/faultrun/faultruntest"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/counter"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) { faultruntest.Main(m) }

func TestEveryIncrementCountsOnce(t *testing.T) {
	require.Contains(t, faultruntest.Holds(t, config, 3*time.Second).Result, "same value")
}

// multiply registers a program whose nodes, from node first on, multiply each increment.
func multiply(name string, first machine.NodeID, factor int64) string {
	return faultrun.Describe(name, service.Intercept(counter.Add, counter.Description, func(id machine.NodeID, n int64, add func(int64) (service.None, error)) (service.None, error) {
		if id >= first {
			n *= factor
		}
		return add(n)
	}), nil).Program
}

// isolate swaps the addresses of a node's two peers, so every handshake fails.
func isolate() string {
	d := *counter.Description
	d.Start = func(p *service.Process) (service.Node, error) {
		peers, a, b := p.Config.Peers, p.Config.ID%3+1, (p.Config.ID+1)%3+1
		peers[a], peers[b] = peers[b], peers[a]
		return counter.Description.Start(p)
	}
	return faultrun.Describe("nodes reach no peer", &d, nil).Program
}

// Most of these runs are too short for faults, so that no outcome is unknown. A read
// may find a wrong value before the last check does.
var bugs = []faultruntest.Bug{
	{Program: multiply("all nodes drop increments", 1, 0), Time: time.Hour, Violation: "has the value 0, expected"},
	{Program: multiply("node 3 drops increments", 3, 0), Time: time.Millisecond, Timeout: time.Second, Violation: "the value"},
	{Program: multiply("node 3 adds too much", 3, 1000), Time: time.Millisecond, Timeout: time.Second, Violation: "the value"},
	{Program: isolate(), Time: time.Millisecond, Timeout: time.Second, Violation: "is not the sum of all acknowledged calls"},
}

func TestPlantedBugsAreFound(t *testing.T) {
	sample.Deep(t)
	faultruntest.Finds(t, config, sample.Seed(t), bugs...)
}

func TestInterruption(t *testing.T) { faultruntest.Interrupt(t, config) }
