package main

import (
	"math"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"

	"github.com/tenet-go/tenet/cmd/tenet/internal/sysmem"
)

// limitMemory configures the garbage collector for a search, until restore is
// called. It returns the memory for states.
func (f *storageFlags) limitMemory(liveness bool) (states int64, restore func()) {
	before := debug.SetMemoryLimit(-1)                    // from GOMEMLIMIT
	available := min(sysmem.Limit(), before, math.MaxInt) // a 32-bit process cannot address more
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
