package main

import (
	"context"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// By default, Go collects garbage when there is as much of it as there are live
// data. That spreads the work of a collection, which is to follow pointers. But
// most of a large server's heap is its index and its log, which have few pointers,
// so the default would double their memory to save almost no work.

const (
	// ballast is memory that is never touched, and makes the heap look larger. Without
	// it, a small store would collect after each few thousand requests.
	ballast = 16 << 20
	// minGarbage is how much garbage the collector allows for any heap.
	minGarbage = 2 * ballast
	// plainPerGarbage is how many live bytes without pointers allow one more byte of
	// garbage. Each byte that the collector scans allows one, as by default.
	plainPerGarbage = 8
	// defaultPercent is Go's default for GOGC.
	defaultPercent = 100
)

// gcPercent returns the GOGC for a live heap, of which the collector must scan a part.
func gcPercent(live, scanned uint64) int {
	plain := live - min(scanned, live)
	garbage := max(scanned+plain/plainPerGarbage, minGarbage)
	return int(min(100*garbage/max(live, 1), defaultPercent))
}

// paceCollector adjusts GOGC after each garbage collection, until stop is called.
// It leaves a GOGC from the environment alone.
func paceCollector() (stop func()) {
	if os.Getenv("GOGC") != "" {
		return func() {}
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer debug.SetGCPercent(defaultPercent)
		for percent := defaultPercent; awaitCollection(ctx); {
			// A change stops the world, so it is made only if it is one.
			if next := gcPercent(measureHeap()); next != percent {
				percent = next
				debug.SetGCPercent(percent)
			}
		}
	}()
	return func() {
		cancel()
		<-done
	}
}

// awaitCollection waits until a garbage collection has ended. It returns false if
// ctx is done first.
func awaitCollection(ctx context.Context) bool {
	collected := make(chan struct{})
	// The object has a pointer, or it could share its allocation with a live one.
	runtime.AddCleanup(new(*byte), func(c chan struct{}) { close(c) }, collected)
	select {
	case <-collected:
		return true
	case <-ctx.Done():
		return false
	}
}

// measureHeap returns the arguments of gcPercent. scanned includes the stacks, since
// a server with many streams has many goroutines.
func measureHeap() (live, scanned uint64) {
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/total:bytes"}}
	metrics.Read(samples)
	return samples[0].Value.Uint64(), samples[1].Value.Uint64()
}
