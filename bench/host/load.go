package bench

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/bench/internal/drive"
)

// keys is the number of keys, except in benchmarks that need a state of a
// certain size.
const keys = 10_000

// maxTimed is how many calls of a run are timed at most. Otherwise a faster system
// would seem to need more memory.
const maxTimed = 100_000

// run divides count calls among clients, and returns the durations of evenly spaced
// calls: of all, if there are at most maxTimed.
func run(clients, count int, do func(i int) error) ([]time.Duration, error) {
	spacing := (count-1)/maxTimed + 1
	took := make([]time.Duration, (count-1)/spacing+1)
	return took, drive.Share(clients, count, func(_, i int) error {
		if i%spacing != 0 {
			return do(i)
		}
		start := time.Now()
		err := do(i)
		took[i/spacing] = time.Since(start)
		return err
	})
}

// limit ends a run: after duration, or after count calls if duration is 0.
type limit struct {
	count    int
	duration time.Duration
}

// workload makes calls up to a limit. It returns their number, and the
// durations of a sample of them.
type workload func(limit) (calls int, took []time.Duration, err error)

// concurrent returns the workload of clients that each have one call in flight.
func concurrent(clients int, do func(i int) error) workload {
	return func(l limit) (int, []time.Duration, error) {
		if l.duration > 0 {
			return runFor(clients, l.duration, do)
		}
		took, err := run(clients, l.count, do)
		return l.count, took, err
	}
}

// runFor is like run, but the clients begin calls until duration has passed.
func runFor(clients int, duration time.Duration, do func(i int) error) (calls int, took []time.Duration, err error) {
	// The number of calls is not known yet, but it grows with the clients.
	spacing := max(clients/16, 1)
	var over atomic.Bool
	timer := time.AfterFunc(duration, func() { over.Store(true) })
	defer timer.Stop()

	var mutex sync.Mutex // guards took
	call := func(i int) error {
		if i%spacing != 0 {
			return do(i)
		}
		start := time.Now()
		err := do(i)
		elapsed := time.Since(start)
		mutex.Lock()
		defer mutex.Unlock()
		took = append(took, elapsed)
		return err
	}
	var begun atomic.Int64
	err = drive.Together(context.Background(), clients, func(context.Context, int) error {
		for {
			if err := call(int(begun.Add(1) - 1)); err != nil {
				return err
			}
			if over.Load() {
				return nil
			}
		}
	})
	return int(begun.Load()), took, err
}

// write returns a function that sets one key after the other, with commands of
// this number of bytes.
func write(ctx context.Context, c cluster, bytes, keys int) func(i int) error {
	value := strings.Repeat("v", bytes)
	return func(i int) error {
		_, err := c.Do(ctx, command(i%keys, value))
		return err
	}
}

func milliseconds(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }
