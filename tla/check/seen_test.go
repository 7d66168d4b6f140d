//go:build extended

package check

import (
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/tla/internal/paged"
)

func closest(t *testing.T, s *seen) uint64 {
	least, err := s.closest()
	require.NoError(t, err)
	return least
}

func TestSeenOnDiskIsASet(t *testing.T) {
	const memory = 48 << 10
	s := &seen{fail: func(err error) { t.Error(err) }}
	s.limit(memory, t.TempDir())
	defer s.close()
	dice := rand.New(rand.NewPCG(5, 6))
	known := map[uint64]bool{}
	var all []uint64
	mostRuns := 0
	for range 60_000 {
		fp := dice.Uint64() | 2
		switch dice.IntN(4) {
		case 0:
			fp = append(all, fp)[dice.IntN(len(all)+1)]
		case 1:
			fp = append(all, fp)[dice.IntN(len(all)+1)] ^ 1<<20 // a neighbor, which passes the filter
		}
		if s.has(fp) != known[fp] || s.add(fp) == known[fp] {
			require.Failf(t, "wrong answer", "%x was added before: %v", fp, known[fp])
		}
		if !known[fp] {
			known[fp], all = true, append(all, fp)
		}
		if s.full.Load() {
			require.NoError(t, s.spill())
			mostRuns = max(mostRuns, len(s.old.runs))
			require.LessOrEqual(t, s.bytes()+int64(8*len(s.old.filter)), int64(memory))
		}
	}
	require.Contains(t, []int{2, 3, 4}, mostRuns, "there are several runs, but few")
	slices.Sort(all)
	var listed []uint64
	for next := s.sorted(); len(listed) <= len(all); {
		fp, err := next()
		require.NoError(t, err)
		listed = append(listed, fp)
	}
	require.True(t, slices.Equal(append(all, 0), listed))
	require.Equal(t, uint64(1<<20), closest(t, s))
}

func TestSeenIsASet(t *testing.T) {
	var s seen
	dice := rand.New(rand.NewPCG(1, 2))
	known := map[uint64]bool{}
	for range sample.Of(20_000) {
		fp := dice.Uint64() >> dice.IntN(64) // many small fingerprints, which are all in the first shard
		if fresh := !known[fp] && (fp > 1 || !known[1-fp]); s.add(fp) != fresh {
			require.Failf(t, "wrong answer", "%x is new: %v", fp, fresh)
		}
		known[fp] = true
	}
	for fp := range known {
		if s.add(fp) || !s.has(fp) {
			require.Failf(t, "wrong answer", "%x is not new", fp)
		}
	}
	for range 20_000 {
		if fp := dice.Uint64(); s.has(fp) != known[fp] {
			require.Failf(t, "wrong answer", "%x was never added", fp)
		}
	}
	require.Equal(t, uint64(1), closest(t, &s))
	require.Positive(t, s.bytes())
}

func TestOneOfManyAdders(t *testing.T) {
	var s seen
	var wg sync.WaitGroup
	added := make([]int, 4)
	for i := range added {
		wg.Go(func() {
			dice := rand.New(rand.NewPCG(3, 4))
			for range 20_000 {
				fp := dice.Uint64()
				if !s.has(fp) && s.add(fp) {
					added[i]++
				}
			}
		})
	}
	wg.Wait()
	require.Equal(t, 20_000, added[0]+added[1]+added[2]+added[3])
	require.Less(t, s.bytes(), int64(20_000*8*2))
}

func TestClosest(t *testing.T) {
	var s seen
	require.Zero(t, closest(t, &s))
	s.add(1 << 63)
	require.Zero(t, closest(t, &s))
	s.add(1<<63 - 70) // in another shard
	s.add(1<<63 + 90)
	require.Equal(t, uint64(70), closest(t, &s))
}

func TestHistoryOnDisk(t *testing.T) {
	disk := &paged.File{Dir: t.TempDir()}
	defer disk.Close()
	var h history
	of := func(i int) origin {
		if i%3 == 0 {
			return fromInitial(uint64(i) << 30)
		}
		return fromParent(newNumber(i%MaxWorkers, uint64(i)<<12), uint64(i))
	}
	const n = 3*partSize + 5
	for i := range n {
		var to *paged.File
		if i > partSize+7 {
			to = disk
		}
		local, err := h.add(of(i), to)
		require.NoError(t, err)
		require.Equal(t, uint64(i), local)
	}
	for i := 0; i < n; i += 17 {
		o, err := h.at(uint64(i), disk)
		require.NoError(t, err)
		require.Equal(t, of(i), o)
		if i%3 == 0 {
			require.True(t, o.initial())
			require.Equal(t, uint64(i)<<30, o.ordinal())
			continue
		}
		require.False(t, o.initial())
		require.Equal(t, uint64(i), o.ordinal())
		require.Equal(t, i%MaxWorkers, o.parent().worker())
		require.Equal(t, uint64(i)<<12, o.parent().local())
	}
	require.Equal(t, uint64(lastOrdinal), fromParent(1, 1<<40).ordinal())
	require.Equal(t, number(1), fromParent(1, 1<<40).parent())
}
