package causal_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
)

// TestNodesConvergeAndSummariesAreTheSame lets nodes write, delete, crash and get
// any messages. Storage is replaced by its summary at any moment.
func TestNodesConvergeAndSummariesAreTheSame(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s, one, two, three := newStage(t, causal.Config{MessageBytes: small * rapid.IntRange(1, 3).Draw(t, "message"), LogBytes: 1 + small*rapid.IntRange(0, 5).Draw(t, "log")})
		for i := range rapid.IntRange(20, 80).Draw(t, "steps") {
			n, key := s.nodes[machine.NodeID(rapid.IntRange(1, 3).Draw(t, "node"))], rapid.SampledFrom([]string{"", "a", "b", "c"}).Draw(t, "key")
			switch what := rapid.IntRange(0, 9).Draw(t, "what"); {
			case what < 3:
				n.write(causal.Write{Key: key, Value: fmt.Sprint(i), Delete: what == 1, Blind: what == 2, Context: causal.ContextOf(n.Shown().Get(key))})
			case what < 5:
				n.fire(causal.ActionGossip, n.id%3+1)
			case what == 5:
				n.restart()
			case len(s.mail) > 0:
				s.deliver(s.mail[len(s.mail)-1-rapid.IntRange(0, len(s.mail)-1).Draw(t, "letter")])
			}
			summary := s.protocol.Empty(n.id)
			for _, r := range n.disk.(machine.Summarized).Records() {
				decoded, err := causal.Codec{}.DecodeRecord(r.AppendTo(nil))
				require.NoError(t, err)
				require.NoError(t, summary.Add(decoded))
			}
			require.Equal(t, n.disk.AppendTo(nil), summary.AppendTo(nil))
			n.disk = summary
		}
		s.mail = nil
		pulls := 0
		for _, pair := range [][2]*node{{one, two}, {one, three}, {two, one}, {three, one}} {
			pair[0].fire(causal.ActionGiveUp, 0)
			for s.pull(pair[0], pair[1]) > 0 { // an answer without news ends a pull early
				require.Less(t, pulls, 1000)
				pulls++
			}
		}
		require.Equal(t, one.Shown().String(), two.Shown().String())
		require.Equal(t, one.Shown().String(), three.Shown().String())
	})
}

// TestKeysAreInOrder has so many keys that pages are split and emptied.
func TestKeysAreInOrder(t *testing.T) {
	s, _, _, _ := newStage(t, causal.Config{})
	r, has := s.protocol.Empty(1).(*causal.Replica), map[string]bool{}
	var seen clock.Vector
	change := func(key string, deletes bool) {
		u := &causal.Update{Replaces: seen.Clone(), Key: key, Delete: deletes}
		u.Dot = seen.Next(1)
		require.NoError(t, r.Add(causal.Batch{u}))
		if has[key] = true; deletes {
			delete(has, key)
		}
	}
	compare := func() {
		keys := slices.Sorted(maps.Keys(has))
		for _, prefix := range []string{"", "1", "25", "4999", "7", "a", "!"} {
			want := slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return !strings.HasPrefix(key, prefix) })
			require.True(t, slices.Equal(want, r.Keys(prefix)), "prefix %q", prefix)
			require.True(t, slices.Equal(want, r.Clone().(*causal.Replica).Keys(prefix)), "prefix %q", prefix)
		}
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range 8000 {
		change(fmt.Sprint(random.IntN(5000)), random.IntN(4) == 0)
	}
	compare()
	for i := range 5000 {
		if change(fmt.Sprint(i), true); i%1000 == 999 {
			compare()
		}
	}
}

func TestRecordsThatCannotFollowAreErrors(t *testing.T) {
	update := func(node, count uint64) *causal.Update {
		return &causal.Update{Dot: clock.Dot{Node: node, Count: count}}
	}
	image := causal.Part{Of: vector(3, 1), Last: true}
	first := causal.Part{Of: vector(3), Values: []*causal.Update{update(1, 2)}}
	for _, c := range []struct {
		want    string
		records []machine.Record
	}{
		{"the update 1:3, expected 1:2", []machine.Record{causal.Batch{update(1, 1), update(1, 3)}}},
		{"expected a first part", []machine.Record{causal.Part{Of: vector(3), Offset: 1, Last: true}}},
		{"expected a first part", []machine.Record{first, causal.Part{Of: vector(3), Offset: 2, Last: true}}},
		{"expected a first part", []machine.Record{first, causal.Part{Of: vector(4), Offset: 1, Last: true}}},
		{"to ascend", []machine.Record{first, causal.Part{Of: vector(3), Offset: 1, Values: first.Values}}},
		{"a gap after 1:2", []machine.Record{image, causal.Recent{update(1, 2), update(2, 1)}}},
		{"a gap after 1:1", []machine.Record{image, causal.Recent{update(1, 1), update(1, 3)}}},
		{"a gap after 2:1", []machine.Record{image, causal.Recent{update(2, 1), update(1, 3)}}},
		{"a gap after 2:2", []machine.Record{image, causal.Recent{update(1, 3), update(2, 2)}}},
		{"a second log", []machine.Record{causal.Batch{update(1, 1)}, causal.Recent{update(1, 1)}}},
		{"a record of type causal.Digest", []machine.Record{causal.Digest{}}},
	} {
		s, _, _, _ := newStage(t, causal.Config{})
		r, last := s.protocol.Empty(1), len(c.records)-1
		for _, record := range c.records[:last] {
			require.NoError(t, r.Add(record))
		}
		before := r.AppendTo(nil)
		require.ErrorContains(t, r.Add(c.records[last]), c.want)
		require.Equal(t, before, r.AppendTo(nil))
	}
}

// BenchmarkWrite shows that a write costs about the same however many keys there
// are. It includes both folds of the record, in bursts of 64, and no disk.
func BenchmarkWrite(b *testing.B) {
	for _, count := range []int{1000, 1_000_000} {
		b.Run(fmt.Sprint(count, " keys"), func(b *testing.B) {
			s, one, _, _ := newStage(b, causal.Config{})
			one.ask(causal.SetPeers{})
			keys := make([]string, count)
			write := func(i int) {
				if one.ask(causal.Write{Key: keys[i%count], Value: "v", Blind: true}); i%64 == 0 {
					one.sync()
					one.answers, s.mail = nil, nil
				}
			}
			for i := range keys {
				keys[i] = fmt.Sprint(i)
				write(i)
			}
			for i := 0; b.Loop(); i++ {
				write(i)
			}
		})
	}
}
