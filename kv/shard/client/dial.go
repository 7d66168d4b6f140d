package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/pinning"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/replicated"
)

// layout is what a client in another process needs to know about a store.
type layout struct {
	timeout, interval time.Duration
	members           []replicated.Member
	// directory is nil if the node has none that is newer than the client's.
	directory *directory.Directory
}

func (l *layout) appendTo(b []byte) []byte {
	b = wire.AppendUint(wire.AppendUints(b, uint64(l.timeout), uint64(l.interval)), len(l.members))
	for _, m := range l.members {
		b = wire.AppendString(wire.AppendUint(b, m.ID), m.Address)
	}
	if l.directory != nil {
		d := *l.directory
		d.Outboxes = nil // only nodes need them
		b = wire.AppendString(b, string(d.AppendTo(nil)))
	}
	return b
}

func decodeLayout(b []byte) (*layout, error) {
	r := wire.NewReader(b)
	duration := func(what string) time.Duration {
		return min(max(time.Duration(r.Uvarint(what)), time.Millisecond), time.Hour)
	}
	l := &layout{timeout: duration("timeout"), interval: duration("election timeout")}
	for range r.CountOf("number of members", 2) {
		l.members = append(l.members, replicated.Member{ID: r.Node(), Address: r.String("address")})
	}
	if r.More() {
		var err error
		if l.directory, err = directory.Decode(r.String("directory")); err != nil {
			r.Fail("%v", err)
		}
	}
	return wire.Finish(r, "decode a layout", l)
}

// Dial returns a client of a store that runs in other processes, given the
// addresses of some of its nodes. It returns when one node has responded, when
// ctx ends, or when all nodes reject the client. c.Group is Config.FirstGroup.
//
// The client has no replicas. It follows the store's map and membership, and
// sends each request to the nodes of its shard, or through the given addresses if
// it reaches no node directly, as behind a load balancer. It stays with its store as a
// [replicated.Client] does. If the store is recovered, or restored at most of its
// addresses, the client stops, and calls fail with replicated.ErrClosed.
func Dial(ctx context.Context, addresses []string, c replicated.ClientConfig) (*Store, error) {
	if len(addresses) == 0 {
		return nil, errors.New("shard: no address to dial")
	}
	s, open := newClient(addresses, c, c.Guard(private.Key{}, addresses, nil))
	if open(ctx); s.openErr != nil {
		s.end()
		s.calls.Close()
		return nil, fmt.Errorf("shard: dial: %w", s.openErr)
	}
	return s, nil
}

// Connect is like [Dial], but returns immediately. Calls wait until a node has
// responded, and Layout is empty until then.
func Connect(addresses []string, c replicated.ClientConfig) *Store {
	return ConnectGuarded(private.Key{}, c.Guard(private.Key{}, addresses, nil), addresses, c)
}

// ConnectGuarded is for Tenet's own services. It is [Connect] with the guard that the
// caller's other connections have.
func ConnectGuarded(_ private.Key, guard *pinning.Guard, addresses []string, c replicated.ClientConfig) *Store {
	s, open := newClient(addresses, c, guard)
	s.loops.Go(s.rt, func() { open(s.life) })
	return s
}

// newClient returns a client, and a function that fetches its first layout.
func newClient(addresses []string, c replicated.ClientConfig, guard *pinning.Guard) (s *Store, open func(context.Context)) {
	c.Group, addresses = max(c.Group, 1), slices.Clone(addresses)
	s = newStore(sched.Of(c.Network), c, guard)
	var members atomic.Pointer[[]replicated.Member]
	members.Store(new([]replicated.Member))
	s.members = func() []replicated.Member { return slices.Clone(*members.Load()) }
	s.publish(new(directory.Directory))
	return s, func(ctx context.Context) {
		defer close(s.opened)
		l, err := s.firstLayout(ctx, addresses)
		if s.openErr = err; err != nil {
			return
		}
		s.findProxies(ctx, addresses, slices.Clone(l.members))
		members.Store(&l.members)
		s.timeout, s.interval = l.timeout, l.interval
		s.publish(l.directory)
		s.spawn(&s.loops, func() { s.followLayout(addresses, &members) })
		s.spawn(&s.loops, s.sweep)
		s.spawn(&s.loops, s.followAddresses)
		if s.proxies.Load() != nil {
			s.spawn(&s.loops, s.probeMembers)
		}
	}
}

