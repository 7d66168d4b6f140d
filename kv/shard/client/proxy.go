package client

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/rpc"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/replicated"
)

// A client may have only the address of a proxy, such as a load balancer, and be unable
// to reach the members' own addresses. A call that tried one of those would wait for a
// timeout. So if no given address is a member's, the client sends its requests to the
// given addresses, until a member has responded at its own.

const (
	// firstProbeTimeout is how long a new client waits for that response. A client that
	// gets it in time never uses its proxies for a request.
	firstProbeTimeout = 250 * time.Millisecond
	// maxProbed is how many members are tried at once.
	maxProbed = 3
	// proxyTurns is for how many polls of the layout one connection to a proxy is used.
	// Its node may be stale, and not know that.
	proxyTurns = 4
)

// UsesProxies is for Tenet's own services. It reports whether the client can use only
// the addresses that it was given, as far as it knows.
func (s *Store) UsesProxies(private.Key) bool { return s.proxies.Load() != nil }

// findProxies begins to use the given addresses as proxies, unless the client reaches a
// member directly.
func (s *Store) findProxies(ctx context.Context, given []string, members []replicated.Member) {
	isGiven := func(m replicated.Member) bool { return slices.Contains(given, m.Address) }
	if len(members) == 0 || slices.ContainsFunc(members, isGiven) {
		return
	}
	ctx, cancel := s.rt.WithTimeout(ctx, firstProbeTimeout)
	defer cancel()
	if !s.reachesAny(ctx, members) {
		s.proxies.Store(&given)
	}
}

// probeMembers ends the use of proxies as soon as a member responds at its own address.
func (s *Store) probeMembers() {
	ctx, stop := context.WithCancel(s.life)
	defer stop()
	s.every(ctx, s.interval, func() {
		attempt, cancel := s.attempt(ctx, 0)
		defer cancel()
		if s.reachesAny(attempt, s.members()) {
			s.proxies.Store(nil)
			s.readdressRoutes()
			stop()
		}
	})
}

// reachesAny reports whether one of a few random members responds. It reorders members.
func (s *Store) reachesAny(ctx context.Context, members []replicated.Member) bool {
	s.rt.Rand().Shuffle(len(members), func(i, j int) { members[i], members[j] = members[j], members[i] })
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	reached := make([]bool, min(len(members), maxProbed))
	s.together(len(reached), func(i int) {
		// The guard connects only to a node of this store.
		_, err := s.calls.Call(ctx, members[i].Address, wire.AppendUint([]byte{callLayout}, 0))
		if err == nil {
			reached[i] = true
			cancel() // one is enough
		}
	})
	return slices.Contains(reached, true)
}

// proxyHolders returns the proxies as members with the ID 0, or nil if there are none.
func (s *Store) proxyHolders() (holders []replicated.Member) {
	if proxies := s.proxies.Load(); proxies != nil {
		for _, address := range *proxies {
			holders = append(holders, replicated.Member{Address: address})
		}
	}
	return holders
}

// callProxy makes a call through a proxy. Each shard has a connection of its own, which
// is replaced until it leads to a node that serves that shard.
func (r *route) callProxy(ctx context.Context, address string, request []byte) ([]byte, error) {
	r.mu.Lock()
	if r.proxyCalls == nil && !r.closed {
		r.proxyCalls = r.store.newCalls()
	}
	calls := r.proxyCalls
	r.mu.Unlock()
	if calls == nil {
		return nil, rpc.ErrClosed
	}
	begun := r.store.rt.Now()
	response, err := calls.Call(ctx, address, request)
	if err != nil && !errors.Is(err, context.Canceled) {
		calls.RedialAfter(ctx, address, begun, err)
	}
	return response, err
}
