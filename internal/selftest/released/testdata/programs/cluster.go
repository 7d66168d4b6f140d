package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
)

func init() {
	roles["cluster"] = clusterNode
	roles["cluster-client"] = clusterClient
}

func clusterNode(ctx context.Context) {
	parsed := cluster.Flags(flag.CommandLine)
	flag.Parse()
	config := parsed()
	config.Logger = slog.Default()
	config.SnapshotBytes = 64 << 10
	config.SegmentBytes = 4 << 20
	config.Splits = []string{"m"}
	config.ShardBytes = -1 // only the test splits and merges shards
	node := must(cluster.Start(ctx, config))
	handleCluster(node)
	handleHealth(node.Health)
	serve()
	exitOn(node.Wait(ctx))
}

func clusterClient(ctx context.Context) {
	addresses, config := parseClient()
	store := must(cluster.Dial(ctx, addresses, config))
	handleCluster(store)
	handleLeasedKeys(ctx, store)
	serve()
	<-ctx.Done()
}

func handleCluster(store clusterStore) {
	pair := keyPair{store}
	handle("/read", pair.read)
	handle("/write", pair.write)
	handle("/writes", pair.writes)
	handleWeak("/causal", store.Weak(kv.Causal))
	handleWeak("/eventual", store.Weak(kv.Eventual))
}

type clusterStore interface {
	lessor
	Weak(kv.Consistency) kv.Weak
	Txn(context.Context, func(*kv.Txn) error) error
	View(context.Context, func(*kv.Txn) error) error
}

// A keyPair keeps one value in the keys "a" and "z", which are in different
// shards. Each write also adds a key with the prefix "writes/".
type keyPair struct{ store clusterStore }

type version struct {
	Revision uint64
	Value    string
}

func (c keyPair) get(ctx context.Context, t *kv.Txn, key string) (version, error) {
	entry, err := kv.In[version](c.store, "").In(t).Get(ctx, key)
	if errors.Is(err, kv.ErrNotFound) {
		return version{}, nil
	}
	return entry.Value, err
}

// read returns a value that no client writes if the two keys differ.
func (c keyPair) read(ctx context.Context, _ string) (string, error) {
	var a, z version
	err := c.store.View(ctx, func(t *kv.Txn) (err error) {
		if a, err = c.get(ctx, t, "a"); err != nil {
			return err
		}
		z, err = c.get(ctx, t, "z")
		return err
	})
	if a != z {
		return fmt.Sprint("fractured read: ", a, z), err
	}
	return a.Value, err
}

func (c keyPair) write(ctx context.Context, value string) (string, error) {
	var next version
	err := c.store.Txn(ctx, func(t *kv.Txn) error {
		old, err := c.get(ctx, t, "z")
		if err != nil {
			return err
		}
		next = version{old.Revision + 1, value}
		for _, key := range []string{"a", "z", fmt.Sprint("writes/", next.Revision)} {
			if _, err := kv.In[version](c.store, "").In(t).Put(ctx, key, next); err != nil {
				return err
			}
		}
		return nil
	})
	return fmt.Sprint(next.Revision), err
}

func (c keyPair) writes(ctx context.Context, _ string) (string, error) {
	entries, _, err := kv.In[version](c.store, "writes/").All(ctx)
	if err != nil {
		return "", err
	}
	values := map[uint64]string{}
	for _, e := range entries {
		values[e.Value.Revision] = e.Value.Value
	}
	return toJSON(values)
}
