package route

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
)

// afterALoss runs a test on a node that has forwarded a batch to node 2, and has then lost
// that leader. Time is virtual.
func afterALoss(t *testing.T, test func(t *testing.T, n *node, batch machine.RequestID)) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode()
		n.Observe(2, 1)
		n.send(1, nil)
		n.Observe(0, 1)
		require.Equal(t, 1, n.Pending())
		test(t, n, n.last().id)
	})
}

func sleep(d time.Duration) {
	time.Sleep(d)
	synctest.Wait() // for the timers that have fired
}

func TestTheResponseOfALeaderThatComesBackIsAccepted(t *testing.T) {
	afterALoss(t, func(t *testing.T, n *node, batch machine.RequestID) {
		sleep(patience - 1)
		n.Observe(2, 4)
		sleep(time.Minute)
		n.Answer(batch, rsm.Outcome{Kind: rsm.Applied})
		require.Equal(t, []rsm.Kind{rsm.Applied}, n.outcomes)
	})
}

func TestALeaderThatComesBackIsProbedAtOnce(t *testing.T) {
	afterALoss(t, func(t *testing.T, n *node, batch machine.RequestID) {
		n.Observe(2, 2)
		require.Equal(t, []forward{{to: 2, id: batch}, {to: 2, id: batch + probeOffset}}, n.forwarded)

		sleep(time.Second) // the probe may be lost too
		n.Observe(2, 2)
		require.Len(t, n.forwarded, 3)

		n.Answer(n.last().id, rsm.Outcome{Kind: rsm.Expired})
		require.Equal(t, []rsm.Kind{rsm.Unknown}, n.outcomes)
	})
}

func TestNobodyIsProbedWithoutALeader(t *testing.T) {
	afterALoss(t, func(t *testing.T, n *node, batch machine.RequestID) {
		n.Router.forwarded[batch].hurry(time.Now(), time.Second)
		n.Observe(0, 2)
		require.Len(t, n.forwarded, 1)
	})
}

func TestTheWaitForALostLeaderEnds(t *testing.T) {
	for name, end := range map[string]func(*node){
		"after a while":       func(*node) { sleep(patience) },
		"with another leader": func(n *node) { n.Observe(3, 2) },
		"if this node leads":  func(n *node) { n.Observe(1, 2) },
		"if this node stops":  func(n *node) { n.Stop() },
	} {
		t.Run(name, func(t *testing.T) {
			afterALoss(t, func(t *testing.T, n *node, _ machine.RequestID) {
				end(n)
				require.Equal(t, []rsm.Kind{rsm.Unknown}, n.outcomes)
				require.Zero(t, n.Pending())
				require.Empty(t, n.Router.forwarded)
			})
		})
	}
}

func TestAnEarlierLossDoesNotEndTheBatchesOfTheNextLeader(t *testing.T) {
	afterALoss(t, func(t *testing.T, n *node, _ machine.RequestID) {
		earlier := n.absence
		n.Observe(3, 2)
		n.send(1, nil)
		n.expire(earlier) // its timer had fired already
		require.Equal(t, 1, n.Pending())
	})
}

func TestALeaderThatStepsDownDoesNotWaitForItself(t *testing.T) {
	n := newNode()
	n.Observe(1, 1)
	n.send(1, nil)
	n.Observe(0, 1)
	require.Equal(t, []rsm.Kind{rsm.Unknown}, n.outcomes)
}

func TestAStoppedNodeRefusesBatches(t *testing.T) {
	n := newNode()
	n.Observe(2, 1)
	n.Stop()
	n.send(1, nil)
	require.Equal(t, []rsm.Kind{rsm.NotApplied}, n.outcomes)
}

func TestPatience(t *testing.T) {
	const ms = time.Millisecond
	for electionTimeout, want := range map[time.Duration]time.Duration{
		50 * ms:   150 * ms,
		300 * ms:  900 * ms,
		1000 * ms: 250 * ms,
		5000 * ms: 0,
	} {
		require.Equal(t, want, Patience(electionTimeout), electionTimeout)
	}
}
