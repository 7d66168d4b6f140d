package bench

import (
	"context"

	"github.com/tenet-go/tenet/bench/internal/tenetcluster"
	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/lock/client"
)

// tenet's clients run in the leader's process, as etcd's do.
type tenet struct {
	*tenetcluster.Cluster[*client.Service]
}

func startTenet(ctx context.Context, dir string) (service, error) {
	c, err := tenetcluster.Start(ctx, dir, loopback.Addresses, client.NewService)
	return &tenet{c}, err
}

func (t *tenet) client(context.Context) (locker, error) {
	l, err := client.New(t.App.At(t.Leader), client.Config{TTL: ttl})
	return tenetClient{l}, err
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
