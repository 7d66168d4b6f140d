package membership

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/fake"
	"github.com/tenet-go/tenet/replicated/internal/message"
)

// withLearner returns the records of a leader whose learner 2 must apply index 10.
func withLearner(connection transport.PeerStats) *learners {
	n := fake.NewNode()
	v := n.Elect(1, 1, voter(1), learner(2))
	c := ExecutorConfig{Life: n.Life, Views: n.Views, Peers: fake.Host{2: connection}, RunTimeout: time.Second}
	l := NewExecutor(nil, c).learners
	l.setTargets([]machine.NodeID{2}, v, 10)
	return l
}

func TestALearnerWithoutAReportIsBehind(t *testing.T) {
	for _, connected := range []bool{false, true} {
		l := withLearner(transport.PeerStats{Connected: connected})
		require.Equal(t, behind, l.standingOf(2), "connected: %v", connected)
	}
}

func TestAConfirmationMustBeRecentAndReachTheTarget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := withLearner(transport.PeerStats{})
		l.receive(2, message.AppliedReport{Confirmed: 9, Applied: 20})
		require.Equal(t, behind, l.standingOf(2))
		l.receive(2, message.AppliedReport{Confirmed: 10})
		require.Equal(t, eligible, l.standingOf(2))
		time.Sleep(2 * time.Second) // virtual
		require.Equal(t, behind, l.standingOf(2))
	})
}

func TestOnlyLearnersHaveRecords(t *testing.T) {
	l := withLearner(transport.PeerStats{})
	l.receive(1, message.AppliedReport{Applied: 1})
	l.receive(9, message.AppliedReport{Applied: 1})
	require.Len(t, l.records, 1)
}
