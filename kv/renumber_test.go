package kv

import (
	"bytes"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestRenumber(t *testing.T) {
	s := NewState()
	// reopen passes the state through a snapshot.
	reopen := func() {
		t.Helper()
		var b bytes.Buffer
		_, err := s.Snapshot().WriteTo(&b)
		require.NoError(t, err)
		usage := s.Usage()
		require.NoError(t, s.Restore(&b))
		require.Equal(t, usage, s.Usage())
	}
	apply := func(o Op) { s.Apply(0, Command{Do: &Txn{Then: []Op{o}}}.Encode()); reopen() }
	apply(Put("kept", "1"))
	now := time.Unix(1e9, 0)
	for _, c := range []struct {
		origin string
		now    time.Time
		skips  bool
	}{
		{"a", now, true},
		{"a", now.Add(time.Hour), false},
		{"b", now.Add(time.Second), true},
		{"c", time.Time{}, true}, // a wrong clock
		{"", now, false},
	} {
		apply(Put("gone", "1"))
		apply(Delete(Span{Key: "gone"}))
		before := s.Revision()
		s.Renumber(c.origin, c.now)
		reopen()
		old := s.Changes(Changes{Span: Span{End: Last}, From: before + 1})
		if c.skips {
			require.Greater(t, s.Revision(), before+100_000, c.origin)
			require.Equal(t, Compacted, old.Outcome)
		} else {
			require.Equal(t, before, s.Revision())
			require.Equal(t, Done, old.Outcome)
		}
		require.Equal(t, []Pair{{Key: "kept", Value: "1", CreateRevision: 2, ModRevision: 2, Version: 1}}, s.Get(Get(Span{End: Last})).Results[0].Pairs)
	}
}
