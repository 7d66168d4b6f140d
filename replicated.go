package tenet

import (
	"context"
	"errors"

	kv "github.com/tenet-go/tenet/kv/client"
	lock "github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/replicated"
)

// member is the node that a service with a replicated log runs on.
type member struct{ node *replicated.Node }

// Node returns the node, for its status, membership changes and backups.
func (m member) Node() *replicated.Node { return m.node }

// Done returns a channel that is closed when the node has stopped.
func (m member) Done() <-chan struct{} { return m.node.Done() }

// Err returns why the node has stopped, or nil while it runs.
func (m member) Err() error { return m.node.Err() }

// KV is a node of a linearizable key-value store, and a client of that store.
// Pass it to [github.com/tenet-go/tenet/kv.In] for typed values.
type KV struct {
	*kv.Store
	member
}

// StartKV starts a node of a key-value store. It does not wait for a leader;
// requests do. ctx applies only to the start.
func StartKV(ctx context.Context, node Config) (*KV, error) {
	service := kv.NewService()
	n, err := replicated.Start(ctx, service, node)
	if err != nil {
		return nil, err
	}
	return &KV{kv.New(service.At(n)), member{n}}, nil
}

// Shutdown stops the node gracefully: see [Service].
func (s *KV) Shutdown(ctx context.Context) error { return s.node.Close(ctx) }

// Locks is a node of a lock service, and a client of that service.
type Locks struct {
	*lock.Locks
	member
}

// StartLocks starts a node of a lock service. It does not wait for a leader;
// requests do. ctx applies only to the start.
func StartLocks(ctx context.Context, node Config, c lock.Config) (*Locks, error) {
	if _, err := lock.New(nil, c); err != nil { // before the first start stores anything
		return nil, err
	}
	service := lock.NewService()
	n, err := replicated.Start(ctx, service, node)
	if err != nil {
		return nil, err
	}
	locks, err := lock.New(service.At(n), c)
	if err != nil {
		return nil, errors.Join(err, n.Close(ctx))
	}
	return &Locks{locks, member{n}}, nil
}

// Shutdown releases this client's locks, fails its waiting requests, and then
// stops the node gracefully: see [Service]. Releasing the locks may take up to
// 2 seconds longer than ctx allows.
func (s *Locks) Shutdown(ctx context.Context) error {
	return errors.Join(s.Locks.Close(ctx), s.node.Close(ctx))
}

// Close is [Locks.Shutdown].
func (s *Locks) Close(ctx context.Context) error { return s.Shutdown(ctx) }
