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
// additional memory. When the tables have reached their limit, the search pauses
// and calls spill.
type seen struct {
	shards [1 << shardBits]shard
	// tables has the slots of each shard for readers without the lock. It is
	// apart from the shards, whose cache lines change with each addition.
	tables [1 << shardBits]atomic.Pointer[[]uint64]

	maxSlots int // of a shard; 0 is no limit
	full     atomic.Bool
	old      archive
	fail     func(error) // receives the errors of lookups in old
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
	// leastSlots is the least limit at which a full table has an empty slot, which
	// ends a lookup.
	leastSlots = 16
)

// limit lets the set take about this many bytes, and keep its files in dir.
func (s *seen) limit(memory int64, dir string) {
	s.old.dir, s.old.memory = dir, memory/3
	s.maxSlots = int(min(max(leastSlots, (memory-s.old.memory)/8>>shardBits), math.MaxInt32/2))
}

// add adds a fingerprint and reports whether it is new.
func (s *seen) add(fp uint64) bool {
	if fp == 0 {
		fp = 1
	}
	if s.old.runs != nil && s.has(fp) {
		return false
	}
	sh := &s.shards[fp>>(64-shardBits)]
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if sh.count*5 >= len(sh.slots)*4 {
		s.makeRoom(fp >> (64 - shardBits))
	}
	if !insert(sh.slots, fp) {
		return false
	}
	sh.count++
	return true
}

// makeRoom makes a table larger by half. If it doubled the table, half of the
// table would be empty on average. A table exceeds its limit only if it would
// overflow before the search can pause.
func (s *seen) makeRoom(shard uint64) {
	sh := &s.shards[shard]
	size := max(initialSlots, len(sh.slots)+len(sh.slots)/2)
	switch {
	case s.maxSlots == 0:
	case len(sh.slots) < s.maxSlots:
		size = min(size, s.maxSlots)
	default:
		if s.full.Store(true); sh.count*10 < len(sh.slots)*9 {
			return
		}
	}
	s.tables[shard].Store(sh.grow(size))
}

// has reports whether a fingerprint was added. It takes no lock, so it may miss
// one that another goroutine adds at the same time.
func (s *seen) has(fp uint64) bool {
	if fp == 0 {
		fp = 1
	}
	return s.inMemory(fp) || s.old.runs != nil && s.onDisk(fp)
}

func (s *seen) onDisk(fp uint64) bool {
	found, err := s.old.has(fp)
	if err != nil {
		s.fail(err)
	}
	return found
}

func (s *seen) inMemory(fp uint64) bool {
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

func (sh *shard) grow(size int) *[]uint64 {
	slots := make([]uint64, size)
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

// The methods below need exclusive access.

// spill moves the fingerprints from the tables to the archive.
func (s *seen) spill() error {
	count := int64(0)
	for i := range s.shards {
		count += int64(s.shards[i].count)
	}
	if err := s.old.add(s.sortedTables(), count); err != nil {
		return err
	}
	for i := range s.shards {
		sh := &s.shards[i]
		clear(sh.slots)
		if sh.count = 0; len(sh.slots) > s.maxSlots {
			s.tables[i].Store(sh.grow(s.maxSlots))
		}
	}
	s.full.Store(false)
	return nil
}

// restore fills an empty set with count fingerprints.
func (s *seen) restore(next cursor, count int64) error {
	if s.maxSlots > 0 && count > int64(s.maxSlots)<<shardBits*3/4 {
		return s.old.add(next, count)
	}
	for {
		fp, err := next()
		if fp == 0 || err != nil {
			return err
		}
		// Sorted fingerprints would crowd the first slots of a growing table.
		if shard := fp >> (64 - shardBits); s.shards[shard].slots == nil {
			s.tables[shard].Store(s.shards[shard].grow(initialSlots + int(count>>shardBits*4/3)))
		}
		s.add(fp)
	}
}

// sorted returns a cursor over all fingerprints.
func (s *seen) sorted() cursor {
	all := s.sortedTables()
	for _, r := range slices.Backward(s.old.runs) {
		all = merged(all, r.cursor())
	}
	return all
}

func (s *seen) sortedTables() cursor {
	var sorted []uint64
	shard := 0
	return refilled(func() ([]uint64, error) {
		for sorted = sorted[:0]; len(sorted) == 0 && shard < len(s.shards); shard++ {
			for _, fp := range s.shards[shard].slots {
				if fp != 0 {
					sorted = append(sorted, fp)
				}
			}
		}
		slices.Sort(sorted)
		return sorted, nil
	})
}

// closest returns the least distance between two fingerprints, or 0 if there
// are fewer than two.
func (s *seen) closest() (least uint64, err error) {
	next := s.sorted()
	for last := uint64(0); ; {
		fp, err := next()
		if fp == 0 || err != nil {
			return least, err
		}
		if last != 0 && (least == 0 || fp-last < least) {
			least = fp - last
		}
		last = fp
	}
}

// close frees the memory and the files.
func (s *seen) close() {
	s.old.close()
	for i := range s.shards {
		s.shards[i].slots = nil
		s.tables[i].Store(nil)
	}
}
