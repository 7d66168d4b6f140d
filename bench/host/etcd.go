package bench

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strconv"

	"go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/tenet-go/tenet/bench/internal/etcdcluster"
)

// etcd runs etcd's own application, which keeps all versions of a key in a B+
// tree on disk.
type etcd struct {
	*etcdcluster.Cluster
	dir string
}

func startEtcd(ctx context.Context, dir string, net *network) (cluster, error) {
	const quota = 8 << 30 // the recommended maximum: benchmarks never compact
	c, err := etcdcluster.Start(ctx, dir, net.addresses, quota)
	return &etcd{c, dir}, err
}

// Do puts a key. The first revision is 1, before any command.
func (c *etcd) Do(ctx context.Context, command string) (string, error) {
	answer, err := c.Leader.Put(ctx, &etcdserverpb.PutRequest{
		Key: []byte(command[:keyDigits]), Value: []byte(command[keyDigits:]),
	})
	if err != nil {
		return "", err
	}
	return strconv.FormatInt(answer.Header.Revision-1, 10), nil
}

// Read is linearizable by default.
func (c *etcd) Read(ctx context.Context, key string) (string, error) {
	answer, err := c.Leader.Range(ctx, &etcdserverpb.RangeRequest{Key: []byte(key)})
	if err != nil || len(answer.Kvs) == 0 {
		return "", err
	}
	return string(answer.Kvs[0].Value), nil
}

// Snapshot copies the leader's database to a file, as "etcdctl snapshot save"
// does. etcd does not need such a copy to compact its log.
func (c *etcd) Snapshot(context.Context) error {
	file, err := os.Create(filepath.Join(c.dir, "snapshot"))
	if err != nil {
		return err
	}
	snapshot := c.Leader.Backend().Snapshot()
	_, err = snapshot.WriteTo(file)
	return errors.Join(err, file.Sync(), file.Close(), snapshot.Close())
}
