package check

import (
	"math"
	"math/bits"
	"slices"
	"sync"
	"sync/atomic"
)

// seen is a set of fingerprints to which many goroutines may add. The leading
// bits of a fingerprint choose its shard. Each shard is an open-addressed table
// with its own lock. Greater fingerprints have later slots, except after
// collisions. Shards grow one at a time, so that growing needs little
// additional memory.
type seen struct {
	shards [1 << shardBits]shard
	// tables has the slots of each shard for readers without the lock. It is
	// apart from the shards, whose cache lines change with each addition.
	tables [1 << shardBits]atomic.Pointer[[]uint64]
}

type shard struct {
	mu    sync.Mutex
	count int
	slots []uint64 // 0 is empty; written atomically
	_     [24]byte // keeps the locks of two shards in different cache lines
}

const (
	shardBits    = 6
	initialSlots = 64
)

// add adds a fingerprint and reports whether it is new.
func (s *seen) add(fp uint64) bool {
	if fp == 0 {
		fp = 1
	}
	sh := &s.shards[fp>>(64-shardBits)]
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if sh.count*5 >= len(sh.slots)*4 {
		s.tables[fp>>(64-shardBits)].Store(sh.grow())
	}
	if !insert(sh.slots, fp) {
		return false
	}
	sh.count++
	return true
}

// has reports whether a fingerprint was added. It takes no lock, so it may miss
// one that another goroutine adds at the same time.
func (s *seen) has(fp uint64) bool {
	if fp == 0 {
		fp = 1
	}
	table := s.tables[fp>>(64-shardBits)].Load()
	if table == nil {
		return false
	}
	slots := *table
	for at := home(slots, fp); ; {
		switch atomic.LoadUint64(&slots[at]) {
		case 0:
			return false
		case fp:
			return true
		}
		if at++; at == len(slots) {
			at = 0
		}
	}
}

// load returns the first slot in which a fingerprint may be. It has no branch on
// the slot, so the processor can wait for several loads at once.
func (s *seen) load(fp uint64) uint64 {
	table := s.tables[fp>>(64-shardBits)].Load()
	if table == nil {
		return 0
	}
	return atomic.LoadUint64(&(*table)[home(*table, fp)])
}

// grow makes the table larger by half. If it doubled the table, half of the
// table would be empty on average.
func (sh *shard) grow() *[]uint64 {
	slots := make([]uint64, max(initialSlots, len(sh.slots)+len(sh.slots)/2))
	for _, fp := range sh.slots {
		if fp != 0 {
			insert(slots, fp)
		}
	}
	sh.slots = slots
	return &slots
}

// home returns the first slot in which a fingerprint may be.
func home(slots []uint64, fp uint64) int {
	at, _ := bits.Mul64(fp<<shardBits, uint64(len(slots)))
	return int(at)
}

func insert(slots []uint64, fp uint64) bool {
	for at := home(slots, fp); ; {
		switch slots[at] {
		case 0:
			atomic.StoreUint64(&slots[at], fp)
			return true
		case fp:
			return false
		}
		if at++; at == len(slots) {
			at = 0
		}
	}
}

// bytes returns the size of the tables in bytes.
func (s *seen) bytes() int64 {
	size := int64(0)
	for i := range s.tables {
		if table := s.tables[i].Load(); table != nil {
			size += int64(len(*table)) * 8
		}
	}
	return size
}

// closest returns the least distance between two fingerprints, or 0 if there
// are fewer than two. No fingerprints may be added during the call.
func (s *seen) closest() uint64 {
	least, last, any := uint64(math.MaxUint64), uint64(0), false
	var sorted []uint64
	for i := range s.shards {
		sorted = sorted[:0]
		for _, fp := range s.shards[i].slots {
			if fp != 0 {
				sorted = append(sorted, fp)
			}
		}
		slices.Sort(sorted)
		for _, fp := range sorted {
			if any {
				least = min(least, fp-last)
			}
			last, any = fp, true
		}
	}
	if least == math.MaxUint64 {
		return 0
	}
	return least
}
