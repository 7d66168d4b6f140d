package faulttest

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"
)

// store is an in-memory system for all workloads. Some of its operations fail,
// before or after they take effect.
type store struct {
	// lossy drops some acknowledged writes, and inert drops all.
	lossy, inert bool
	// lying reports that an operation was not applied although it was.
	lying bool

	mu            sync.Mutex
	lists         map[int][]int
	calls, writes int
}

func (s *store) connect(context.Context, *Node) (*store, error) { return s, nil }

func (s *store) atomically(f func()) error {
	time.Sleep(time.Millisecond) // so that operations overlap
	s.mu.Lock()
	defer s.mu.Unlock()
	s.calls++
	switch s.calls % 50 {
	case 10:
		return ErrNotApplied
	case 20:
		return errors.New("request lost")
	}
	f()
	switch {
	case s.calls%50 == 30:
		return errors.New("response lost")
	case s.lying && s.calls%3 == 0:
		return ErrNotApplied
	}
	return nil
}

func (s *store) put(key int, list ...int) {
	if s.writes++; s.inert || s.lossy && s.writes%3 == 0 {
		return
	}
	if s.lists == nil {
		s.lists = map[int][]int{}
	}
	s.lists[key] = slices.Clip(list)
}

func (s *store) first(key int) int { return append(s.lists[key], 0)[0] }

func (s *store) Write(_ context.Context, key, value int) error {
	return s.atomically(func() { s.put(key, value) })
}

func (s *store) Read(_ context.Context, key int) (value int, err error) {
	err = s.atomically(func() { value = s.first(key) })
	return value, err
}

func (s *store) CompareAndSet(_ context.Context, key, expected, value int) (swapped bool, err error) {
	err = s.atomically(func() {
		if swapped = s.first(key) == expected; swapped {
			s.put(key, value)
		}
	})
	return swapped, err
}

func (s *store) Increment(_ context.Context, key int) (value int, err error) {
	err = s.atomically(func() {
		value = s.first(key) + 1
		s.put(key, value)
	})
	return value, err
}

func (s *store) Add(ctx context.Context, key, element int) error {
	return s.Transact(ctx, []Step{{Key: key, Append: element}})
}

func (s *store) Elements(_ context.Context, key int) (list []int, err error) {
	err = s.atomically(func() { list = s.lists[key] })
	return list, err
}

func (s *store) Enqueue(ctx context.Context, key, value int) error { return s.Add(ctx, key, value) }

func (s *store) Dequeue(_ context.Context, key int) (value int, err error) {
	err = s.atomically(func() {
		if value = s.first(key); value != 0 {
			s.put(key, s.lists[key][1:]...)
		}
	})
	return value, err
}

func (s *store) TryLock(_ context.Context, key, owner int) (acquired bool, err error) {
	err = s.atomically(func() {
		if acquired = s.first(key) == 0; acquired {
			s.put(key, owner)
		}
	})
	return acquired, err
}

func (s *store) Unlock(_ context.Context, key, _ int) error {
	return s.atomically(func() { delete(s.lists, key) })
}

func (s *store) Transfer(_ context.Context, from, to, amount int) error {
	return s.atomically(func() {
		s.put(from, s.first(from)-amount)
		s.put(to, s.first(to)+amount)
	})
}

func (s *store) Balances(_ context.Context, n int) (balances []int, err error) {
	err = s.atomically(func() {
		for account := range n {
			balances = append(balances, s.first(account))
		}
	})
	return balances, err
}

func (s *store) Transact(_ context.Context, steps []Step) error {
	return s.atomically(func() {
		for i, step := range steps {
			if step.Append == 0 {
				steps[i].List = s.lists[step.Key]
			} else {
				s.put(step.Key, append(s.lists[step.Key], step.Append)...)
			}
		}
	})
}
