// Package weak describes the two stores that implement kv.Weak to the drivers, for
// Tenet's own tests. They share their clients and their checker of siblings.
//
// The step rules of the causal store check that updates show with their
// dependencies, that they are sent only when durable, and that images are
// exact. Those of the eventual store check that a quorum of disks has each
// result, and that Change waits until the new owners have stored all data.
//
// The clients check the promised consistency, convergence, and that no write is
// lost.
package weak

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
)

// onHost starts a node on a host like that of tenet.StartCausal and tenet.StartEventual.
func onHost(p *service.Process, start func(*host.Host) (service.Node, error)) (service.Node, error) {
	config := p.HostConfig()
	config.Dynamic = true
	h, err := host.Open(config)
	if err != nil {
		return nil, err
	}
	n, err := start(h)
	if err != nil {
		return nil, errors.Join(err, h.Close())
	}
	return n, nil
}

// refusesCalls returns an error unless a store that has stopped for a reason says so.
func refusesCalls(store kv.Weak, reason error) error {
	ctx := context.Background()
	_, readErr := store.Read(ctx, "a")
	_, keysErr := store.Keys(ctx, "")
	for _, err := range []error{readErr, keysErr, store.Write(ctx, kv.Write{Key: "a"})} {
		if !errors.Is(err, machine.ErrNotApplied) || reason == nil {
			return fmt.Errorf("after Shutdown, a call returns %w and Err returns %w", err, reason)
		}
	}
	return nil
}

// Request is the input of an operation. A read uses only the key, or takes it as a prefix.
type Request struct {
	kv.Write
	// Token is that of the client's session, or "" if it has none.
	Token string
}

// Response is the output of an operation.
type Response struct {
	kv.Siblings
	Keys []string
	// All has the values of each of the Keys.
	All   [][]string
	Token string
}

type op = service.Op[Request, Response]

// newOp returns an operation that runs in the session of its request.
func newOp[N any](name string, run func(context.Context, N, kv.Write, *Response) error) op {
	return service.NewOp(name, func(ctx context.Context, n N, q Request) (r Response, err error) {
		var session kv.Session
		if q.Token != "" {
			ctx, err = kv.WithSession(ctx, &session), session.Resume(q.Token)
		}
		err = cmp.Or(err, run(ctx, n, q.Write, &r))
		r.Token = session.Token()
		return r, err
	})
}

// The operations of both stores.
var (
	Read = newOp("weak.Read", func(ctx context.Context, n kv.Weak, q kv.Write, r *Response) (err error) {
		r.Siblings, err = n.Read(ctx, q.Key)
		return err
	})
	Write = newOp("weak.Write", func(ctx context.Context, n kv.Weak, q kv.Write, _ *Response) error { return n.Write(ctx, q) })

	listKeys = newOp("weak.Keys", func(ctx context.Context, n kv.Weak, q kv.Write, r *Response) (err error) {
		r.Keys, err = n.Keys(ctx, q.Key)
		return err
	})
)
