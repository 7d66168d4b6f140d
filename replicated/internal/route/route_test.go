package route

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

type forward struct {
	to machine.NodeID
	id machine.RequestID
}

// node is node 1, which records what its Router does.
type node struct {
	*Router
	admitted  int
	forwarded []forward
	outcomes  []rsm.Kind
}

const patience = 300 * time.Millisecond

func newNode() *node {
	n := new(node)
	n.Router = New(nil, Config{
		Self: 1, IDs: proposal.NewIDs(0), ProbeAfter: time.Second, Patience: patience,
		Wake: func() {}, Admit: func(*proposal.Batch) { n.admitted++ },
		Forward: func(to machine.NodeID, id machine.RequestID, _ *proposal.Batch) {
			n.forwarded = append(n.forwarded, forward{to, id})
		},
	})
	return n
}

func (n *node) send(entries int, term *uint64) {
	n.Send(&proposal.Batch{Entries: make([]string, entries), Options: proposal.Options{Term: term}, Receive: func(_ int, outcomes []rsm.Outcome) {
		for _, o := range outcomes {
			n.outcomes = append(n.outcomes, o.Kind)
		}
	}})
}

func (n *node) last() forward { return n.forwarded[len(n.forwarded)-1] }

func TestAnotherLeaderEndsTheBatchesInFlight(t *testing.T) {
	n := newNode()
	n.send(1, nil)
	n.Observe(2, 1)
	n.send(2, nil)
	n.Observe(2, 2)
	n.Answer(n.last().id, rsm.Outcome{Kind: rsm.Applied})
	n.Observe(3, 3)
	require.Equal(t, []rsm.Kind{rsm.NotApplied, rsm.Applied, rsm.Unknown}, n.outcomes)
	require.Zero(t, n.Pending())
}

func TestABatchOfOneTermGoesNowhereElse(t *testing.T) {
	n, term := newNode(), uint64(5)
	for _, v := range [][2]uint64{{2, 5}, {1, 5}, {1, 6}} {
		n.Observe(machine.NodeID(v[0]), v[1])
		n.send(1, &term)
	}
	require.Equal(t, []rsm.Kind{rsm.NotApplied, rsm.NotApplied}, n.outcomes)
	require.Equal(t, 1, n.admitted)
	require.Empty(t, n.forwarded)
}

func TestABatchIsLostOnlyIfItsProbeOvertakesIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode()
		n.Observe(2, 1)
		n.send(1, nil)
		n.Observe(2, 1)
		require.Len(t, n.forwarded, 1)
		time.Sleep(time.Second) // virtual
		n.Observe(2, 1)
		require.Len(t, n.forwarded, 2)
		n.Answer(n.last().id, proposal.Overloaded)
		require.Empty(t, n.outcomes)
		n.Answer(n.last().id, rsm.Outcome{Kind: rsm.Expired})
		require.Equal(t, []rsm.Kind{rsm.Unknown}, n.outcomes)
		require.Empty(t, n.Router.forwarded)
	})
}
