package compare

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/resulthash"
	"github.com/tenet-go/tenet/rsm"
)

// One result in two orders of its fields, and another result.
const (
	ordered   = `={"A":1,"B":2}`
	reordered = `={"B":2,"A":1}`
	changed   = `={"A":2,"B":2}`
)

// applyResult gives a node the same result for all entries up to last. typed means that it
// has their loose hashes.
func (w *comparers) applyResult(i int, last uint64, text string, typed bool) {
	var hasher resulthash.Hasher
	hashes := &w.nodes[i].hashes
	for index := hashes.Last() + 1; index <= last; index++ {
		exact := hasher.Hash(index, rsm.Outcome{Kind: rsm.Applied, Result: text})
		pair := resulthash.Pair{Exact: exact, Loose: exact}
		if typed {
			pair.Loose = resulthash.Loose(index, exact, text)
		}
		hashes.AddPair(index, pair)
	}
}

// downgrade makes a node one of release dd5ee4ed, which rejects loose digests.
func (w *comparers) downgrade(i int) {
	w.nodes[i].self.Epoch &^= looseEpoch
	id := w.nodes[i].id
	for _, c := range w.nodes {
		transmit := c.transmit
		c.transmit = func(to machine.NodeID, text string) {
			m, err := decode(text)
			require.NoError(w.t, err)
			require.False(w.t, to == id && m.loose != nil, "an earlier release gets loose digests")
			transmit(to, text)
		}
	}
}

func (w *comparers) requireAgreement(last uint64) {
	for _, c := range w.nodes {
		require.Nil(w.t, c.verdict, "node %d", c.id)
		for _, p := range c.peers {
			require.Zero(w.t, p.first, "node %d about node %d", c.id, p.id)
			require.Equal(w.t, last, p.next, "node %d about node %d", c.id, p.id)
		}
	}
}

// The first results agree only in their exact hashes, and the next only in their loose ones.
func TestOneRoundComparesResultsOfBothKinds(t *testing.T) {
	w := newComparers(t, 3, 10_000)
	for i, text := range []string{ordered, ordered, reordered} {
		w.applyResult(i, 1234, ordered, i != 2)
		w.applyResult(i, 5000, text, true)
	}
	w.round()
	w.requireAgreement(5000)

	for i, text := range []string{ordered, changed, reordered} {
		w.applyResult(i, 5001, text, true)
	}
	w.round()
	require.NotNil(t, w.nodes[1].verdict, "two orders of the fields make a majority")
	require.Nil(t, w.nodes[0].verdict)
	require.Nil(t, w.nodes[2].verdict)
}

func TestAnEarlierReleaseMakesTheClusterCompareBytes(t *testing.T) {
	w := newComparers(t, 3, 1000)
	w.downgrade(0)
	for i, text := range []string{ordered, ordered, reordered} {
		w.applyResult(i, 50, ordered, i != 0)
		w.applyResult(i, 100, text, i != 0)
	}
	w.round()
	require.Nil(t, w.nodes[0].verdict)
	require.Nil(t, w.nodes[1].verdict)
	require.NotNil(t, w.nodes[2].verdict)
	require.EqualValues(t, 51, w.nodes[2].verdict.Index)
}

// Two databases have hashes from before the fields were reordered. Then a node of an earlier
// release joins, and executes those commands with today's build.
func TestAnEarlierReleaseIsNotComparedWithTheBytesOfAnEarlierBuild(t *testing.T) {
	w := newComparers(t, 3, 1000)
	w.downgrade(0)
	for i := 1; i <= 2; i++ {
		w.applyResult(i, 50, ordered, true)
		w.nodes[i].inherited = w.nodes[i].hashes.LastLoose()
	}
	for i := range w.nodes {
		w.applyResult(i, 100, reordered, i != 0)
	}
	w.round()
	w.requireAgreement(100)

	for i, text := range []string{changed, reordered, reordered} {
		w.applyResult(i, 101, text, i != 0)
	}
	w.round()
	require.NotNil(t, w.nodes[0].verdict, "later results are compared")
}