var errRestored = replicated.ErrReplaced

// fetchLayout fails with errRestored at a node of another origin, whose versions,
// shard numbers and eras are unrelated to those of this process.
func (s *Store) fetchLayout(ctx context.Context, address string, next uint64) (*layout, error) {
	response, err := s.calls.Call(ctx, address, wire.AppendUint([]byte{callOriginLayout}, next))
	if err != nil {
		return nil, err
	}
	r := wire.NewReader(response)
	origin, l := r.String("origin"), r.String("layout")
	if err := r.End(); err != nil {
		return nil, fmt.Errorf("decode a layout: %w", err)
	}
	if s.origin.CompareAndSwap(nil, &origin); *s.origin.Load() != origin {
		return nil, errRestored
	}
	return decodeLayout([]byte(l))
}

func (s *Store) firstLayout(ctx context.Context, addresses []string) (*layout, error) {
	last := errors.New("no node has responded")
	for pause := time.Millisecond; ; pause = min(2*pause, time.Second) {
		refusals := 0
		for _, address := range addresses {
			l, err := s.fetchLayout(ctx, address, 0)
			if err == nil && l.directory != nil {
				return l, nil
			}
			s.calls.Redial(address) // it may be that of a load balancer
			if ctx.Err() == nil && !pinning.Refused(last) {
				last = err
			}
			if errors.Is(err, transport.OtherCluster) || errors.Is(err, transport.NoCommonVersion) || errors.Is(err, transport.WrongRole) {
				refusals++
			}
		}
		if refusals == len(addresses) {
			return nil, last
		}
		select {
		case <-sched.Case(s.rt, s.rt.After(pause)):
		case <-sched.Wait(s.rt, ctx.Done()):
			return nil, errors.Join(ctx.Err(), last)
		}
	}
}

// followLayout polls the nodes in turn, so that one that is stale or silent delays
// the client for only one call. The client's directory never goes back (S12).
func (s *Store) followLayout(seeds []string, members *atomic.Pointer[[]replicated.Member]) {
	for turn, failures := s.rt.Rand().IntN(1<<20), 0; s.life.Err() == nil; turn++ {
		proxied := s.proxies.Load() != nil
		addresses := seeds
		if !proxied {
			addresses = slices.Concat(seeds, addressesOf(*members.Load()))
		}
		address := addresses[turn%len(addresses)]
		t := s.table.Load()
		attempt, cancel := s.attempt(s.life, failures/len(addresses))
		l, err := s.fetchLayout(attempt, address, t.Version+1)
		// Behind a proxy, only a new connection leads to the next node. An idle client
		// does not pay for one in each turn.
		if proxied && (err != nil || turn%proxyTurns == 0) {
			s.calls.Redial(address)
		}
		if cancel(); err != nil {
			if errors.Is(err, pinning.ErrReplaced) {
				s.fail(errRestored)
				s.disconnect()
			}
			failures++
			_ = s.backOff(s.life, t, failures) // the loop ends if it fails
			continue
		}
		// Members that a stale node does not know are kept while they hold replicas.
		for _, m := range *members.Load() {
			holds := func(sh directory.Shard) bool { return slices.Contains(sh.Nodes, m.ID) }
			if !slices.ContainsFunc(l.members, func(other replicated.Member) bool { return other.ID == m.ID }) && slices.ContainsFunc(t.Serving, holds) {
				l.members = append(l.members, m)
			}
		}
		members.Store(&l.members)
		s.guard.SetMembers(addressesOf(l.members))
		if failures = 0; l.directory != nil && l.directory.Version > t.Version {
			s.publish(l.directory)
		}
	}
}
