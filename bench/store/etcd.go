//go:build peers

package main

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

func init() { peerBanks[0] = []bankKind{{"etcd, 1 group, 3 nodes", startEtcd}} }

// etcd is three embedded servers. Its client calls the leader without gRPC.
type etcd struct {
	nodes  []*embed.Etcd
	client *clientv3.Client
}

func startEtcd(ctx context.Context, dir string) (bank, error) {
	const nodes = 3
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
		c := embed.NewConfig()
		c.Name = fmt.Sprint("node", i+1)
		c.Dir, c.InitialCluster = filepath.Join(dir, c.Name), strings.Join(members, ",")
		c.ListenPeerUrls, c.ListenClientUrls = []url.URL{{Scheme: "http", Host: listen[i]}}, []url.URL{{Scheme: "http", Host: listen[nodes+i]}}
		c.AdvertisePeerUrls, c.AdvertiseClientUrls = c.ListenPeerUrls, c.ListenClientUrls
		c.ZapLoggerBuilder = embed.NewZapLoggerBuilder(zap.NewNop())
		node, err := embed.StartEtcd(c)
		if err != nil {
			return nil, errors.Join(err, e.Close())
		}
		e.nodes = append(e.nodes, node)
	}
	for {
		for _, node := range e.nodes {
			if node.Server.Leader() == node.Server.MemberID() {
				e.client = v3client.New(node.Server)
				return e, nil
			}
		}
		if err := sleep(ctx, poll); err != nil {
			return nil, errors.Join(err, e.Close())
		}
	}
}

// update reads both keys in one request, and writes them in a Txn that compares
// their revisions.
func (e *etcd) update(ctx context.Context, keys [2]string, change func([2]string) [2]string) (tries int, err error) {
	_, err = concurrency.NewSTM(e.client, func(t concurrency.STM) error {
		tries++
		t.Get(keys[:]...)
		values := change([2]string{t.Get(keys[0]), t.Get(keys[1])})
		t.Put(keys[0], values[0])
		t.Put(keys[1], values[1])
		return nil
	}, concurrency.WithAbortContext(ctx), concurrency.WithIsolation(concurrency.Serializable))
	return tries, err
}

// Close stops all nodes at the same time, because a leader that stops alone
// looks for a successor.
func (e *etcd) Close() error {
	if e.client != nil {
		_ = e.client.Close() // without a connection, it says that its context has ended
	}
	var all sync.WaitGroup
	for _, node := range e.nodes {
		all.Go(node.Close)
	}
	all.Wait()
	return nil
}
