package kv_test

import (
	"bytes"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

func TestRenumber(t *testing.T) {
	s := kv.NewState()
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
	apply := func(o kv.Op) { s.Apply(0, kv.Command{Do: &kv.Txn{Then: []kv.Op{o}}}.Encode()); reopen() }
	apply(kv.Put("kept", "1"))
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
		apply(kv.Put("gone", "1"))
		apply(kv.Delete(kv.Span{Key: "gone"}))
		before := s.Revision()
		s.Renumber(c.origin, c.now)
		reopen()
		old := s.Changes(kv.Changes{Span: kv.Span{End: kv.Last}, From: before + 1})
		if c.skips {
			require.Greater(t, s.Revision(), before+100_000, c.origin)
			require.Equal(t, kv.Compacted, old.Outcome)
		} else {
			require.Equal(t, before, s.Revision())
			require.Equal(t, kv.Done, old.Outcome)
		}
		require.Equal(t, []kv.Pair{{Key: "kept", Value: "1", CreateRevision: 2, ModRevision: 2, Version: 1}}, s.Get(kv.Get(kv.Span{End: kv.Last})).Results[0].Pairs)
	}
}
