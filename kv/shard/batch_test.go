package shard

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/twopc"
)

func TestABatchEqualsItsCommands(t *testing.T) {
	// Two branches commit, one is aborted by an inquiry, and one command is invalid.
	open := func() (*world, []Request) {
		w, requests := newWorld(t), []Request{{2, Release{}}, {2, Deliver{From: 2, Message: twopc.Ack{}}}}
		for _, keys := range [][]string{{"a", "i", "x"}, {"b", "y"}} {
			d := w.commit(w.begin(false), "1", keys...)
			w.round(d)
			require.Equal(t, Tidying, w.round(d))
			requests = append(requests, d.Requests...)
		}
		w.round(w.commit(w.begin(false), "1", "c", "z"))
		return w, append(requests, w.states[2].Errands()[2].Request)
	}
	single, requests := open()
	single.relay(requests...)
	batched, requests := open()
	for _, entries := range []int{4, 2} {
		requests = Batched(requests)
		require.Len(t, requests, entries)
		var sends []Request
		for _, r := range requests {
			sends = append(sends, batched.do(r.Shard, r.Command).Sends...)
		}
		requests = sends
	}
	require.Empty(t, requests)
	batched.requireNothingLeft()
	for i := range single.states {
		require.Equal(t, image(t, single.states[i]), image(t, batched.states[i]))
	}
}

func TestBatchesAreBoundedAndHoldOnlyDeliveries(t *testing.T) {
	decision := Request{1, Deliver{Message: twopc.Decision{Outcome: twopc.Committed}}}
	joined := Batched(slices.Repeat([]Request{decision}, maxBatch+1))
	require.Equal(t, []Request{decision}, joined[1:])
	require.Equal(t, slices.Repeat(Gone(decision).Sends, maxBatch), Gone(joined[0]).Sends)

	_, err := DecodeCommand(string(joined[0].Command.AppendTo([]byte{tagBatch, 1})))
	require.ErrorContains(t, err, "a batch has a command of kind")
}

func TestTheLockIndexMissesNoConflict(t *testing.T) {
	spans := rapid.Map(rapid.SliceOfN(numberedSpan(8), 0, 2), func(s []kv.Span) Spans { return SpansOf(s...) })
	footprint := rapid.Custom(func(t *rapid.T) Footprint { return Footprint{spans.Draw(t, "reads"), spans.Draw(t, "writes")} })
	rapid.Check(t, func(t *rapid.T) {
		x, held, f := NewState().locks, rapid.SliceOfN(footprint, 1, 4).Draw(t, "held"), footprint.Draw(t, "f")
		for _, locks := range held {
			x.count(locks, 1)
		}
		for ; len(held) > 0; held = held[1:] {
			require.True(t, x.mayConflict(f) || !slices.ContainsFunc(held, f.conflicts))
			x.count(held[0], -1)
		}
		require.Equal(t, NewState().locks, x)
	})
}
