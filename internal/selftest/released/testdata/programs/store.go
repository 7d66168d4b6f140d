package main

// This program is a node of kv/cluster. It must use only the API of d16ed477.

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log/slog"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/replicated"
)

func main() {
	parsed := cluster.Flags(flag.CommandLine)
	flag.Parse()
	ctx, config := lifetime(), parsed()
	config.Logger, config.SnapshotBytes, config.SegmentBytes = slog.Default(), 64<<10, 4<<20
	config.Splits, config.ShardBytes = []string{"m"}, -1
	node, err := cluster.Start(ctx, config)
	exitOn(err)
	remote, err := cluster.Dial(ctx, []string{config.Peers[config.ID]}, replicated.ClientConfig{})
	exitOn(err)
	for path, c := range map[string]client{"/local": {node}, "/remote": {remote}} {
		handle(path+"/read", c.read)
		handle(path+"/write", c.write)
		handle(path+"/writes", c.writes)
		handle(path+"/put-weak", c.putWeak)
		handle(path+"/check-weak", c.checkWeak)
	}
	go serve()
	exitOn(node.Wait(ctx))
}

type store interface {
	kv.Source
	Txn(context.Context, func(*kv.Txn) error) error
	View(context.Context, func(*kv.Txn) error) error
}

// A client keeps one value in the keys "a" and "z", which are in different
// shards. Each write also adds a key with the prefix "writes/".
type client struct{ store store }

type version struct {
	Revision uint64
	Value    string
}

func (c client) get(ctx context.Context, t *kv.Txn, key string) (version, error) {
	entry, err := kv.In[version](c.store, "").In(t).Get(ctx, key)
	if errors.Is(err, kv.ErrNotFound) {
		return version{}, nil
	}
	return entry.Value, err
}

// read returns a value that no client writes if the two keys differ.
func (c client) read(ctx context.Context, _ string) (string, error) {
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

func (c client) write(ctx context.Context, value string) (string, error) {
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

func (c client) writes(ctx context.Context, _ string) (string, error) {
	entries, _, err := kv.In[version](c.store, "writes/").All(ctx)
	if err != nil {
		return "", err
	}
	values := map[uint64]string{}
	for _, e := range entries {
		values[e.Value.Revision] = e.Value.Value
	}
	text, err := json.Marshal(values)
	return string(text), err
}

var weakLevels = []kv.Consistency{kv.Causal, kv.Eventual}

// putWeak stores a key as its own value.
func (c client) putWeak(ctx context.Context, key string) (string, error) {
	for _, level := range weakLevels {
		if _, err := kv.In[string](c.store, "", level).Put(ctx, key, key); err != nil {
			return "", err
		}
	}
	return "", nil
}

func (c client) checkWeak(ctx context.Context, key string) (string, error) {
	for _, level := range weakLevels {
		entry, err := kv.In[string](c.store, "", level).Get(ctx, key)
		if err != nil {
			return "", err
		}
		if entry.Value != key {
			return "", fmt.Errorf("the %v key %s has the value %q", level, key, entry.Value)
		}
	}
	return "", nil
}
