//go:build peers

package main

import (
	"context"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3client"

	"github.com/tenet-go/tenet/bench/internal/etcdcluster"
	"github.com/tenet-go/tenet/internal/loopback"
)

func init() { peerBanks[0] = []bankKind{{"etcd, 1 group, 3 nodes", startEtcd}} }

// etcd is three embedded servers. Its client calls the leader without gRPC.
type etcd struct {
	*etcdcluster.Cluster
	client *clientv3.Client
}

func startEtcd(ctx context.Context, dir string) (bank, error) {
	c, err := etcdcluster.Start(ctx, dir, loopback.Addresses, 0)
	if err != nil {
		return nil, err
	}
	return &etcd{c, v3client.New(c.Leader)}, nil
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

func (e *etcd) Close() error {
	_ = e.client.Close() // without a connection, it returns its context's error
	return e.Cluster.Close()
}
