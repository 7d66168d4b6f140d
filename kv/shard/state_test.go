package shard

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/twopc"
)

// TestSpansAgainstTheirKeys compares sets of spans, and their parts in the shards,
// with the keys that they contain.
func TestSpansAgainstTheirKeys(t *testing.T) {
	keys := []string{"\x00", "a", "a\x00", "h", "hh", "p", "x"}
	span := rapid.Custom(func(t *rapid.T) kv.Span {
		return kv.Span{Key: rapid.SampledFrom(append(keys, "")).Draw(t, "key"), End: rapid.SampledFrom(append(keys, "", "", "")).Draw(t, "end")}
	}).Filter(func(s kv.Span) bool { return s != kv.Span{} })
	rapid.Check(t, func(t *rapid.T) {
		a, b := rapid.SliceOfN(span, 1, 3).Draw(t, "a"), rapid.SliceOfN(span, 0, 3).Draw(t, "b")
		common := slices.ContainsFunc(append(keys, ""), func(k string) bool {
			has := func(s kv.Span) bool { return s.Contains(k) }
			return slices.ContainsFunc(a, has) && slices.ContainsFunc(b, has)
		})
		require.Equal(t, common, SpansOf(a...).overlaps(SpansOf(b...)))

		for _, k := range keys {
			var got, want []int
			for shard, part := range splits.Cut(a[0]) {
				at, whole := splits.Within(part)
				require.True(t, whole && at == shard)
				if part.Contains(k) {
					got = append(got, shard)
				}
			}
			if a[0].Contains(k) {
				want = []int{splits.Of(k)}
			}
			require.Equal(t, want, got, k)
		}
	})
}

func TestABranchCommitsThoughItsShardHasFilledUp(t *testing.T) {
	w := newWorld(t)
	limits, large := kv.Limits{Total: 1000, History: 1000}, strings.Repeat("1", 600)
	w.do(2, Maintain{kv.Resize{Limits: limits}})
	d := w.commit(w.begin(false), large, "a", "x")
	require.Equal(t, Committing, w.round(d))
	require.Equal(t, Ended, w.put(large, "y"))
	require.Equal(t, Ended, w.drive(d))
	require.Equal(t, "x="+large, w.read(w.begin(true), key("x")))
	require.Equal(t, limits, w.states[2].Keys().Limits())
}

func TestAHomeRemembersACommitUntilAllBranchesKnowIt(t *testing.T) {
	w := newWorld(t)
	d := w.commit(w.begin(false), "1", "a", "i", "x")
	w.round(d)
	require.Equal(t, Tidying, w.round(d))
	w.relay(d.Requests[0])
	require.Equal(t, Committing, w.round(w.commit(w.begin(false), "2", "b", "j"))) // whose abort ends the epoch
	w.relay(w.states[1].Errands()[0].Request)
	w.restart()
	require.Equal(t, []Decided{{Txn: twopc.Txn{Epoch: 1, Number: 1}, Shards: []int{2}}}, w.states[0].Decisions())
	w.relay(w.states[2].Errands()[0].Request)
	require.Equal(t, "x=1", w.read(w.begin(true), key("x")))
	w.requireNothingLeft()
}

// TestAbandon gives a second attempt up before and after each of its rounds is
// carried out.
func TestAbandon(t *testing.T) {
	for half := range 10 {
		w := newWorld(t)
		w.do(0, Advance{1})
		d := w.begin(false)
		w.read(d, key("i"))
		w.retry(d)
		w.do(2, Advance{2})
		w.commit(d, "1", "a", "x")
		for range half / 2 {
			w.round(d)
		}
		for _, r := range d.Requests[:half%2*len(d.Requests)] {
			w.do(r.Shard, r.Command)
		}
		w.relay(d.Abandon()...)
		if d.Stage == Tidying {
			w.relay(d.Requests...)
		}
		w.requireNothingLeft()
		require.Equal(t, half == 4, w.states[0].Epoch() > 1, "only a Commit that may yet come ends the epoch: %d", half)
		want := map[bool][2]string{true: {"a=1", "x=1"}}[half >= 5]
		require.Equal(t, want, [2]string{w.read(w.begin(true), key("a")), w.read(w.begin(true), key("x"))}, half)
	}
}

func TestAShardThatIsNotOpenRejectsCommandsAsForeign(t *testing.T) {
	w := &world{T: t, states: []*State{NewState()}}
	require.Equal(t, Answer{Outcome: Foreign}, w.do(0, Advance{1}))
}

