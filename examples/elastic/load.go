package main

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// load calls the gateway at a given rate, however slowly that responds. It repeats
// no call, so every failure shows.
type load struct {
	perSecond atomic.Value // a float64
	isStopped atomic.Bool
	calls     sync.WaitGroup
}

func startLoad(ctx context.Context, gateway string, rate float64, r *record) *load {
	l := &load{}
	l.setRate(rate)
	call := func() {
		ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
		defer cancel()
		began := time.Now()
		err := post(ctx, gateway, "/work")
		r.addCall(time.Since(began), err)
	}
	l.calls.Go(func() {
		for next := time.Now(); !l.isStopped.Load(); time.Sleep(time.Until(next)) {
			l.calls.Go(call)
			next = next.Add(time.Duration(float64(time.Second) / l.rate()))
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
