package kv

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
)

// Reader reads for one run of a transaction's function. It is the store's side
// of a Txn: it remembers or locks what was read.
type Reader interface {
	// Read returns the pairs of a span, in the order of their keys. The caller
	// does not change them.
	Read(ctx context.Context, s Span) ([]Pair, error)
}

// Pending is the revision of what a running transaction has written itself.
const Pending = math.MaxUint64

// ErrNotRunning means that a Txn is used outside of the function that it was
// given to.
var ErrNotRunning = errors.New("the transaction is not running: use it only in the function that it is given to")

// running is a transaction whose function has not returned.
type running struct {
	reader Reader
	// writes has one put or deletion for each key, in the order of the keys.
	writes []Op
}

// Begin returns a transaction for a function to read and write through. It is
// for stores. The transaction must not be used by several goroutines at once.
func Begin(r Reader) *Txn { return &Txn{running: &running{reader: r}} }

// End ends what Begin began, and returns the puts and deletions to commit: one
// for each key, in the order of the keys. It is for stores.
func (t *Txn) End() ([]Op, error) {
	r := t.running
	if r == nil {
		return nil, ErrNotRunning
	}
	t.running = nil
	if len(t.If)+len(t.Then)+len(t.Else) > 0 {
		return nil, errors.New("kv: a transaction's function has set If, Then or Else: expected calls of Put and Delete")
	}
	return r.writes, nil
}

// Put sets a key when the running transaction commits.
func (t *Txn) Put(key, value string) error { return t.write(Put(key, value)) }

// Delete deletes a key when the running transaction commits.
func (t *Txn) Delete(key string) error { return t.write(Delete(Span{Key: key})) }

func (t *Txn) write(o Op) error {
	r := t.running
	if r == nil {
		return ErrNotRunning
	}
	if err := o.check(); err != nil {
		return err
	}
	at, found := r.find(o.Key)
	switch {
	case found:
		r.writes[at] = o
	case len(r.writes) == MaxOps:
		return fmt.Errorf("a transaction changes more than %d keys", MaxOps)
	default:
		r.writes = slices.Insert(r.writes, at, o)
	}
	return nil
}

func (r *running) find(key string) (at int, found bool) {
	return slices.BinarySearchFunc(r.writes, key, func(o Op, key string) int { return strings.Compare(o.Key, key) })
}

// Value reads a key in the running transaction. The error is ErrNotFound if it is
// not there.
func (t *Txn) Value(ctx context.Context, key string) (string, error) {
	pairs, err := t.Read(ctx, Span{Key: key})
	switch {
	case err != nil:
		return "", err
	case len(pairs) == 0:
		return "", ErrNotFound
	}
	return pairs[0].Value, nil
}

// Read reads the keys of a span in the running transaction, in their order. It
// sees the transaction's own changes, with the revision Pending.
func (t *Txn) Read(ctx context.Context, s Span) ([]Pair, error) {
	r := t.running
	if r == nil {
		return nil, ErrNotRunning
	}
	if err := s.check(); err != nil {
		return nil, err
	}
	at, written := r.find(s.Key)
	var stored, pairs []Pair
	if !written || s.End != "" {
		var err error
		if stored, err = r.reader.Read(ctx, s); err != nil {
			return nil, err
		}
	}
	for ; at < len(r.writes) && s.Contains(r.writes[at].Key); at++ {
		w := &r.writes[at]
		for ; len(stored) > 0 && stored[0].Key <= w.Key; stored = stored[1:] {
			if stored[0].Key < w.Key {
				pairs = append(pairs, stored[0])
			}
		}
		if w.Kind == KindPut {
			pairs = append(pairs, Pair{Key: w.Key, Value: w.Value, CreateRevision: Pending, ModRevision: Pending, Version: 1})
		}
	}
	return append(pairs, stored...), nil
}

// Get implements Source by Read. The operation must have only a span, and the age
// does not matter.
func (t *Txn) Get(ctx context.Context, get Op, _ time.Duration) (Answer, error) {
	if get != Get(get.Span) {
		return Answer{}, errors.New("kv: a running transaction reads whole spans as they are now: expected an operation as Get returns it")
	}
	pairs, err := t.Read(ctx, get.Span)
	if err != nil {
		return Answer{}, err
	}
	return Answer{Outcome: Done, Results: []Result{{Count: uint64(len(pairs)), Pairs: pairs}}}, nil
}