func TestWaitReturnsTheBlockingTransaction(t *testing.T) {
	w := newWorld(t)
	older, younger := ID{1, 1}, ID{2, 2}
	for _, id := range []ID{older, younger} {
		w.do(0, Claim{ID: id, Footprint: Footprint{Writes: SpansOf(key("a"))}})
	}
	a, by := w.states[0].Ask(Wait{younger})
	require.Equal(t, Blocked, a.Outcome)
	require.Equal(t, older, by)
}

func TestMalformedCommandsChangeNothing(t *testing.T) {
	w := newWorld(t)
	w.round(w.commit(w.begin(false), "1", "a", "i"))
	before := image(t, w.states[1])
	conditional := Part{Txn: kv.Txn{If: []kv.Condition{kv.Missing("j")}}}
	for name, c := range map[string]Command{
		"a branch twice":           Prepare{Txn: twopc.Txn{Epoch: 1, Number: 1}},
		"a branch of its own home": Prepare{Txn: twopc.Txn{Coordinator: Coordinator(1)}},
		"a branch without a home":  Prepare{Txn: twopc.Txn{Coordinator: Coordinator(3)}},
		"a conditional branch":     Prepare{Part: conditional},
		"a conditional home":       Commit{Part: conditional, Epoch: 1, Votes: []Vote{{0, true}}},
		"a vote of the home":       Commit{Epoch: 1, Votes: []Vote{{1, true}}},
		"votes out of order":       Commit{Epoch: 1, Votes: []Vote{{2, true}, {0, true}}},
		"a decision of another":    Deliver{From: 2, Message: twopc.Decision{Txn: twopc.Txn{Epoch: 1, Number: 1}}},
		"an inquiry at a branch":   Deliver{From: 2, Message: twopc.Inquiry{Txn: twopc.Txn{Epoch: 1, Number: 1}}},
		"a vote as a message":      Deliver{Message: twopc.Vote{}},
		"a write without locks":    Maintain{&kv.Txn{Then: []kv.Op{kv.Put("i", "2")}}},
		"a look that writes":       Look{Get: kv.Put("i", "2")},
		"the last era":             Advance{1<<64 - 1},
	} {
		require.Equal(t, Malformed, w.do(1, c).Outcome, name)
		require.Equal(t, before, image(t, w.states[1]), name)
	}
	_, err := DecodeCommand("\x63")
	require.ErrorContains(t, err, "the command is of kind 99, expected 1 to ")
}

func TestASnapshotThatIsCutOffIsRefused(t *testing.T) {
	w := newWorld(t)
	w.round(w.commit(w.begin(false), "1", "a", "i"))
	whole := image(t, w.states[1])
	for n := range whole {
		require.ErrorContains(t, NewState().Restore(bytes.NewReader(whole[:n])), "unexpected end of data", n)
	}
	require.ErrorContains(t, NewState().Restore(strings.NewReader("tenet kv, format 1\n, and more than that")), "expected \"tenet shard")
}

func TestASnapshotWithATooHighFirstRevisionIsRefused(t *testing.T) {
	s := newWorld(t).states[1]
	s.born = 2 * maxCounter
	require.NoError(t, NewState().Restore(bytes.NewReader(image(t, s))))
	s.born++
	require.ErrorContains(t, NewState().Restore(bytes.NewReader(image(t, s))), "the first revision")
}

// stepEvents is a tap.Listener that keeps the events of steps.
type stepEvents []any

func (all *stepEvents) Note(event any) {
	switch event.(type) {
	case tap.Stepping, tap.Stepped:
		*all = append(*all, event)
	}
}

// The simulator checks the proofs' assumptions about each machine from these events.
func TestEachStepOfAMachineIsReportedBeforeAndAfter(t *testing.T) {
	w := newWorld(t)
	var events stepEvents
	w.states[0].ReportTo(private.Key{}, &events)
	require.Equal(t, Ended, w.put("1", "a", "i"))

	require.NotEmpty(t, events)
	for pair := range slices.Chunk(events, 2) {
		before, after := pair[0].(tap.Stepping), pair[1].(tap.Stepped)
		require.NotNil(t, before.Machine)
		require.NotNil(t, before.Input)
		require.NotNil(t, before.Output)
		require.Same(t, before.Machine, after.Machine)
		require.Equal(t, before.Input, after.Input)
		require.Same(t, before.Output, after.Output)
	}
}
