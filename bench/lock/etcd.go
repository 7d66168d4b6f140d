package bench

import (
	"context"
	"errors"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3client"

	"github.com/tenet-go/tenet/bench/internal/etcdcluster"
	"github.com/tenet-go/tenet/internal/loopback"
)

type etcd struct{ *etcdcluster.Cluster }

func startEtcd(ctx context.Context, dir string) (service, error) {
	c, err := etcdcluster.Start(ctx, dir, loopback.Addresses, 0)
	return &etcd{c}, err
}

func (e *etcd) client(context.Context) (locker, error) {
	c := v3client.New(e.Leader)
	s, err := concurrency.NewSession(c, concurrency.WithTTL(int(ttl.Seconds())))
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return &etcdClient{c, s}, nil
}

type etcdClient struct {
	*clientv3.Client
	session *concurrency.Session
}

func (c *etcdClient) lock(ctx context.Context, name string) (func() error, error) {
	m := concurrency.NewMutex(c.session, name)
	if err := m.Lock(ctx); err != nil {
		return nil, err
	}
	return func() error { return m.Unlock(ctx) }, nil
}

// Close ends the session. A client that calls functions of a server returns the
// end of its own context as an error.
func (c *etcdClient) Close() error {
	err := c.session.Close()
	if closed := c.Client.Close(); !errors.Is(closed, context.Canceled) {
		err = errors.Join(err, closed)
	}
	return err
}
