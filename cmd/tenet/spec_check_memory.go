package main

import (
	"cmp"
	"math"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"

	"github.com/tenet-go/tenet/cmd/tenet/internal/sysmem"
	"github.com/tenet-go/tenet/tla/datum"
)

const (
	// leastValueMemory keeps a small --memory, which only makes the search spill
	// early, from refusing ordinary values.
	leastValueMemory = 64 << 20
	workerCaches     = 8 << 20
)

// availableMemory returns how much memory the process may use.
func availableMemory() int64 {
	fromEnvironment := debug.SetMemoryLimit(-1)              // GOMEMLIMIT
	return min(sysmem.Limit(), fromEnvironment, math.MaxInt) // a 32-bit process cannot address more
}

// valueLimit returns the limit for values, given --memory, which may be 0.
func valueLimit(memory, available int64, workers int) datum.MemoryLimit {
	// Building a set takes over twice its size, while its array is copied.
	l := datum.MemoryLimit{Value: available / 4, Growth: available / 4 * 3}
	if memory > 0 {
		l.Value = min(memory, math.MaxInt64/8)
		l.Growth = max(l.Growth, l.Value+l.Value/4) // the user knows better, as with swap space
	}
	l.Value = max(l.Value, leastValueMemory)
	// The states of the search may grow during an evaluation too, and so may the
	// values of other workers.
	generous := 3*l.Value + int64(workers)*workerCaches
	l.Growth = min(generous, max(l.Growth, 3*leastValueMemory))
	return l
}

// limitValues limits the memory of TLA+ values, until restore is called. A check
// needs that before it loads its model, which evaluates constants.
func (f *specCheckFlags) limitValues() (restore func()) {
	l := valueLimit(f.bytes, availableMemory(), cmp.Or(f.workers, runtime.GOMAXPROCS(0)))
	l.Remedy = "make it smaller, or raise --memory"
	before := datum.SetMemoryLimit(l)
	return func() { datum.SetMemoryLimit(before) }
}

// limitValuesByDefault is limitValues for a command without --memory.
func limitValuesByDefault() (restore func()) {
	l := valueLimit(0, availableMemory(), 1)
	l.Remedy = "make it smaller"
	before := datum.SetMemoryLimit(l)
	return func() { datum.SetMemoryLimit(before) }
}

// limitMemory configures the garbage collector for a search, until restore is
// called. It returns the memory for states.
func (f *storageFlags) limitMemory(liveness bool) (states int64, restore func()) {
	before := debug.SetMemoryLimit(-1) // from GOMEMLIMIT
	available := availableMemory()
	p := &pacer{liveness: liveness, wanted: before, most: before}
	switch states = f.bytes; {
	case states == 0:
		states, p.wanted, p.most = available/2, available/4*3, available/8*7
	case states < math.MaxInt64/2:
		p.wanted = states + states/4 // the additional memory is for evaluation
		p.most = max(p.wanted, available/8*7)
	}
	debug.SetGCPercent(gcPercent)
	p.adjust()
	return states, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.stopped = true
		debug.SetGCPercent(gcPercent)
		debug.SetMemoryLimit(before)
	}
}

// pacer adjusts the garbage collector after each collection. A collection costs
// time in proportion to the part of the heap that has pointers, which
// fingerprints and the graph for liveness do not. So that part decides how much
// garbage may accumulate.
type pacer struct {
	liveness bool
	// The limit of the heap is wanted, unless evaluation needs so much of it that
	// the collector would run all the time. It never exceeds most.
	wanted, most int64

	mu      sync.Mutex
	stopped bool
}

const (
	leastGarbage   = 6 << 20
	runtimeReserve = 12 << 20 // for what counts against the limit besides objects
)

func (p *pacer) adjust() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.stopped {
		return
	}
	heap := []metrics.Sample{{Name: "/gc/scan/heap:bytes"}, {Name: "/gc/heap/live:bytes"}}
	metrics.Read(heap)
	scanned, live := int64(heap[0].Value.Uint64()), int64(heap[1].Value.Uint64())
	garbage := max(leastGarbage, 2*min(scanned, live))
	debug.SetMemoryLimit(min(max(p.wanted, live+live/16+garbage+runtimeReserve), p.most))
	if p.liveness {
		debug.SetGCPercent(int(min(1+100*garbage/max(live, 1), gcPercent)))
	}
	runtime.AddCleanup(new(*pacer), (*pacer).adjust, p)
}
