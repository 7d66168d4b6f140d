package bench

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

// streamer is a cluster that applies the commands of one goroutine in order,
// without that goroutine waiting for each.
type streamer interface {
	Submit(ctx context.Context, command string) (future, error)
}

// future waits for the result of a command. It is called once.
type future func() (string, error)

// errOrder means that a system has applied a stream in another order.
var errOrder = errors.New("the commands were not applied in the order of their submission")

// inOrder returns the workload of one goroutine that submits commands of 16
// bytes. It waits for the oldest result only when window commands are in flight.
func inOrder(ctx context.Context, s streamer, window int) workload {
	value := strings.Repeat("v", 16)
	return func(l limit) (int, []time.Duration, error) {
		var over atomic.Bool
		if l.duration > 0 {
			timer := time.AfterFunc(l.duration, func() { over.Store(true) })
			defer timer.Stop()
		}
		var flight inFlight
		calls := 0
		for {
			if len(flight.commands) == window {
				if err := flight.awaitOldest(); err != nil {
					return 0, nil, err
				}
			}
			var start time.Time
			if calls%streamSpacing == 0 {
				start = time.Now()
			}
			result, err := s.Submit(ctx, command(calls%keys, value))
			if err != nil {
				return 0, nil, err
			}
			flight.commands = append(flight.commands, submitted{result, start})
			calls++
			if over.Load() || l.duration == 0 && calls == l.count {
				break
			}
		}
		for len(flight.commands) > 0 {
			if err := flight.awaitOldest(); err != nil {
				return 0, nil, err
			}
		}
		return calls, flight.took, nil
	}
}

// streamSpacing is the distance between the timed commands of a stream.
const streamSpacing = 16

// submitted is a command of a stream. start is zero unless it is timed.
type submitted struct {
	result future
	start  time.Time
}

// inFlight has the commands of a stream whose results were not yet read.
type inFlight struct {
	commands []submitted
	// applied is the last result, or 0 before the first.
	applied uint64
	took    []time.Duration
}

// awaitOldest waits for the oldest command, and checks that it was applied
// directly after its predecessor.
func (f *inFlight) awaitOldest() error {
	oldest := f.commands[0]
	f.commands = f.commands[1:]
	result, err := oldest.result()
	if err != nil {
		return err
	}
	if !oldest.start.IsZero() {
		f.took = append(f.took, time.Since(oldest.start))
	}
	applied, err := strconv.ParseUint(result, 10, 64)
	if err != nil {
		return err
	}
	if f.applied != 0 && applied != f.applied+1 {
		return fmt.Errorf("%w: result %d follows %d", errOrder, applied, f.applied)
	}
	f.applied = applied
	return nil
}
