// Package drive runs concurrent clients, waits for clusters and reads the CPU
// time and memory, for Tenet's own tests and benchmarks. It imports no peer.
package drive

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// Together runs f in n goroutines. The first error cancels the other calls.
func Together(ctx context.Context, n int, f func(ctx context.Context, i int) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var all sync.WaitGroup
	for i := range n {
		all.Go(func() {
			own, end := context.WithCancel(ctx) // so that clients share no lock
			defer end()
			if err := f(own, i); err != nil {
				cancel(err)
			}
		})
	}
	all.Wait()
	return context.Cause(ctx)
}

// Share divides the calls 0 to count-1 among clients, each with one call in
// flight. A client stops at its first error.
func Share(clients, count int, do func(client, i int) error) error {
	var next atomic.Int64
	var all sync.WaitGroup
	errs := make([]error, clients)
	for client := range clients {
		all.Go(func() {
			for i := int(next.Add(1)); i <= count; i = int(next.Add(1)) {
				if err := do(client, i-1); err != nil {
					errs[client] = err
					return
				}
			}
		})
	}
	all.Wait()
	return errors.Join(errs...)
}

// Sleep waits for d, or until ctx is done.
func Sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// Leader polls the nodes for up to a minute, and returns the leader's index.
func Leader[N any](ctx context.Context, nodes []N, leads func(N) bool) (int, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for {
		for i, node := range nodes {
			if leads(node) {
				return i, nil
			}
		}
		if err := Sleep(ctx, 10*time.Millisecond); err != nil {
			return 0, fmt.Errorf("wait for a leader: %w", err)
		}
	}
}

// CPU returns the user and system time of this process.
func CPU() time.Duration {
	u := usage()
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// PeakMemory returns the largest resident size that this process has had, in bytes.
func PeakMemory() int64 {
	peak := usage().Maxrss
	if runtime.GOOS == "darwin" {
		return peak
	}
	return peak << 10 // other systems count KiB
}

func usage() syscall.Rusage {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		panic(err) // impossible: the arguments are valid
	}
	return u
}
