package kv

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func put(s *State, key, value string) error {
	a, err := DecodeAnswer(s.Apply(0, Command{Do: &Txn{Then: []Op{Put(key, value)}}}.Encode()))
	if err != nil {
		return err
	}
	return a.Err()
}

// TestAFullStateRefuses: what is new is refused, and nothing is changed. Deletions
// make room, also if the history has taken all of it.
func TestAFullStateRefuses(t *testing.T) {
	s := NewState()
	s.Apply(0, Command{Do: Resize{Limits{Total: 100_000, History: 100_000}}}.Encode())
	value := strings.Repeat("x", 1000)
	n := 0
	for ; put(s, fmt.Sprint(n), value) == nil; n++ {
		require.LessOrEqual(t, s.Usage().Total, s.Limits().Total)
	}
	require.Greater(t, n, 80)
	before := image(t, s.Snapshot())
	require.ErrorIs(t, put(s, "one more", value), ErrFull)
	require.Equal(t, before, image(t, s.Snapshot()))
	for range 100 {
		require.NoError(t, put(s, "0", "short"), "the room of old versions is used")
	}
	require.Equal(t, uint64(n), decoded(t, s.Apply(0, Command{Do: &Txn{Then: []Op{Delete(Prefix(""))}}}.Encode())).Results[0].Count)
	for i := range n {
		require.NoError(t, put(s, fmt.Sprint(i), value))
	}
	audit(t, s)
}

// A write that needs a compaction may also read the history. Without CleanRejections
// it is tried, as in the logs that earlier releases wrote.
func TestOnlyCleanRejectionsRefuseToCompactForAReadOfHistory(t *testing.T) {
	value := strings.Repeat("x", 1000)
	write := Put("a", value)
	for clean, want := range map[bool]Outcome{false: Done, true: Full} {
		s := NewState()
		s.SetRules(Rules{CleanRejections: clean})
		s.Apply(0, Command{Do: Resize{Limits{Total: 10_000, History: 10_000}}}.Encode())
		for s.fits(s.roomFor(&write)) {
			require.NoError(t, put(s, "a", value))
		}
		before := s.Compacted()

		read := Op{Kind: KindGet, Span: Span{Key: "a"}, Revision: s.Revision()}
		answer := decoded(t, s.Apply(0, Command{Do: &Txn{Then: []Op{write, read}}}.Encode()))
		require.Equal(t, want, answer.Outcome, "clean: %v", clean)
		require.Equal(t, clean, s.Compacted() == before, "only a write that succeeds compacts")
	}
}

// TestHistoryIsBounded: with many changes of few keys, the state stays small, and
// the latest changes can be read.
func TestHistoryIsBounded(t *testing.T) {
	s := NewState()
	s.Apply(0, Command{Do: Resize{Limits{Total: 1 << 20, History: 50_000}}}.Encode())
	for i := range 2000 {
		require.NoError(t, put(s, fmt.Sprint(i%10), "value"))
		require.LessOrEqual(t, s.Usage().History, uint64(50_000))
		require.Less(t, s.Usage().Total, uint64(60_000))
	}
	audit(t, s)
	a := s.Changes(Changes{Span: Prefix(""), From: s.Revision() - 100})
	require.Len(t, a.Results[0].Pairs, 101)
	a = s.Changes(Changes{Span: Prefix(""), From: 2})
	require.ErrorIs(t, a.Err(), ErrCompacted)
	require.Equal(t, Done, s.Get(Op{Kind: KindGet, Span: Prefix(""), Revision: a.Compacted}).Outcome)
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
			s := NewState()
			s.Apply(0, Command{Do: Grant{1, 1}}.Encode())
			for i := range c.keys * c.puts {
				put := Put(fmt.Sprintf("key/%09d", i%c.keys), strings.Repeat("x", c.size))
				put.Lease = c.lease
				ops := []Op{put}
				if c.beside > 0 {
					ops = append(ops, Put("beside", strings.Repeat("x", c.beside)))
				}
				require.Equal(t, Done, decoded(t, s.Apply(0, Command{Do: &Txn{Then: ops}}.Encode())).Outcome)
			}
			if c.beside > 0 {
				s.Apply(0, Command{Do: Compact{s.Revision()}}.Encode())
			}
			took := float64(heap() - before)
			t.Logf("%d bytes counted, %.2f times as many taken", s.Usage().Total, took/float64(s.Usage().Total))
			require.Less(t, took, 1.125*float64(s.Usage().Total)+1<<16)
			runtime.KeepAlive(s)
		})
	}
}
