package processes

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun/faultruntest"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) { faultruntest.Main(m) }

func TestEveryIncrementCountsOnce(t *testing.T) {
	require.Contains(t, faultruntest.Holds(t, config, 3*time.Second).Result, "same value")
}

// rewrite registers a program whose nodes, from node first on, execute another
// request in place of each increment.
func rewrite(name string, first machine.NodeID, instead string) string {
	return faultruntest.Inject(name, start, func(id machine.NodeID, request string, ask func(string) (string, error)) (string, error) {
		if id >= first && request != value {
			request = instead
		}
		return ask(request)
	})
}

// isolated swaps the addresses of a node's two peers, so every handshake fails.
var isolated = processtest.Register("nodes reach no peer", func(s *processtest.Settings) (processtest.Node, error) {
	a, b := s.ID%3+1, (s.ID+1)%3+1
	s.Peers[a], s.Peers[b] = s.Peers[b], s.Peers[a]
	return start(s)
})

// Most of these runs are too short for faults, so that no outcome is unknown.
var bugs = []faultruntest.Bug{
	{Program: rewrite("all nodes drop increments", 1, value), Time: time.Hour, Violation: "has the value 0, although it has acknowledged"},
	{Program: rewrite("node 3 drops increments", 3, value), Time: time.Millisecond, Timeout: time.Second, Violation: "1s after all faults healed"},
	{Program: rewrite("node 3 adds too much", 3, "1000000000"), Time: time.Millisecond, Violation: "more than the"},
	{Program: isolated, Time: time.Millisecond, Timeout: time.Second, Violation: "1s after all faults healed"},
}

func TestPlantedBugsAreFound(t *testing.T) {
	sample.Deep(t)
	// With this seed, the client of node 3 first reads the value after 46
	// increments. So even on a slow machine it does not end the run before the
	// nodes are compared.
	faultruntest.Finds(t, config, 516, bugs...)
}

func TestInterruption(t *testing.T) { faultruntest.Interrupt(t, config) }
