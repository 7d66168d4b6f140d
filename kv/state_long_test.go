//go:build extended

package kv_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

// A write that needs a compaction may also read the history. Without CleanRejections
// it is tried, as in the logs that earlier releases wrote.
func TestOnlyCleanRejectionsRefuseToCompactForAReadOfHistory(t *testing.T) {
	value := strings.Repeat("x", 1000)
	write := kv.Put("a", value)
	for clean, want := range map[bool]kv.Outcome{false: kv.Done, true: kv.Full} {
		s := kv.NewState()
		s.SetRules(kv.Rules{CleanRejections: clean})
		s.Apply(0, kv.Command{Do: kv.Resize{kv.Limits{Total: 10_000, History: 10_000}}}.Encode())
		for kv.Fits(s, &write) {
			require.NoError(t, put(s, "a", value))
		}
		before := s.Compacted()

		read := kv.Op{Kind: kv.KindGet, Span: kv.Span{Key: "a"}, Revision: s.Revision()}
		answer := decoded(t, s.Apply(0, kv.Command{Do: &kv.Txn{Then: []kv.Op{write, read}}}.Encode()))
		require.Equal(t, want, answer.Outcome, "clean: %v", clean)
		require.Equal(t, clean, s.Compacted() == before, "only a write that succeeds compacts")
	}
}

func TestHoldsIsWhatAStateDecides(t *testing.T) {
	s := versions()
	for _, span := range []kv.Span{{Key: "a"}, {Key: "c"}, kv.Prefix("")} {
		for _, c := range []kv.Condition{{span, kv.Value, kv.NotEqual, 0, "1"}, {span, kv.Version, kv.Equal, 0, ""}, {span, kv.ModRevision, kv.Greater, 2, ""}} {
			require.Equal(t, kv.Hold(s, []kv.Condition{c}), c.Holds(s.Get(kv.Get(span)).Results[0].Pairs), "%+v", c)
		}
	}
}
