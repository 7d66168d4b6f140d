package register

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strconv"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/tenet-go/tenet/bench/internal/etcdcluster"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/quorum"
)

const (
	// nodeCount is the size of a cluster.
	nodeCount = 3
	// keyCount is the number of registers, and of keys in etcd.
	keyCount = 16
)

// cluster is three nodes in this process. They communicate by TCP on loopback, and each
// keeps its data in its own folder.
type cluster interface {
	// Increment adds 1 to the number of a key, in one atomic step. A majority of the
	// nodes has the new number on disk when it returns. Each key has one caller at a
	// time.
	Increment(ctx context.Context, key int) error
	// Read returns the number of a key. It sees all increments that returned before.
	Read(ctx context.Context, key int) (int, error)
	Close() error
}

// systems are what is compared. start returns a cluster that is ready.
var systems = []struct {
	name  string
	start func(ctx context.Context, dir string) (cluster, error)
}{
	{"tenet", func(ctx context.Context, dir string) (cluster, error) { return startTenet(ctx, dir, 1) }},
	{"tenet-spread", func(ctx context.Context, dir string) (cluster, error) { return startTenet(ctx, dir, nodeCount) }},
	{"etcd", startEtcd},
}

// startTimeout is how long a cluster may take to start.
const startTimeout = time.Minute

// tenet has one register for each key, which is used at one of its nodes.
type tenet struct {
	hosts     []*host.Host
	registers [keyCount]*group.Register[int]
}

// startTenet starts a cluster in which clients are at this many nodes.
func startTenet(ctx context.Context, dir string, used int) (cluster, error) {
	listen, err := loopback.Addresses(nodeCount)
	if err != nil {
		return nil, err
	}
	peers := map[machine.NodeID]string{}
	for i, address := range listen {
		peers[machine.NodeID(i+1)] = address
	}
	nodes, err := quorum.Majority(1, 2, 3)
	if err != nil {
		return nil, err
	}
	c := &tenet{}
	for i := range nodeCount {
		h, err := host.Open(host.Config{
			ID: machine.NodeID(i + 1), Cluster: "benchmark", Dir: filepath.Join(dir, fmt.Sprint(i+1)), Listen: listen[i], Peers: peers,
		})
		if err != nil {
			return nil, errors.Join(err, c.Close())
		}
		c.hosts = append(c.hosts, h)
		for key := range keyCount {
			r, err := group.Open[int](h, group.Config{Group: uint64(key + 1), Nodes: nodes})
			if err == nil {
				err = r.Join(ctx)
			}
			if err != nil {
				return nil, errors.Join(err, c.Close())
			}
			if key%used == i {
				c.registers[key] = r
			}
		}
	}
	return c, nil
}

func (c *tenet) Increment(ctx context.Context, key int) error {
	return c.registers[key].Update(ctx, func(n int) (int, error) { return n + 1, nil })
}

func (c *tenet) Read(ctx context.Context, key int) (int, error) { return c.registers[key].Read(ctx) }

func (c *tenet) Close() error {
	var errs []error
	for _, h := range c.hosts {
		errs = append(errs, h.Close())
	}
	return errors.Join(errs...)
}

// etcd is a cluster of embedded servers. Requests go to the leader by a function call,
// not by gRPC.
type etcd struct {
	*etcdcluster.Cluster
	// known is what the client of each key knows from its last transaction. So it
	// need not read the number before it changes it.
	known [keyCount]struct {
		number   int
		revision int64
	}
}

func startEtcd(ctx context.Context, dir string) (cluster, error) {
	c, err := etcdcluster.Start(ctx, dir, loopback.Addresses, 0)
	return &etcd{Cluster: c}, err
}

// Increment is one transaction: if the key is as it was, it gets the next number.
func (c *etcd) Increment(ctx context.Context, key int) error {
	k, known := []byte(strconv.Itoa(key)), &c.known[key]
	answer, err := c.Leader.Txn(ctx, &etcdserverpb.TxnRequest{
		Compare: []*etcdserverpb.Compare{{
			Key: k, Target: etcdserverpb.Compare_MOD, Result: etcdserverpb.Compare_EQUAL, TargetUnion: &etcdserverpb.Compare_ModRevision{ModRevision: known.revision},
		}},
		Success: []*etcdserverpb.RequestOp{{Request: &etcdserverpb.RequestOp_RequestPut{
			RequestPut: &etcdserverpb.PutRequest{Key: k, Value: []byte(strconv.Itoa(known.number + 1))},
		}}},
	})
	if err != nil {
		return err
	}
	if !answer.Succeeded {
		return fmt.Errorf("key %d was changed by somebody else", key)
	}
	known.number, known.revision = known.number+1, answer.Header.Revision
	return nil
}

func (c *etcd) Read(ctx context.Context, key int) (int, error) {
	answer, err := c.Leader.Range(ctx, &etcdserverpb.RangeRequest{Key: []byte(strconv.Itoa(key))})
	if err != nil || len(answer.Kvs) == 0 {
		return 0, err
	}
	return strconv.Atoi(string(answer.Kvs[0].Value))
}
