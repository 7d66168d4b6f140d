package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/rpc"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/syncmap"
	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// node is the part of a Store that runs replicas.
type node struct {
	*Store
	config Config
	server *replicated.Server
	id     machine.NodeID
	logger *slog.Logger
	// first is the replica of shard 0, whose group all nodes are members of. It
	// holds the directory.
	first   *replica
	serving *rpc.Server
	placer  placer
	// fetched is the latest layout from a detour, or nil.
	fetched atomic.Pointer[layout]
	// pins has a heldPin for each ID of callPin, and pinned counts them by shard.
	// snapshots counts the open snapshots.
	pins              syncmap.Map
	pinned, snapshots quota
	// static ends when there is a directory, or the store is closed.
	static    context.Context
	endStatic context.CancelFunc

	localMu sync.Mutex
	local   map[int]*replica
}

// Start starts a node of a store on server. It returns without waiting for
// peers, but transactions wait for them. ctx applies only to startup.
//
// The first node to contact a majority sets the splits permanently. On a node
// with different splits, every call fails with shard.ErrForeign. Its replicas
// still vote, but the first of [Store.Nodes] is not ready, and reports the problem.
func Start(ctx context.Context, server *replicated.Server, c Config) (*Store, error) {
	err := c.Check()
	if server == nil {
		err = errors.Join(err, errors.New("the server is nil, expected one from replicated.Open"))
	} else if err != nil {
		err = server.Host().Retract(err)
	}
	if err != nil {
		return nil, fmt.Errorf("shard: configuration: %w", err)
	}
	c.Splits, c.FirstGroup = slices.Clone(c.Splits), cmp.Or(c.FirstGroup, 1)
	settings := server.Config()
	dial := settings.Client(c.FirstGroup)
	s := newStore(sched.Of(server.Host()), dial, dial.Guard(private.Key{}, nil, server.Host()))
	n := &node{Store: s, config: c, server: server, id: settings.ID, logger: settings.Logger, local: map[int]*replica{}}
	s.node, s.timeout, s.interval = n, cmp.Or(c.Timeout, 2*time.Second), settings.ElectionTimeout
	n.static, n.endStatic = context.WithCancel(s.life)
	s.rt.Track("open snapshots of the store", s.life.Done(), func() int { return n.snapshots.used[0] })
	if err := n.reopen(ctx); err != nil {
		over, cancel := context.WithCancel(ctx)
		cancel()
		_ = s.Close(over) // nothing was done, and nothing is handed over
		return nil, err
	}
	n.first.directoryLog = directoryLog{n}
	s.members = func() []replicated.Member { return n.locate(n.first.node.Members()) }
	s.origin.Store(new(server.Host().Identity().Origin))
	s.publish(directory.Static(c.Splits))
	n.serving = rpc.Serve(server.Host(), callKind(c.FirstGroup), n.serve)
	s.loops.Go(s.rt, n.follow)
	s.loops.Go(s.rt, func() { s.every(s.life, s.interval, n.fetchDirectories) })
	s.loops.Go(s.rt, func() {
		if s.openErr = n.open(); errors.Is(s.openErr, shard.ErrForeign) {
			n.first.problem.Store(&s.openErr)
			n.logger.Error("the node refuses all calls on strong keys", "error", s.openErr)
		}
		if close(s.opened); s.openErr == nil {
			s.spawn(&s.loops, n.manage)
			s.help()
		}
	})
	return s, nil
}

// reopen starts the static shards that still exist, and the replicas that
// handoffs have brought here. They take part in their groups without waiting for
// the directory.
func (n *node) reopen(ctx context.Context) error {
	var numbers []int
	for i := range len(n.config.Splits) + 1 {
		numbers = append(numbers, i)
	}
	for _, group := range n.server.Groups() {
		if number := group - n.config.FirstGroup; number >= shard.MaxShards && number < shard.MaxNumber {
			numbers = append(numbers, int(number))
		}
	}
	for _, number := range numbers {
		err := n.startReplica(number, func(group uint64, r *replica) (*replicated.Node, error) { return n.server.Start(ctx, group, r) })
		if err != nil && (number == 0 || !errors.Is(err, replicated.ErrDestroyed)) {
			return fmt.Errorf("shard: start shard %d: %w", number, err)
		}
	}
	n.first = n.replicaOf(0)
	return nil
}

func (n *node) startReplica(number int, start func(group uint64, r *replica) (*replicated.Node, error)) (err error) {
	r := newReplica()
	r.rt, r.tap, r.number = n.rt, n.tap, number
	r.hasSplits = len(n.config.Splits) > 0
	r.onWait = func() { n.flush(number) }
	r.refreshInterval = n.interval / 2 // well below the timeout of pin
	if r.node, err = start(n.config.FirstGroup+uint64(number), r); err != nil {
		return err
	}
	r.clock.Start(r.node)
	n.rt.TrackFlag("turns to transfer the leadership of a shard", r.node.Done(), r.transferring.Load)
	n.localMu.Lock()
	defer n.localMu.Unlock()
	n.local[number] = r
	return nil
}

// replicaOf returns this process's replica of a shard, or nil.
func (s *Store) replicaOf(number int) *replica {
	if s.node == nil {
		return nil
	}
	s.node.localMu.Lock()
	defer s.node.localMu.Unlock()
	return s.node.local[number]
}

