package compare

import (
	"testing"

	"github.com/stretchr/testify/require"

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

// Node 1 has only the exact hashes that release 6 has stored. Node 2 agrees with its bytes,
// and with the meaning of node 3.
func TestAVoterThatAgreesWithBothSidesStopsNeither(t *testing.T) {
	w := newComparers(t, 3, 1000)
	for i, text := range []string{ordered, ordered, reordered} {
		w.applyResult(i, 50, text, i != 0)
	}
	w.round()
	for _, c := range w.nodes {
		require.Nil(t, c.verdict, "node %d", c.id)
	}
	require.EqualValues(t, 1, w.nodes[0].peer(3).first, "the difference is reported")
}
