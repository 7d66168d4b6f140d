package balance

import (
	"context"

	"github.com/tenet-go/tenet/balance/choose"
)

type (
	// Backend is a server in a pool. It has an Address, and optionally a Weight
	// and a Zone.
	Backend = choose.Backend
	// Policy is an algorithm that picks a backend.
	Policy = choose.Policy
	// Config holds the policy and the settings for slow start, zones, ejection
	// and retries. See [choose.Config].
	Config = choose.Config
	// Status is the state of a backend. See [choose.Status].
	Status = choose.Status
)

const (
	// RoundRobin picks the backends in turn. It is the only policy that ignores
	// weights.
	RoundRobin = choose.RoundRobin
	// WeightedRoundRobin picks each backend in proportion to its weight, and
	// spreads each backend's turns evenly over the round.
	WeightedRoundRobin = choose.WeightedRoundRobin
	// LeastRequests picks the backend with the fewest open requests relative to
	// its weight.
	LeastRequests = choose.LeastRequests
	// PowerOfTwo applies LeastRequests to two randomly chosen backends.
	PowerOfTwo = choose.PowerOfTwo
	// PeakEWMA picks the backend with the lowest product of open requests and
	// latency. The latency is a moving average that rises fast and decays slowly.
	// In a pool of more than 16 backends, the policy compares 8 random ones.
	PeakEWMA = choose.PeakEWMA
	// BoundedHash is consistent hashing with bounded loads: a key maps to the
	// same backend unless that backend has too many open requests.
	BoundedHash = choose.BoundedHash
	// Rendezvous maps a key to the same backend. When a backend is added or
	// removed, only that backend's keys move.
	Rendezvous = choose.Rendezvous
	// Maglev maps a key to the same backend, in constant time. When a backend is
	// added or removed, a few keys of other backends also move.
	Maglev = choose.Maglev
)

// Backends returns backends of equal weight.
func Backends(addresses ...string) []Backend {
	all := make([]Backend, len(addresses))
	for i, address := range addresses {
		all[i].Address = address
	}
	return all
}

type contextKey struct{}

// WithKey returns a context that carries a hash key for the policies
// BoundedHash, Rendezvous and Maglev. These policies send a request with a
// missing or empty key to a random backend.
func WithKey(ctx context.Context, key string) context.Context {
	return context.WithValue(ctx, contextKey{}, hash(key))
}

func hash(key string) uint64 {
	if key == "" {
		return 0
	}
	return choose.Hash(key)
}