// replicas returns this process's replicas, and their shards in ascending order.
func (s *Store) replicas() (numbers []int, all []*replica) {
	if s.node == nil {
		return nil, nil
	}
	s.node.localMu.Lock()
	defer s.node.localMu.Unlock()
	numbers = slices.Sorted(maps.Keys(s.node.local))
	for _, number := range numbers {
		all = append(all, s.node.local[number])
	}
	return numbers, all
}

// open assigns each static shard its key range, in order, so that the first shard
// arbitrates between nodes with different splits. A directory is founded only
// after all are open.
func (n *node) open() error {
	splits := shard.Splits(n.config.Splits)
	for i := range splits.Shards() {
		r, ctx := n.replicaOf(i), n.static
		if i == 0 {
			ctx = n.life
		}
		if r == nil { // it is gone, so there is a directory
			<-sched.Wait(n.rt, ctx.Done())
			return n.closed(nil)
		}
		place, opened := r.place()
		for !opened {
			_, err := r.do(ctx, shard.Open{Splits: splits, Shard: i})
			if err == nil {
				err = r.node.Read(ctx, func() {})
			}
			if ctx.Err() != nil && n.life.Err() == nil {
				return nil
			}
			if err != nil && (ctx.Err() != nil || r.node.Err() != nil || errors.Is(err, replicated.ErrWitness) || errors.Is(err, replicated.ErrRemoved)) {
				return cmp.Or(r.node.Err(), n.closed(err))
			}
			place, opened = r.place()
		}
		if place.Shard != i || !slices.Equal(place.Splits, splits) {
			return fmt.Errorf("%w: expected shard %d of the splits %q, but the group holds shard %d of the splits %q: give all nodes the same Splits and FirstGroup",
				shard.ErrForeign, i, splits, place.Shard, place.Splits)
		}
	}
	return nil
}

var markDestroyed = sched.NewMark("shard: a replica is destroyed")

// createIntervals is the pause after a replica could not be created.
const createIntervals = 5

// follow creates and destroys replicas as the directory says, and publishes each
// version. When the first group stops here, so do the others.
func (n *node) follow() {
	tended := map[*replica]bool{}
	complete := true // whether the last call of create has succeeded
	for {
		// A disk that is full for a while must not cost a shard one of its replicas.
		var retry <-chan time.Time
		if !complete {
			retry = n.rt.After(createIntervals * n.interval)
		}
		select {
		case <-sched.Case(n.rt, n.first.redirected):
		case <-sched.Case(n.rt, retry):
		case <-sched.Case(n.rt, n.life.Done()):
			return
		case <-sched.Wait(n.rt, n.first.node.Done()):
			if n.table.Load().Version > 0 {
				n.end()
				n.stopReplicas()
			}
			return
		}
		d := n.logged()
		if l := n.ahead(); l != nil {
			d = l.directory
		}
		if d.Version > n.table.Load().Version {
			complete = n.create(d)
			n.publish(d)
			n.endStatic()
		} else if !complete {
			complete = n.create(n.table.Load().Directory)
		}
		d = n.table.Load().Directory
		numbers, replicas := n.replicas()
		for i, r := range replicas {
			if number := numbers[i]; number != 0 && d.Gone(number) {
				n.destroy(number, r)
				delete(tended, r)
			} else if !tended[r] {
				tended[r] = true
				n.spawn(&n.loops, func() { n.tend(number, r) })
			}
		}
	}
}

// create starts the new replicas, in the ascending order that Server.Create needs.
// After a restart the directory is replayed, and names some that were destroyed.
// It returns false at the first failure: once a higher number exists, the host
// takes the failed one for destroyed.
func (n *node) create(d *directory.Directory) (complete bool) {
	for _, sh := range d.Shards() {
		if !slices.Contains(sh.Nodes, n.id) || n.replicaOf(sh.Number) != nil {
			continue
		}
		err := n.startReplica(sh.Number, func(group uint64, r *replica) (*replicated.Node, error) {
			return n.server.Create(n.life, group, sh.Nodes, r)
		})
		if err != nil && n.life.Err() == nil && !errors.Is(err, replicated.ErrDestroyed) {
			n.logger.Error("cannot create a replica", "shard", sh.Number, "error", err)
			return false
		}
	}
	return true
}

// destroy stops a replica that is gone. It deletes the files only on the authority
// of this node's own log.
func (n *node) destroy(number int, r *replica) {
	n.rt.Reach(markDestroyed)
	if stop(r); !n.logged().Gone(number) {
		return
	}
	if err := n.server.Destroy(n.life, n.config.FirstGroup+uint64(number)); err != nil {
		if n.life.Err() == nil { // the next version of the directory retries it
			n.logger.Error("cannot destroy a replica", "shard", number, "error", err)
		}
		return
	}
	n.localMu.Lock()
	defer n.localMu.Unlock()
	delete(n.local, number)
}

// stop stops a replica immediately.
func stop(r *replica) {
	over, cancel := context.WithCancel(context.Background())
	cancel()
	_ = r.node.Close(over) // calls in flight report their own errors
}

func (n *node) stopReplicas() {
	_, replicas := n.replicas()
	n.together(len(replicas), func(i int) { stop(replicas[i]) })
}
