package linearizability

import (
	"context"
	"errors"
	"fmt"
	"runtime/metrics"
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
	stopped, done := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(done)
		ticker := time.NewTicker(memoryInterval)
		defer ticker.Stop()
		samples := []metrics.Sample{
			{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"},
		}
		for {
			select {
			case <-stopped:
				return
			case <-ticker.C:
			}
			metrics.Read(samples)
			live, held := samples[0].Value.Uint64(), samples[1].Value.Uint64()-samples[2].Value.Uint64()
			if live > uint64(bytes)/4*3 || held > uint64(bytes)/20*19 {
				cancel(fmt.Errorf("%w: %d MB", ErrMemory, bytes>>20))
				return
			}
		}
	}()
	return limited, func() {
		close(stopped)
		<-done
		cancel(nil)
	}
}
