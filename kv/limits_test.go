package kv_test

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

func put(s *kv.State, key, value string) error {
	a, err := kv.DecodeAnswer(s.Apply(0, kv.Command{Do: &kv.Txn{Then: []kv.Op{kv.Put(key, value)}}}.Encode()))
	if err != nil {
		return err
	}
	return a.Err()
}

// TestAFullStateRefuses: what is new is refused, and nothing is changed. Deletions
// make room, also if the history has taken all of it.
func TestAFullStateRefuses(t *testing.T) {
	s := kv.NewState()
	s.Apply(0, kv.Command{Do: kv.Resize{kv.Limits{Total: 100_000, History: 100_000}}}.Encode())
	value := strings.Repeat("x", 1000)
	n := 0
	for ; put(s, fmt.Sprint(n), value) == nil; n++ {
		require.LessOrEqual(t, s.Usage().Total, s.Limits().Total)
	}
	require.Greater(t, n, 80)
	before := image(t, s.Snapshot())
	require.ErrorIs(t, put(s, "one more", value), kv.ErrFull)
	require.Equal(t, before, image(t, s.Snapshot()))
	for range 100 {
		require.NoError(t, put(s, "0", "short"), "the room of old versions is used")
	}
	require.Equal(t, uint64(n), decoded(t, s.Apply(0, kv.Command{Do: &kv.Txn{Then: []kv.Op{kv.Delete(kv.Prefix(""))}}}.Encode())).Results[0].Count)
	for i := range n {
		require.NoError(t, put(s, fmt.Sprint(i), value))
	}
	kv.Audit(t, s)
}

// TestHistoryIsBounded: with many changes of few keys, the state stays small, and
// the latest changes can be read.
func TestHistoryIsBounded(t *testing.T) {
	s := kv.NewState()
	s.Apply(0, kv.Command{Do: kv.Resize{kv.Limits{Total: 1 << 20, History: 50_000}}}.Encode())
	for i := range 2000 {
		require.NoError(t, put(s, fmt.Sprint(i%10), "value"))
		require.LessOrEqual(t, s.Usage().History, uint64(50_000))
		require.Less(t, s.Usage().Total, uint64(60_000))
	}
	kv.Audit(t, s)
	a := s.Changes(kv.Changes{Span: kv.Prefix(""), From: s.Revision() - 100})
	require.Len(t, a.Results[0].Pairs, 101)
	a = s.Changes(kv.Changes{Span: kv.Prefix(""), From: 2})
	require.ErrorIs(t, a.Err(), kv.ErrCompacted)
	require.Equal(t, kv.Done, s.Get(kv.Op{Kind: kv.KindGet, Span: kv.Prefix(""), Revision: a.Compacted}).Outcome)
}

// TestMemoryIsCounted compares what the state counts with what the runtime says
// that it takes, for small and large values, with and without history, leases and
// transactions of which one small value is left.
func TestMemoryIsCounted(t *testing.T) {
	heap := func() uint64 {
		runtime.GC()
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return m.HeapAlloc
	}
	for _, c := range []struct {
		name             string
		keys, puts, size int
		lease            uint64
		beside           int // size of another value in the same command, which is replaced
	}{
		{"small values", 10_000, 1, 8, 0, 0},
		{"large values", 500, 1, 8000, 0, 0},
		{"history", 500, 20, 8, 0, 0},
		{"leases", 10_000, 1, 8, 1, 0},
		{"transactions", 500, 1, 8, 0, 8000},
	} {
		t.Run(c.name, func(t *testing.T) {
			before := heap()
			s := kv.NewState()
			s.Apply(0, kv.Command{Do: kv.Grant{1, 1}}.Encode())
			for i := range c.keys * c.puts {
				put := kv.Put(fmt.Sprintf("key/%09d", i%c.keys), strings.Repeat("x", c.size))
				put.Lease = c.lease
				ops := []kv.Op{put}
				if c.beside > 0 {
					ops = append(ops, kv.Put("beside", strings.Repeat("x", c.beside)))
				}
				require.Equal(t, kv.Done, decoded(t, s.Apply(0, kv.Command{Do: &kv.Txn{Then: ops}}.Encode())).Outcome)
			}
			if c.beside > 0 {
				s.Apply(0, kv.Command{Do: kv.Compact{s.Revision()}}.Encode())
			}
			took := float64(heap() - before)
			t.Logf("%d bytes counted, %.2f times as many taken", s.Usage().Total, took/float64(s.Usage().Total))
			require.Less(t, took, 1.125*float64(s.Usage().Total)+1<<16)
			runtime.KeepAlive(s)
		})
	}
}
