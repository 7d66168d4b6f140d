package main

import (
	"fmt"

	"github.com/tenet-go/tenet/bench/internal/drive"
	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/machine"
)

// measure measures package counter: each replica has counted up and down, and
// then one of them counts once more.
func measure(replicas int, seconds float64) (figures, error) {
	merged := counter.New(counter.Replica{Node: machine.NodeID(replicas + 1)})
	var one *counter.Counter
	for id := 1; id <= replicas; id++ {
		r := counter.New(counter.Replica{Node: machine.NodeID(id)})
		for range 1000 {
			if err := r.Add(1); err != nil {
				return figures{}, err
			}
		}
		if err := r.Add(-10); err != nil {
			return figures{}, err
		}
		if err := merged.Merge(r.Delta()); err != nil {
			return figures{}, err
		}
		if id == replicas/2+1 {
			one = r
		}
	}
	if err := one.Merge(merged.Delta()); err != nil {
		return figures{}, err
	}
	one.Delta()
	if err := one.Add(1); err != nil {
		return figures{}, err
	}
	f := figures{state: len(merged.Missing(counter.Digest{}).AppendTo(nil)), change: len(one.Delta().AppendTo(nil))}

	// Each merged state and each merged change is a new one.
	next := func(what func() counter.Delta) (delta []counter.Delta, err error) {
		delta = make([]counter.Delta, max(10, min(10_000, 2_000_000/replicas)))
		for i := range delta {
			if err := one.Add(1); err != nil {
				return nil, err
			}
			delta[i] = what()
		}
		return delta, nil
	}
	var err error
	if f.states, err = rate(seconds, merged, func() ([]counter.Delta, error) {
		return next(func() counter.Delta { return one.Missing(counter.Digest{}) })
	}); err != nil {
		return f, err
	}
	one.Delta()
	if f.changes, err = rate(seconds, merged, func() ([]counter.Delta, error) { return next(one.Delta) }); err != nil {
		return f, err
	}
	want, err := one.Value()
	if err != nil {
		return f, err
	}
	if got, err := merged.Value(); err != nil || got != want {
		return f, fmt.Errorf("the merged value is %d, expected %d: %w", got, want, err)
	}
	return f, nil
}

// rate merges prepared deltas until the time is over, and returns how many a
// second.
func rate(seconds float64, into *counter.Counter, prepare func() ([]counter.Delta, error)) (float64, error) {
	spent, merges := 0.0, 0
	for spent < seconds {
		deltas, err := prepare()
		if err != nil {
			return 0, err
		}
		begin := drive.CPU()
		for _, d := range deltas {
			if err := into.Merge(d); err != nil {
				return 0, err
			}
		}
		spent += (drive.CPU() - begin).Seconds()
		merges += len(deltas)
	}
	return float64(merges) / spent, nil
}
