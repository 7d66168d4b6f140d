package compare

import (
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/resulthash"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// comparers is a cluster of comparers whose messages the test delivers.
type comparers struct {
	t      require.TestingT
	nodes  []*comparer // node i+1
	wrong  []uint64    // the index from which a node's results are wrong, or 0
	flying []flyingMessage
	starts uint64
	window uint64
}

type flyingMessage struct {
	from, to machine.NodeID
	text     string
}

func newComparers(t require.TestingT, size int, window uint64) *comparers {
	w := &comparers{t: t, nodes: make([]*comparer, size), wrong: make([]uint64, size), window: window}
	for i := range size {
		w.start(i, 0)
	}
	return w
}

func (w *comparers) start(i int, wrong uint64) {
	id := machine.NodeID(i + 1)
	w.starts++
	w.wrong[i], w.nodes[i] = wrong, newComparer(id, 0, w.window, resulthash.Mix(w.starts), func(to machine.NodeID, text string) {
		w.flying = append(w.flying, flyingMessage{id, to, text})
	})
	w.nodes[i].setMembers(replog.Membership{Members: replog.Voters([]machine.NodeID{1, 2, 3, 4, 5}[:len(w.nodes)]...)})
}

// apply applies the entries up to last. All wrong nodes have the same results.
func (w *comparers) apply(i int, from, last uint64) {
	var hasher resulthash.Hasher
	for index := max(from, w.nodes[i].hashes.Last()) + 1; index <= last; index++ {
		o := rsm.Outcome{Kind: rsm.Applied, Result: strconv.FormatBool(w.wrong[i] != 0 && index >= w.wrong[i])}
		w.nodes[i].hashes.Add(index, hasher.Hash(index, o))
	}
}

func (w *comparers) deliver(f flyingMessage) {
	m, err := decode(f.text)
	require.NoError(w.t, err)
	w.nodes[f.to-1].receive(f.from, m)
}

// round runs a round without faults, and returns the number of messages.
func (w *comparers) round() (messages int) {
	for _, c := range w.nodes {
		c.newRound()
		c.requestOpen()
	}
	for ; messages < len(w.flying); messages++ {
		w.deliver(w.flying[messages])
	}
	w.flying = nil
	return messages
}

// At most a minority is wrong in any round, but over time all nodes may be.
func TestComparerStopsExactlyTheNodesThatAreWrong(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		size := rapid.IntRange(2, 5).Draw(t, "nodes")
		w := newComparers(t, size, rapid.SampledFrom([]uint64{8, 1000}).Draw(t, "window"))
		node, index := rapid.IntRange(0, size-1), rapid.Uint64Range(1, 40)
		for range rapid.IntRange(0, 150).Draw(t, "steps") {
			switch i, step := node.Draw(t, "node"), rapid.IntRange(0, 11).Draw(t, "step"); {
			case step == 0: // a repair, or a restart
				w.start(i, 0)
			case step == 1 && 2*(len(slices.DeleteFunc(slices.Clone(w.wrong), func(at uint64) bool { return at == 0 }))+1) < size:
				w.start(i, index.Draw(t, "wrong from"))
				for _, c := range w.nodes {
					c.newRound()
				}
			case step == 2 && w.wrong[i] == 0:
				at := index.Draw(t, "snapshot")
				w.nodes[i].restored(at)
				w.apply(i, at, at+1)
			case step == 3:
				w.apply(i, 0, index.Draw(t, "last"))
			case step == 4:
				w.nodes[i].newRound()
				w.nodes[i].requestOpen()
			case step == 5: // a round without faults, while the older messages are delayed
				delayed := w.flying
				w.flying = nil
				w.round()
				w.flying = delayed
			case len(w.flying) > 0: // messages stay in flight, so they can arrive again
				w.deliver(w.flying[rapid.IntRange(0, len(w.flying)-1).Draw(t, "message")])
			}
			for i, c := range w.nodes {
				if c.verdict != nil {
					require.NotZero(t, w.wrong[i], "node %d is right", i+1)
					require.GreaterOrEqual(t, c.verdict.Index, w.wrong[i])
				}
			}
		}
		w.flying = nil
		for i := range w.nodes {
			w.apply(i, 0, 50)
		}
		w.round()
		for i, c := range w.nodes {
			require.Equal(t, w.wrong[i] != 0, c.verdict != nil, "node %d", i+1)
		}
		if slices.Max(w.wrong) == 0 {
			w.round() // after a stale message, two nodes compare again
			require.Zero(t, w.round())
			require.EqualValues(t, 50, w.nodes[0].compared())
		}
	})
}

func TestComparerFindsTheFirstIndex(t *testing.T) {
	for _, first := range []uint64{1, 2, 17, 4096, 4097, 9999, 10_000} {
		w := newComparers(t, 3, resulthash.WindowSize)
		w.start(2, first)
		for i := range w.nodes {
			w.apply(i, 0, 10_000)
		}
		require.Less(t, w.round(), 100)
		right := w.nodes[0].hashes.Digest(first-1, first)
		require.Equal(t, &Verdict{Index: first, Peers: []machine.NodeID{1, 2}, First: first, Hash: right}, w.nodes[2].verdict)
		require.Equal(t, first, w.nodes[0].peer(3).Diverged)
		require.Equal(t, first-1, w.nodes[2].compared())
	}
}

func TestComparerDoesNotAddUpOldVotes(t *testing.T) {
	w := newComparers(t, 3, 100)
	for wrong := range 2 { // node 1 is wrong while node 2 is down, and then the reverse
		w.start(wrong, 5)
		w.apply(wrong, 0, 10)
		w.apply(2, 0, 10)
		w.nodes[2].newRound()
		w.nodes[2].requestOpen()
		for i := 0; i < len(w.flying); i++ {
			if f := w.flying[i]; int(f.to) != 2-wrong && int(f.from) != 2-wrong {
				w.deliver(f)
			}
		}
		w.flying = nil
		require.EqualValues(t, 5, w.nodes[2].peers[wrong].first)
	}
	require.Nil(t, w.nodes[2].verdict)
}

func BenchmarkObserve(b *testing.B) {
	m := New(nil, Config{Self: 1})
	var hasher resulthash.Hasher
	o := rsm.Outcome{Kind: rsm.Applied, Result: string(make([]byte, 64))}
	b.ReportAllocs()
	for index := uint64(1); b.Loop(); index++ {
		hashes := []uint64{hasher.Hash(index, o)}
		m.Observe(index, hashes, hashes)
	}
}
