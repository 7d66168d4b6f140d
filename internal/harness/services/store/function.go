package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
)

// function is a transaction function that reads lists and appends to them.
type function struct {
	// Call is the event of its call.
	Call  int64
	Steps []step
	// View runs it as a view, and Decline makes it fail after its last step.
	View, Decline bool
	// Together is how many of the last steps read their keys in one call, instead
	// of their spans.
	Together int
}

type step struct {
	Key string
	// Span is what is read. It has Key.
	Span kv.Span
	// Element is appended, unless it is 0.
	Element int64
	// Verify deletes the list first, and reads each write back.
	Verify bool
	Pause  time.Duration
}

// attempt is the event that a function has run once. Its reads must be of one
// state even if that run fails.
type attempt struct {
	Call  int64
	Pairs []kv.Pair
}

var (
	errDeclined = errors.New("the function declines")
	errOwnWrite = errors.New("a transaction does not read its own write")
)

// transact returns what the last run has read.
var transact = service.NewOp("store.Txn", func(ctx context.Context, h *handle, f function) (pairs []kv.Pair, err error) {
	run := h.api.Txn
	if f.View {
		run = h.api.View
	}
	err = run(ctx, func(t *kv.Txn) (err error) {
		if pairs, err = f.run(ctx, h.process, t); len(pairs) > 0 {
			h.process.Report(attempt{f.Call, pairs})
		}
		return err
	})
	return pairs, err
})

func (f function) run(ctx context.Context, p *service.Process, t *kv.Txn) (pairs []kv.Pair, _ error) {
	for i, s := range f.Steps {
		if i == len(pairs) {
			lists, err := f.read(ctx, t, f.Steps[i:])
			if err != nil {
				return pairs, err
			}
			pairs = append(pairs, lists...)
		}
		if s.Element != 0 {
			if err := s.write(ctx, t, fmt.Sprint(pairs[i].Value, " ", s.Element)); err != nil {
				return pairs, err
			}
		}
		if s.Pause > 0 {
			p.Sleep(s.Pause)
		}
	}
	if f.Decline {
		return pairs, errDeclined
	}
	return pairs, nil
}

// read returns the list of the first of the remaining steps, or those of all.
func (f function) read(ctx context.Context, t *kv.Txn, rest []step) ([]kv.Pair, error) {
	if len(rest) != f.Together {
		found, err := t.Read(ctx, rest[0].Span)
		return []kv.Pair{find(found, rest[0].Key)}, err
	}
	var keys []string
	for _, s := range rest {
		keys = append(keys, s.Key)
	}
	return t.ReadKeys(ctx, keys...)
}

func (s step) write(ctx context.Context, t *kv.Txn, list string) error {
	if !s.Verify {
		return t.Put(s.Key, list)
	}
	if err := t.Delete(s.Key); err != nil {
		return err
	}
	if _, err := t.Value(ctx, s.Key); !errors.Is(err, kv.ErrNotFound) {
		return cmp.Or(err, errOwnWrite)
	}
	if err := t.Put(s.Key, list); err != nil {
		return err
	}
	a, err := t.Get(ctx, kv.Get(s.Span), 0)
	if err == nil && find(a.Results[0].Pairs, s.Key).Value != list {
		return errOwnWrite
	}
	return err
}

// WithRepeatedTransactions returns d with an injected bug: its nodes run each
// transaction function again after it has committed.
func WithRepeatedTransactions(d *service.Description) *service.Description {
	return service.Intercept(transact, d, func(_ machine.NodeID, f function, run func(function) ([]kv.Pair, error)) ([]kv.Pair, error) {
		if pairs, err := run(f); err != nil {
			return pairs, err
		}
		return run(f)
	})
}
