// Package etcdcluster runs three embedded etcd servers, for Tenet's own tests
// and benchmarks.
package etcdcluster

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"path/filepath"
	"sync"

	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"go.uber.org/zap"

	"github.com/tenet-go/tenet/bench/internal/drive"
)

const nodes = 3

// Cluster is a running cluster. Calls to its Leader bypass gRPC.
type Cluster struct {
	Leader *etcdserver.EtcdServer
	nodes  []*embed.Etcd
}

// Start starts the servers in dir, on loopback addresses that it gets from
// addresses, and waits for a leader. A quota of 0 bytes means etcd's default.
func Start(ctx context.Context, dir string, addresses func(int) ([]string, error), quota int64) (*Cluster, error) {
	listen, err := addresses(2 * nodes)
	if err != nil {
		return nil, err
	}
	c := &Cluster{}
	for i := range nodes {
		config := embed.NewConfig()
		config.Name = fmt.Sprint("node", i+1)
		config.Dir, config.QuotaBackendBytes = filepath.Join(dir, config.Name), quota
		config.ListenPeerUrls = []url.URL{{Scheme: "http", Host: listen[i]}}
		config.ListenClientUrls = []url.URL{{Scheme: "http", Host: listen[nodes+i]}}
		config.AdvertisePeerUrls, config.AdvertiseClientUrls = config.ListenPeerUrls, config.ListenClientUrls
		config.InitialCluster = fmt.Sprintf("node1=http://%s,node2=http://%s,node3=http://%s", listen[0], listen[1], listen[2])
		config.ZapLoggerBuilder = embed.NewZapLoggerBuilder(zap.NewNop())
		node, err := embed.StartEtcd(config)
		if err != nil {
			return nil, errors.Join(err, c.Close())
		}
		c.nodes = append(c.nodes, node)
	}
	for _, node := range c.nodes {
		select {
		case <-node.Server.ReadyNotify():
		case err := <-node.Err():
			return nil, errors.Join(errors.New("etcd stopped while starting"), err, c.Close())
		case <-ctx.Done():
			return nil, errors.Join(ctx.Err(), c.Close())
		}
	}
	i, err := drive.Leader(ctx, c.nodes, func(n *embed.Etcd) bool { return n.Server.Leader() == n.Server.MemberID() })
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	c.Leader = c.nodes[i].Server
	return c, nil
}

// Close stops all nodes concurrently, because a leader that stops alone first
// transfers its leadership.
func (c *Cluster) Close() error {
	var all sync.WaitGroup
	for _, node := range c.nodes {
		all.Go(node.Close)
	}
	all.Wait()
	return nil
}
