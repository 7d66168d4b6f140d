package main

import (
	"context"
	"errors"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/replicated"
)

// connection is one connection of a client library.
type connection interface {
	put(ctx context.Context, key, value string) (revision int64, err error)
	get(ctx context.Context, key string) (size int, err error)
	// watch tells the revisions in which a key changes, until it fails.
	watch(ctx context.Context, key string, from int64, tell func(revision int64)) error
	// api returns etcd's client, for all other requests.
	api() *clientv3.Client
	Close() error
}

// theirs is etcd's client.
type theirs struct{ *clientv3.Client }

func dialTheirs(_ context.Context, c *cluster, node int) (connection, error) {
	conn, err := dial(c.endpoints[node])
	return theirs{conn}, err
}

func (c theirs) api() *clientv3.Client { return c.Client }

func (c theirs) put(ctx context.Context, key, value string) (int64, error) {
	r, err := c.Put(ctx, key, value)
	if err != nil {
		return 0, err
	}
	return r.Header.Revision, nil
}

func (c theirs) get(ctx context.Context, key string) (int, error) {
	r, err := c.Get(ctx, key)
	if err != nil || len(r.Kvs) == 0 {
		return 0, err
	}
	return len(r.Kvs[0].Value), nil
}

func (c theirs) watch(ctx context.Context, key string, from int64, tell func(int64)) error {
	for r := range c.Watch(ctx, key, clientv3.WithRev(from)) {
		if err := r.Err(); err != nil {
			return err
		}
		for _, e := range r.Events {
			tell(e.Kv.ModRevision)
		}
	}
	return ctx.Err()
}

// ours is package kv/client, at the port of the peers.
type ours struct {
	theirs
	peer  *replicated.Client
	store *client.Store
}

func dialOurs(ctx context.Context, c *cluster, node int) (connection, error) {
	conn, err := replicated.Dial(ctx, c.peers[node:node+1], replicated.ClientConfig{})
	if err != nil {
		return nil, err
	}
	api, err := dial(c.endpoints[node])
	if err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return ours{theirs{api}, conn, client.New(conn)}, nil
}

func (c ours) Close() error { return errors.Join(c.peer.Close(), c.theirs.Close()) }

func (c ours) put(ctx context.Context, key, value string) (int64, error) {
	a, err := c.store.Txn(ctx, kv.Txn{Then: []kv.Op{kv.Put(key, value)}})
	return int64(a.Revision), err
}

func (c ours) get(ctx context.Context, key string) (int, error) {
	a, err := c.store.Get(ctx, kv.Get(kv.Span{Key: key}), 0)
	if err != nil || len(a.Results[0].Pairs) == 0 {
		return 0, err
	}
	return len(a.Results[0].Pairs[0].Value), nil
}

func (c ours) watch(ctx context.Context, key string, from int64, tell func(int64)) error {
	for change, err := range c.store.Watch(ctx, kv.Span{Key: key}, uint64(from)) {
		if err != nil {
			return err
		}
		tell(int64(change.Revision))
	}
	return nil
}
