package bench

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"sync"

	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// tenet is a cluster of package replicated. Clients are in the process of the
// leader, as those of etcd are.
type tenet struct {
	nodes    []*replicated.Node
	services []*client.Service
	leader   int
}

func startTenet(ctx context.Context, dir string) (service, error) {
	listen, err := loopback.Addresses(nodes)
	if err != nil {
		return nil, err
	}
	peers := replicated.Peers{}
	for i, address := range listen {
		peers[machine.NodeID(i+1)] = address
	}
	t := &tenet{leader: -1}
	for _, id := range peers.IDs() {
		s := client.NewService()
		node, err := replicated.Start(ctx, s, replicated.Config{ID: id, Dir: filepath.Join(dir, fmt.Sprint(id)), Peers: peers})
		if err != nil {
			return nil, errors.Join(err, t.Close())
		}
		t.nodes, t.services = append(t.nodes, node), append(t.services, s)
	}
	err = await(ctx, "tenet: elect a leader", func() bool {
		for i, node := range t.nodes {
			if status, err := node.Status(); err == nil && status.Role == "leader" {
				t.leader = i
			}
		}
		return t.leader >= 0
	})
	if err != nil {
		return nil, errors.Join(err, t.Close())
	}
	return t, nil
}

func (t *tenet) client(context.Context) (locker, error) {
	l, err := client.New(t.services[t.leader].At(t.nodes[t.leader]), client.Config{TTL: ttl})
	return tenetClient{l}, err
}

func (t *tenet) Close() error {
	var all sync.WaitGroup
	errs := make([]error, len(t.nodes))
	for i, node := range t.nodes {
		all.Go(func() { errs[i] = node.Close(context.Background()) })
	}
	all.Wait()
	return errors.Join(errs...)
}

type tenetClient struct{ *client.Locks }

func (c tenetClient) lock(ctx context.Context, name string) (func() error, error) {
	h, err := c.Lock(ctx, name)
	if err != nil {
		return nil, err
	}
	return func() error { return h.Unlock(ctx) }, nil
}

func (c tenetClient) Close() error { return c.Locks.Close(context.Background()) }
