// Package remote adapts etcd's Go client to [kv.Store], for applications that
// use the typed API through a server's client port, with its certificates and
// permissions.
//
//	conn, err := clientv3.New(clientv3.Config{Endpoints: endpoints, TLS: config})
//	users := kv.In[User](remote.New(conn), "users/")
//
// etcd's API cannot deduplicate requests. Unlike kv/client, this package
// therefore does not retry a write whose server fails; it returns
// rsm.ErrUnknown.
package remote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/rsm"
)

// Store implements [kv.Store]. Its responses do not set Tick or Compacted, and
// pairs read without values do not set Lease.
type Store struct{ conn *clientv3.Client }

var _ kv.Store = (*Store)(nil)

// New returns a store that sends its requests through conn.
func New(conn *clientv3.Client) *Store { return &Store{conn} }

// Txn implements [kv.Store]. If the error matches rsm.ErrUnknown, the
// transaction may have taken effect or may do so later, even after a read that
// does not show it. Repeat it only if its conditions fail once it has taken
// effect. Every other error matches rsm.ErrNotApplied.
func (s *Store) Txn(ctx context.Context, t kv.Txn) (kv.Answer, error) {
	if err := (kv.Command{Do: &t}).Check(); err != nil {
		return kv.Answer{}, fmt.Errorf("%w: %w", rsm.ErrNotApplied, err)
	}
	response, err := s.conn.Do(ctx, operation(kv.Nested(t)))
	if err != nil {
		if !refused(err) {
			return kv.Answer{}, fmt.Errorf("kv: %w: %w", rsm.ErrUnknown, err)
		}
		return kv.Answer{}, fmt.Errorf("%w: %w", rsm.ErrNotApplied, ours(err))
	}
	r := response.Txn()
	a := kv.Answer{Outcome: kv.Otherwise, Revision: uint64(r.Header.GetRevision()), Results: appendResults(nil, r.Responses)}
	if r.Succeeded {
		a.Outcome = kv.Done
	}
	return a, nil
}

// Get implements [kv.Store]. It ignores the age; every read is linearizable.
func (s *Store) Get(ctx context.Context, get kv.Op, _ time.Duration) (kv.Answer, error) {
	if err := get.CheckGet(); err != nil {
		return kv.Answer{}, err
	}
	response, err := s.conn.Do(ctx, operation(get))
	if err != nil {
		return kv.Answer{}, ours(err)
	}
	r := response.Get()
	return kv.Answer{Outcome: kv.Done, Revision: uint64(r.Header.GetRevision()), Results: []kv.Result{result(r.Count, r.Kvs...)}}, nil
}

// Watch implements [kv.Store]. It reopens the watch if its server loses the
// leader. etcd's client buffers the changes that the caller has not consumed.
func (s *Store) Watch(ctx context.Context, span kv.Span, from uint64) iter.Seq2[kv.Change, error] {
	return func(yield func(kv.Change, error) bool) {
		if err := s.watch(ctx, span, from, func(c kv.Change) bool { return yield(c, nil) }); err != nil {
			yield(kv.Change{}, fmt.Errorf("kv: watch: %w", err))
		}
	}
}

// watch calls tell for each revision with changes, until it returns false.
func (s *Store) watch(ctx context.Context, span kv.Span, from uint64, tell func(kv.Change) bool) error {
	if span == (kv.Span{}) {
		return errors.New("the key is empty")
	}
	if from == 0 {
		now, err := s.conn.Get(ctx, first(span), clientv3.WithCountOnly())
		if err != nil {
			return err
		}
		from = uint64(now.Header.GetRevision()) + 1
	}
	ctx, cancel := context.WithCancel(clientv3.WithRequireLeader(ctx))
	defer cancel()
	for {
		var err error
		for r := range s.conn.Watch(ctx, first(span), clientv3.WithRange(span.End), clientv3.WithRev(signed(from))) {
			if err = r.Err(); r.CompactRevision != 0 {
				return &kv.CompactedError{Revision: uint64(r.CompactRevision)}
			}
			for _, change := range changes(r.Events) {
				if from = change.Revision + 1; !tell(change) {
					return nil
				}
			}
		}
		if !errors.Is(err, rpctypes.ErrNoLeader) {
			return cmp.Or(ctx.Err(), err, errors.New("the client is closed"))
		}
		select {
		case <-time.After(100 * time.Millisecond):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// refused reports whether an error guarantees that nothing was written.
func refused(err error) bool {
	code := status.Code(err)
	if known, is := errors.AsType[rpctypes.EtcdError](err); is {
		code = known.Code()
	}
	return code == codes.InvalidArgument || code == codes.NotFound || code == codes.OutOfRange || code == codes.PermissionDenied ||
		errors.Is(err, rpctypes.ErrNoSpace)
}

// ours returns the error of package kv for one of etcd, if there is one.
func ours(err error) error {
	switch {
	case errors.Is(err, rpctypes.ErrCompacted):
		err = kv.ErrCompacted
	case errors.Is(err, rpctypes.ErrFutureRev):
		err = kv.ErrFuture
	case errors.Is(err, rpctypes.ErrLeaseNotFound):
		err = kv.ErrNoLease
	case errors.Is(err, rpctypes.ErrNoSpace):
		err = kv.ErrFull
	case errors.Is(err, rpctypes.ErrKeyNotFound):
		err = kv.ErrNotFound
	case status.Convert(err).Message() == kv.ErrTooLarge.Error():
		err = kv.ErrTooLarge
	}
	return fmt.Errorf("kv: %w", err)
}
