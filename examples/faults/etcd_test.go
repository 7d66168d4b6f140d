package faults

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/tenet-go/tenet/faulttest"
)

const local = "http://127.0.0.1:"

type etcdClient struct{ *clientv3.Client }

func connectEtcd(_ context.Context, n *faulttest.Node) (etcdClient, error) {
	c, err := clientv3.New(clientv3.Config{Endpoints: []string{local + n.Port("client")}, Logger: zap.NewNop()})
	return etcdClient{c}, err
}

func (c etcdClient) Write(ctx context.Context, key, value int) error {
	_, err := c.Put(ctx, strconv.Itoa(key), strconv.Itoa(value))
	return err
}

func (c etcdClient) Read(ctx context.Context, key int) (int, error) {
	r, err := c.Get(ctx, strconv.Itoa(key))
	if err != nil || len(r.Kvs) == 0 {
		return 0, err
	}
	return strconv.Atoi(string(r.Kvs[0].Value))
}

func etcd(n *faulttest.Node) []string {
	var members []string
	for _, m := range n.Cluster {
		members = append(members, fmt.Sprintf("m%d=%s", m.ID, local+m.ProxyPort("peer")))
	}
	return []string{"etcd", "--name", fmt.Sprint("m", n.ID), "--data-dir", "data", "--initial-cluster", strings.Join(members, ","),
		"--listen-client-urls", local + n.Port("client"), "--advertise-client-urls", local + n.Port("client"),
		"--listen-peer-urls", local + n.Port("peer"), "--initial-advertise-peer-urls", local + n.ProxyPort("peer")}
}

func TestEtcd(t *testing.T) {
	needServers(t)
	faults := []faulttest.Fault{faulttest.Kill, faulttest.KillAll, faulttest.Pause, faulttest.Partition}
	faulttest.Check(t, faulttest.Config{Nodes: 3, Command: etcd, Workload: faulttest.Register(connectEtcd), Faults: faults})
}
