package main

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// maxInFlight is about four times what the highest load needs. Without a limit, a
// machine that lacks the CPU for the example would queue calls until they time out.
const maxInFlight = 50

// load calls the gateway at a given rate, and leaves calls out while maxInFlight
// are open. It repeats no call, so every failure shows.
type load struct {
	perSecond atomic.Value // a float64
	isStopped atomic.Bool
	calls     sync.WaitGroup
}

func startLoad(ctx context.Context, gateway string, rate float64, r *record) *load {
	l := &load{}
	l.setRate(rate)
	inFlight := make(chan struct{}, maxInFlight)
	call := func() {
		defer func() { <-inFlight }()
		ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
		defer cancel()
		began := time.Now()
		err := post(ctx, gateway, "/work")
		r.addCall(time.Since(began), err)
	}
	l.calls.Go(func() {
		next := time.Now()
		for !l.isStopped.Load() {
			select {
			case inFlight <- struct{}{}:
				l.calls.Go(call)
			default: // too many are open, so this call is left out
			}
			// The pause counts from the planned time, so a late call does not lower the rate.
			pause := time.Duration(float64(time.Second) / l.rate())
			next = next.Add(pause)
			time.Sleep(time.Until(next))
		}
	})
	return l
}

func (l *load) rate() float64 { return l.perSecond.Load().(float64) }

func (l *load) setRate(rate float64) { l.perSecond.Store(rate) }

// stop waits for the calls in flight.
func (l *load) stop() {
	l.isStopped.Store(true)
	l.calls.Wait()
}
