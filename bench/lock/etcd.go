package bench

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"path/filepath"
	"strings"
	"sync"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3client"
	"go.uber.org/zap"

	"github.com/tenet-go/tenet/internal/loopback"
)

// etcd is a cluster of embedded servers. Clients call the leader by functions, and
// not by gRPC.
type etcd struct {
	nodes  []*embed.Etcd
	leader *embed.Etcd
}

func startEtcd(ctx context.Context, dir string) (service, error) {
	listen, err := loopback.Addresses(2 * nodes)
	if err != nil {
		return nil, err
	}
	var members []string
	for i, address := range listen[:nodes] {
		members = append(members, fmt.Sprintf("node%d=http://%s", i+1, address))
	}
	e := &etcd{}
	for i := range nodes {
		config := embed.NewConfig()
		config.Name = fmt.Sprintf("node%d", i+1)
		config.Dir = filepath.Join(dir, config.Name)
		config.ListenPeerUrls = []url.URL{{Scheme: "http", Host: listen[i]}}
		config.AdvertisePeerUrls = config.ListenPeerUrls
		config.ListenClientUrls = []url.URL{{Scheme: "http", Host: listen[nodes+i]}}
		config.AdvertiseClientUrls = config.ListenClientUrls
		config.InitialCluster = strings.Join(members, ",")
		config.ZapLoggerBuilder = embed.NewZapLoggerBuilder(zap.NewNop())
		node, err := embed.StartEtcd(config)
		if err != nil {
			return nil, errors.Join(err, e.Close())
		}
		e.nodes = append(e.nodes, node)
	}
	err = await(ctx, "etcd: elect a leader", func() bool {
		for _, node := range e.nodes {
			if node.Server.Leader() == node.Server.MemberID() {
				e.leader = node
			}
		}
		return e.leader != nil
	})
	if err != nil {
		return nil, errors.Join(err, e.Close())
	}
	return e, nil
}

func (e *etcd) client(context.Context) (locker, error) {
	c := v3client.New(e.leader.Server)
	s, err := concurrency.NewSession(c, concurrency.WithTTL(int(ttl.Seconds())))
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return &etcdClient{c, s}, nil
}

// Close stops all nodes at the same time, because a leader that stops alone looks
// for a successor.
func (e *etcd) Close() error {
	var all sync.WaitGroup
	for _, node := range e.nodes {
		all.Go(node.Close)
	}
	all.Wait()
	return nil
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
