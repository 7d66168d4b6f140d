package linearizability

import (
	"context"
	"errors"
	"fmt"
	"runtime/metrics"
	"sync"
	"time"
)

// ErrMemory is the cause that ends a check when it reaches its memory limit.
var ErrMemory = errors.New("memory limit reached")

// memoryInterval is the time between two looks at the memory. It is so short
// that a program cannot allocate the rest of the limit meanwhile.
const memoryInterval = 10 * time.Millisecond

// WithMemoryLimit returns a context that ends with the cause ErrMemory when the
// program's memory approaches the limit of the given number of bytes, or when
// the live heap exceeds three quarters of that limit. The program's memory is
// the memory that the Go runtime has obtained from the operating system. For
// best results, also pass the limit to runtime/debug.SetMemoryLimit, as
// cmd/tenet does. Call stop to remove the limit. If bytes <= 0 there is no
// limit.
func WithMemoryLimit(ctx context.Context, bytes int64) (limited context.Context, stop func()) {
	if bytes <= 0 {
		return ctx, func() {}
	}
	limited, cancel := context.WithCancelCause(ctx)
	// Most checks end before the first look, and need no goroutine.
	var watcher sync.WaitGroup
	watcher.Add(1)
	timer := time.AfterFunc(memoryInterval, func() {
		defer watcher.Done()
		cancel(watchMemory(limited, bytes))
	})
	return limited, func() {
		cancel(nil)
		if timer.Stop() {
			watcher.Done()
		}
		watcher.Wait()
	}
}

// watchMemory returns ErrMemory when the limit is reached, or nil when ctx ends.
func watchMemory(ctx context.Context, bytes int64) error {
	ticker := time.NewTicker(memoryInterval)
	defer ticker.Stop()
	for {
		if err := checkMemory(bytes); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
	}
}

// checkMemory returns ErrMemory if there is a limit and it is reached.
func checkMemory(bytes int64) error {
	samples := []metrics.Sample{
		{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"},
	}
	metrics.Read(samples)
	live, held := samples[0].Value.Uint64(), samples[1].Value.Uint64()-samples[2].Value.Uint64()
	if bytes > 0 && (live > uint64(bytes)/4*3 || held > uint64(bytes)/20*19) {
		return fmt.Errorf("%w: %d MB", ErrMemory, bytes>>20)
	}
	return nil
}
