package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
	causal "github.com/tenet-go/tenet/kv/causal/group"
	eventual "github.com/tenet-go/tenet/kv/eventual/group"
	"github.com/tenet-go/tenet/kv/ring"
	sharding "github.com/tenet-go/tenet/kv/shard"
	shard "github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/replicated"
)

// Config describes one node. ID, Dir and Peers must be set, the rest may be left
// out. Splits and Eventual must be the same at all nodes.
type Config struct {
	replicated.Config
	// Splits are the keys at which shards of the strong keys begin, in ascending
	// order: {"m"} makes one shard for the keys before "m" and one for the rest.
	// They cannot be changed.
	Splits []string
	// TxnTimeout is how long a transaction may keep its locks without a sign of
	// life, 0 for 2 s. No result depends on it.
	TxnTimeout time.Duration
	// Eventual has the replicas, quorums and zones of the eventual keys. Its ID must
	// be 0.
	Eventual eventual.Config
}

// The groups of the host. They are in the data folder, so they cannot be changed.
// The shards have the groups from 1.
const causalGroup, eventualGroup = 1 << 30, 1<<30 + 1

// Store is one node of a store: a kv.Mixed. Its methods may be called by several
// goroutines at once.
type Store struct {
	rt       *sched.Scheduler
	server   *replicated.Server
	shards   *shard.Store
	causal   *causal.Store
	eventual *eventual.Store
	replicas int // of an eventual key

	// done is closed when the nodes of all shards have stopped, and then the rest.
	done       chan struct{}
	background sched.WaitGroup
}

var _ kv.Mixed = (*Store)(nil)

// Start starts a node, and returns when it runs. It does not wait for other nodes.
// ctx applies only to the start.
func Start(ctx context.Context, c Config) (*Store, error) {
	if c.Eventual.ID != 0 {
		return nil, fmt.Errorf("cluster: configuration: Eventual.ID is %d, expected 0", c.Eventual.ID)
	}
	node := c.Config
	node.Application, node.Check = cmp.Or(c.Application, "kv/shard"), c.check
	node.NoBackup = "a kv/cluster has no backups: this one would have a single shard, and no causal or eventual keys"
	server, err := replicated.Open(node)
	if err != nil {
		return nil, err
	}
	s := &Store{rt: sched.Of(server.Host()), server: server, done: make(chan struct{})}
	if err := s.start(ctx, &c); err != nil {
		return nil, errors.Join(err, s.closeBelow())
	}
	s.background.Go(s.rt, s.followMembers)
	s.background.Go(s.rt, func() {
		defer close(s.done)
		for _, n := range s.shards.Nodes() {
			<-sched.Wait(s.rt, n.Done())
		}
		s.closeWeak() // nobody asks a node that was removed for its writes
	})
	return s, nil
}

// check finds what start would refuse, before the first start stores anything.
func (c *Config) check(id host.Identity) error {
	wrong := []error{c.Eventual.Check(id), sharding.Splits(c.Splits).Check()}
	if c.TxnTimeout != 0 && c.TxnTimeout < time.Millisecond {
		wrong = append(wrong, fmt.Errorf("TxnTimeout is %v, expected 0 or at least 1ms", c.TxnTimeout))
	}
	if c.Check != nil {
		wrong = append(wrong, c.Check(id))
	}
	return errors.Join(wrong...)
}

func (s *Store) start(ctx context.Context, c *Config) (err error) {
	h := s.server.Host()
	if h.Identity().Repaired {
		// It would give the names of its lost writes to new ones.
		return fmt.Errorf("cluster: node %d was repaired, which only nodes without causal and eventual keys can be: replace it by a node with a new number", c.ID)
	}
	if s.causal, err = causal.Start(h, causal.Config{ID: causalGroup}); err != nil {
		return err
	}
	if c.Eventual.ID = eventualGroup; c.Eventual.Logger == nil {
		c.Eventual.Logger = c.Logger
	}
	if s.eventual, err = eventual.Start(h, c.Eventual); err != nil {
		return err
	}
	s.replicas = cmp.Or(c.Eventual.Replicas, min(ring.DefaultReplicas, cmp.Or(len(c.Eventual.Nodes), len(h.Identity().Nodes))))
	s.shards, err = shard.Start(ctx, s.server, shard.Config{Splits: c.Splits, Timeout: c.TxnTimeout})
	return err
}

// Txn runs a function as a transaction on the strong keys, in any shards.
// Transactions are strictly serializable. After a conflict the function is run
// again, so it must have no effects except through t. If it returns an error,
// nothing is changed, and Txn returns that error.
//
// With replicated.ErrUnknown the transaction may have taken effect, or may yet.
// With any other error it has none.
func (s *Store) Txn(ctx context.Context, f func(t *kv.Txn) error) error { return s.shards.Txn(ctx, f) }

// View is Txn for a function that only reads. It takes no locks.
func (s *Store) View(ctx context.Context, f func(t *kv.Txn) error) error {
	return s.shards.View(ctx, f)
}

// Get implements kv.Source. It reads strong keys.
func (s *Store) Get(ctx context.Context, get kv.Op, age time.Duration) (kv.Answer, error) {
	return s.Strong().Get(ctx, get, age)
}

// Strong implements kv.Mixed.
func (s *Store) Strong() kv.Store { return s.shards.Strong() }

// Weak implements kv.Mixed.
func (s *Store) Weak(c kv.Consistency) kv.Weak {
	switch c {
	case kv.Causal:
		return s.causal
	case kv.Eventual:
		return s.eventual
	default:
		return nil
	}
}

// Shards returns the part that has the strong keys, for its limits and the status
// of its nodes. Store.Close closes it.
func (s *Store) Shards() *shard.Store { return s.shards }

// Done returns a channel that is closed when the node has stopped: by Close,
// because it was removed, or because it cannot continue. Close it then.
func (s *Store) Done() <-chan struct{} { return s.done }

// Err returns why the node has stopped, or nil while it runs.
func (s *Store) Err() error {
	select {
	case <-s.done:
		return s.shards.Nodes()[0].Err()
	default:
		return nil
	}
}

// Close stops the node gracefully: it hands over the shards that it leads. When ctx
// ends, it stops at once. Calls that still run get an error.
func (s *Store) Close(ctx context.Context) error {
	err := errors.Join(s.shards.Close(ctx), s.closeBelow())
	s.background.Wait(s.rt)
	return err
}

// Shutdown is [Store.Close], under the name that all services share.
func (s *Store) Shutdown(ctx context.Context) error { return s.Close(ctx) }

// closeBelow stops all that was started before the shards.
func (s *Store) closeBelow() error {
	err := s.server.Close() // first, since it does not wait long for a disk that hangs
	s.closeWeak()
	return err
}

func (s *Store) closeWeak() {
	if s.causal != nil {
		s.causal.Close()
	}
	if s.eventual != nil {
		s.eventual.Close()
	}
}

// closeTimeout is how long Wait waits for Close.
const closeTimeout = 10 * time.Second

// Wait waits until the node has stopped by itself, and returns the reason. When
// ctx ends, it closes the node gracefully, and returns the result of Close. It is
// meant for the end of a main function.
func (s *Store) Wait(ctx context.Context) error {
	select {
	case <-sched.Case(s.rt, s.done):
	case <-sched.Wait(s.rt, ctx.Done()):
	}
	reason := s.Err()
	ctx, cancel := s.rt.WithTimeout(context.WithoutCancel(ctx), closeTimeout)
	defer cancel()
	if err := s.Close(ctx); reason == nil {
		return err
	}
	return reason
}
