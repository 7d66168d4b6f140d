package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/bench/internal/drive"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/kv"
	causal "github.com/tenet-go/tenet/kv/causal/group"
	eventual "github.com/tenet-go/tenet/kv/eventual/group"
)

var value = strings.Repeat("v", 256)

// node is where a client puts and gets.
type node interface {
	put(ctx context.Context, key string) error
	// get returns the values of a key.
	get(ctx context.Context, key string) ([]string, error)
}

// weak makes the calls of a kv.Map that is Eventual or Causal.
type weak struct{ kv.Weak }

func (w weak) put(ctx context.Context, key string) error {
	return w.Write(ctx, kv.Write{Key: key, Value: value, Blind: true})
}

func (w weak) get(ctx context.Context, key string) ([]string, error) {
	found, err := w.Read(ctx, key)
	return found.Values, err
}

// strong makes the calls of a kv.Map that is Strong.
type strong struct{ kv.Store }

func (s strong) put(ctx context.Context, key string) error {
	_, err := s.Txn(ctx, kv.Txn{Then: []kv.Op{kv.Put(key, value)}})
	return err
}

func (s strong) get(ctx context.Context, key string) ([]string, error) {
	found, err := s.Get(ctx, kv.Get(kv.Span{Key: key}), 0)
	if err != nil || len(found.Results[0].Pairs) == 0 {
		return nil, err
	}
	return []string{found.Results[0].Pairs[0].Value}, nil
}

// consistency starts a kind of store on each server of a cluster.
type consistency struct {
	name string
	// sessions says that each client has a session.
	sessions bool
	start    func(ctx context.Context, c *cluster) ([]node, error)
}

var (
	eventually = consistency{"eventual", false, func(_ context.Context, c *cluster) ([]node, error) {
		return startWeak(c, func(h *host.Host) (*eventual.Store, error) { return eventual.Start(h, eventual.Config{}) })
	}}
	causally = consistency{"causal", true, func(_ context.Context, c *cluster) ([]node, error) {
		return startWeak(c, func(h *host.Host) (*causal.Store, error) { return causal.Start(h, causal.Config{}) })
	}}
	strongly = consistency{"strong", false, func(ctx context.Context, c *cluster) (nodes []node, err error) {
		stores, err := c.shards(ctx)
		for _, s := range stores {
			nodes = append(nodes, strong{s.Strong()})
		}
		return nodes, err
	}}
)

func startWeak[S interface {
	kv.Weak
	Close()
}](c *cluster, start func(*host.Host) (S, error)) (nodes []node, err error) {
	for _, server := range c.servers {
		s, err := start(server.Host())
		if err != nil {
			return nil, err
		}
		nodes = append(nodes, weak{s})
		c.stops = append(c.stops, func() error { s.Close(); return nil })
	}
	return nodes, nil
}

// store is a cluster with one consistency. Client i is at node i modulo nodes.
type store struct {
	*cluster
	consistency
	nodes []node
	keys  []string
}

// with starts a store, calls f, and stops the store.
func (k consistency) with(ctx context.Context, dir string, how setup, f func(*store) error) error {
	c, err := how.open(dir)
	if err != nil {
		return err
	}
	starting, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	s := &store{cluster: c, consistency: k}
	if s.nodes, err = k.start(starting, c); err == nil {
		err = f(s)
	}
	if err = errors.Join(err, c.Close()); err != nil {
		return fmt.Errorf("%s, %d nodes: %w", k.name, how.nodes, err)
	}
	return nil
}

// load lets clients make a call at their nodes. With sessions, a turn lasts until
// every node shows all that any client has seen: a causal put returns before it
// is replicated, and a backlog must not count as speed.
func (s *store) load(clients int, call func(ctx context.Context, at node, client int) error) load {
	if !s.sessions {
		return load{clients: clients, call: func(ctx context.Context, i int) error { return call(ctx, s.nodes[i%len(s.nodes)], i) }}
	}
	sessions := make([]kv.Session, clients)
	return load{
		clients: clients,
		call: func(ctx context.Context, i int) error {
			return call(kv.WithSession(ctx, &sessions[i]), s.nodes[i%len(s.nodes)], i)
		},
		finish: func(ctx context.Context) error {
			var all kv.Session
			for i := range sessions {
				all.See(sessions[i].Seen())
			}
			return drive.Together(ctx, len(s.nodes), func(ctx context.Context, i int) error {
				_, err := s.nodes[i].get(kv.WithSession(ctx, &all), s.keys[0])
				return err
			})
		},
	}
}

// fill puts so many keys.
func (s *store) fill(ctx context.Context, count int) error {
	const clients = 512
	s.keys = keyNames(count)
	_, err := s.load(clients, func(ctx context.Context, at node, client int) (err error) {
		for i := client; i < count && err == nil; i += clients {
			err = at.put(ctx, s.keys[i])
		}
		return err
	}).run(ctx, 0)
	if err != nil {
		return fmt.Errorf("put %d keys: %w", count, err)
	}
	return nil
}

func (s *store) put(ctx context.Context, at node, _ int) error {
	return at.put(ctx, s.keys[rand.IntN(len(s.keys))])
}

func (s *store) get(ctx context.Context, at node, _ int) error {
	key := s.keys[rand.IntN(len(s.keys))]
	values, err := at.get(ctx, key)
	if err == nil && (len(values) == 0 || values[0] != value) {
		err = fmt.Errorf("%s has the values %.20q, expected the one that was put", key, values)
	}
	return err
}

// keys measures one store after the other, so that the CPU time of the process is
// that of one.
func (b *bench) keys(ctx context.Context) error {
	b.heading(3, slices.Concat([]string{"nodes", "load", "consistency"}, sampleColumns)...)
	for _, nodes := range []int{3, 9} {
		var t table
		for _, k := range []consistency{eventually, causally, strongly} {
			if !b.wants(fmt.Sprint(k.name, " ", nodes)) {
				continue
			}
			err := k.with(ctx, b.dir, setup{nodes: nodes}, func(s *store) error { return b.putsAndGets(ctx, s, &t) })
			if err != nil {
				return err
			}
		}
		t.print(b.out)
	}
	return nil
}

func (b *bench) putsAndGets(ctx context.Context, s *store, t *table) error {
	if err := s.fill(ctx, 10_000); err != nil {
		return err
	}
	for _, call := range []struct {
		name string
		f    func(context.Context, node, int) error
	}{{"put", s.put}, {"get", s.get}} {
		for _, n := range []int{1, 16, 256} {
			name := call.name + ", " + clients(n)
			got, err := b.measure(ctx, s.load(n, call.f))
			if err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
			t.add(fmt.Sprint(len(s.nodes), " | ", name), fmt.Sprint(s.name, " | ", got))
		}
	}
	return nil
}
