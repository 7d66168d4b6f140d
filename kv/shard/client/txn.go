package client

import (
	"context"
	"errors"

	"github.com/tenet-go/tenet/kv"
)

// ErrReadOnly means that the function of a view has written.
var ErrReadOnly = errors.New("a view cannot put or delete: use Txn")

// Txn runs f as a transaction, and commits its writes if it returns nil. All
// transactions take effect in one order, each at a moment during its call.
//
// All that one run of f reads belongs to one state of the store. If another
// transaction comes between, a read or the commit fails, and f is run again,
// whatever it has returned. So f must have no effects except through t, and must
// not call the store. It is run again only if the run before has had no effect.
//
// The error is that of f, with nothing written; or replicated.ErrNotApplied; or
// replicated.ErrUnknown, if the writes may have taken effect, or may yet.
func (s *Store) Txn(ctx context.Context, f func(t *kv.Txn) error) error { return s.run(ctx, false, f) }

// View is Txn for a function that only reads. It takes no locks, and makes no
// transaction fail. If a write comes between its reads, f is run a second time, on
// a snapshot. Only a compaction of that snapshot leads to a third run.
func (s *Store) View(ctx context.Context, f func(t *kv.Txn) error) error { return s.run(ctx, true, f) }

func (s *Store) run(ctx context.Context, view bool, f func(*kv.Txn) error) error {
	if f == nil {
		return notApplied(errors.New("the function of the transaction is nil"))
	}
	t := s.begin(view)
	return t.attempts(ctx, func() error {
		running := kv.Begin(t)
		own := f(running)
		writes, err := running.End()
		if view && len(writes) > 0 {
			err = ErrReadOnly
		}
		switch {
		case t.err != nil && !errors.Is(own, t.err): // f has gone on without a read
			return t.err
		case own != nil:
			return own
		case err != nil:
			return notApplied(err)
		}
		_, err = t.commit(ctx, &kv.Txn{Then: writes})
		return err
	})
}

// Read implements kv.Reader.
func (t *transaction) Read(ctx context.Context, span kv.Span) (pairs []kv.Pair, _ error) {
	for _, part := range t.Splits.Cut(span) {
		a, err := t.read(ctx, kv.Get(part))
		if err != nil {
			return nil, err
		}
		pairs = append(pairs, a.Results[0].Pairs...)
	}
	return pairs, nil
}
