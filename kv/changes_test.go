package kv_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

// TestAnAnswerEndsWithARevision asks for more changes than one answer has: by their
// number and by their size. Together the answers have each change once.
func TestAnAnswerEndsWithARevision(t *testing.T) {
	for _, c := range []struct{ revisions, puts, size int }{{3, kv.MaxLooked * 2 / 3, 0}, {30, 10, kv.MaxTold / 100}} {
		s := kv.NewState()
		for i := range c.revisions {
			var txn kv.Txn
			for j := range c.puts {
				txn.Then = append(txn.Then, kv.Put(fmt.Sprintf("%d/%05d", i%2, j), strings.Repeat("x", c.size)))
			}
			require.Equal(t, kv.Done, decoded(t, s.Apply(0, kv.Command{Do: &txn}.Encode())).Outcome)
		}
		for _, span := range []kv.Span{kv.Prefix(""), kv.Prefix("1"), {Key: "0/00001"}, {Key: "none"}} {
			answers, told := 0, map[uint64]int{}
			for from := uint64(2); from <= s.Revision(); answers++ {
				a := s.Changes(kv.Changes{Span: span, From: from})
				require.GreaterOrEqual(t, a.Revision, from)
				for _, p := range a.Results[0].Pairs {
					require.True(t, p.ModRevision >= from && p.ModRevision <= a.Revision)
					told[p.ModRevision]++
				}
				from = a.Revision + 1
			}
			if span == kv.Prefix("") {
				require.Greater(t, answers, 1)
			}
			for revision := uint64(2); revision <= s.Revision(); revision++ {
				want := 0
				for _, p := range kv.RecentChanges(s) {
					if p.ModRevision == revision && span.Contains(p.Key) {
						want++
					}
				}
				require.Equal(t, want, told[revision])
			}
		}
	}
}
