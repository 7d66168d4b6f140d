package main

// This program has an etcd client for each address among its arguments. It is
// built in the module kv/server, because the root module has no gRPC.

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/metadata"
)

const key = "key"

// token is shared, so each version must accept a token of the other.
var token atomic.Value

func init() { roles["etcd"] = etcdClients }

func etcdClients(ctx context.Context) {
	flag.Parse()
	for _, address := range flag.Args() {
		c := client{dial(address)}
		path := "/" + address
		handle(path+"/read", c.reader(key))
		handle(path+"/read-other-key", c.reader("other"))
		handle(path+"/write", c.write)
		handle(path+"/writes", c.writes)
		handle(path+"/enable-auth", c.enableAuth)
	}
	all := client{dial(flag.Args()...)}
	handleClaims(all.claim, all.exists)
	serve()
	<-ctx.Done()
}

func dial(addresses ...string) *clientv3.Client {
	reconnect := grpc.WithConnectParams(grpc.ConnectParams{
		Backoff:           backoff.Config{BaseDelay: 50 * time.Millisecond, Multiplier: 1, MaxDelay: time.Second},
		MinConnectTimeout: 20 * time.Second,
	})
	return must(clientv3.New(clientv3.Config{Endpoints: addresses, DialOptions: []grpc.DialOption{reconnect}}))
}

type client struct{ *clientv3.Client }

func withToken(ctx context.Context) context.Context {
	if t, ok := token.Load().(string); ok {
		return metadata.AppendToOutgoingContext(ctx, rpctypes.TokenFieldNameGRPC, t)
	}
	return ctx
}

func (c client) reader(key string) func(context.Context, string) (string, error) {
	return func(ctx context.Context, _ string) (string, error) {
		r, err := c.Get(withToken(ctx), key)
		if err != nil || len(r.Kvs) == 0 {
			return "", err
		}
		return string(r.Kvs[0].Value), nil
	}
}

func (c client) write(ctx context.Context, value string) (string, error) {
	r, err := c.Put(withToken(ctx), key, value)
	if err != nil {
		return "", err
	}
	return fmt.Sprint(r.Header.Revision), nil
}

func (c client) writes(ctx context.Context, _ string) (string, error) {
	ctx = withToken(ctx)
	last, err := c.Get(ctx, key)
	if err != nil {
		return "", err
	}
	values := map[int64]string{}
	for r := range c.Watch(ctx, key, clientv3.WithRev(1)) {
		if r.Err() != nil {
			return "", r.Err()
		}
		for _, e := range r.Events {
			values[e.Kv.ModRevision] = string(e.Kv.Value)
		}
		if len(last.Kvs) == 0 || values[last.Kvs[0].ModRevision] != "" {
			break
		}
	}
	return toJSON(values)
}

// claim puts a key with a lease, which etcd's client keeps alive.
func (c client) claim(ctx context.Context, name string) (context.Context, error) {
	lease, err := c.Grant(ctx, int64(claimTTL.Seconds()))
	if err != nil {
		return nil, err
	}
	held, lose := context.WithCancelCause(context.Background())
	renewals := must(c.KeepAlive(held, lease.ID))
	go func() {
		for range renewals {
		}
		lose(errors.New("the keep-alive channel is closed"))
	}()
	_, err = c.Put(ctx, name, "", clientv3.WithLease(lease.ID))
	return held, err
}

func (c client) exists(ctx context.Context, name string) (bool, error) {
	r, err := c.Get(ctx, name)
	return err == nil && r.Count > 0, err
}

// enableAuth logs in as a user that may access only the key. It can be repeated
// after an error, so the login alone decides whether it has succeeded.
func (c client) enableAuth(ctx context.Context, _ string) (string, error) {
	setupErr := c.setUpAuth(ctx)
	login, err := c.Authenticate(ctx, "ann", "secret")
	if err != nil {
		return "", errors.Join(setupErr, err)
	}
	token.Store(login.Token)
	go c.renewToken()
	return "", nil
}

// renewToken matters only on a slow machine: a restarted server rejects a token
// that is 5 minutes old.
func (c client) renewToken() {
	for range time.Tick(2 * time.Minute) {
		if login, err := c.Authenticate(context.Background(), "ann", "secret"); err == nil {
			token.Store(login.Token)
		}
	}
}

func (c client) setUpAuth(ctx context.Context) error {
	for _, name := range []string{"root", "ann"} {
		if _, err := c.UserAdd(ctx, name, "secret"); err != nil && !errors.Is(err, rpctypes.ErrUserAlreadyExist) {
			return err
		}
		if _, err := c.RoleAdd(ctx, name); err != nil && !errors.Is(err, rpctypes.ErrRoleAlreadyExist) {
			return err
		}
		if _, err := c.UserGrantRole(ctx, name, name); err != nil {
			return err
		}
	}
	if _, err := c.RoleGrantPermission(ctx, "ann", key, "", clientv3.PermissionType(clientv3.PermReadWrite)); err != nil {
		return err
	}
	_, err := c.AuthEnable(ctx)
	return err
}
