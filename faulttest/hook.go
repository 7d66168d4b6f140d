package faulttest

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// hookInterval is the pause between repeated calls of Options.Setup or Options.Leader.
const hookInterval = 50 * time.Millisecond

var (
	errHookHangs = errors.New("the call hangs: it must return when its context ends")
	errHookExits = errors.New("a function of the Options has ended its goroutine, as t.Fatal does: return an error instead")
)

// callHook calls a function of the Options with a time limit. It abandons a call
// that is still running long after its context has ended.
func callHook[T any](ctx context.Context, r *run, limit time.Duration, hook func(context.Context) (T, error)) (T, error) {
	type result struct {
		value T
		err   error
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	returned := make(chan result, 1)
	go func() {
		defer cancel()
		got := result{err: errHookExits} // unless the hook returns
		defer func() { returned <- got }()
		got.value, got.err = hook(ctx)
	}()
	<-ctx.Done()
	select {
	case got := <-returned:
		if errors.Is(got.err, errHookExits) {
			r.abort(got.err) // so that the hook is not called again
		}
		return got.value, got.err
	case <-time.After(r.hangLimit()):
		var none T
		return none, errHookHangs
	}
}

// setUp calls Options.Setup until it succeeds, because nothing else shows when
// the servers listen.
func (r *run) setUp(ctx context.Context) error {
	if r.Setup == nil {
		return nil
	}
	limited, cancel := context.WithTimeout(ctx, r.Recovery)
	defer cancel()
	var last error
	succeeded := poll(limited, hookInterval, func() bool {
		_, err := callHook(limited, r, r.Recovery, func(ctx context.Context) (struct{}, error) {
			return struct{}{}, r.Setup(ctx, r.nodes)
		})
		// The error of a call that the limit has cut short hides the real cause.
		if last == nil || limited.Err() == nil || errors.Is(err, errHookHangs) {
			last = err
		}
		return err == nil
	})
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case !succeeded:
		return fmt.Errorf("no call of Setup succeeded within %v; last error: %w", r.Recovery, last)
	}
	return nil
}

// findLeader returns the only one of the nodes that claims to be the leader.
// Otherwise the error has each node's response.
func (r *run) findLeader(ctx context.Context, nodes []*Node) (*Node, error) {
	claims := make([]bool, r.Nodes)
	errs := make([]error, r.Nodes)
	concurrently(nodes, func(n *Node) {
		claims[n.ID-1], errs[n.ID-1] = callHook(ctx, r, r.Timeout, func(ctx context.Context) (bool, error) { return r.Leader(ctx, n) })
	})

	var leaders []*Node
	var responses []error
	for _, n := range nodes {
		claim, err := claims[n.ID-1], errs[n.ID-1]
		if errors.Is(err, errHookHangs) {
			r.abort(fmt.Errorf("node %d: Leader: %w", n.ID, err))
		}
		if err != nil {
			responses = append(responses, fmt.Errorf("node %d: %w", n.ID, err))
			continue
		}
		responses = append(responses, fmt.Errorf("node %d: %t", n.ID, claim))
		if claim {
			leaders = append(leaders, n)
		}
	}
	if len(leaders) != 1 {
		return nil, errors.Join(responses...)
	}
	return leaders[0], nil
}

// awaitLeader returns the leader. It aborts the run and returns nil if none
// appears.
func (r *run) awaitLeader(ctx context.Context) *Node {
	for start := time.Now(); ctx.Err() == nil; sleep(ctx, hookInterval) {
		leader, err := r.findLeader(ctx, r.nodes)
		if err == nil {
			return leader
		}
		if time.Since(start) > r.Recovery {
			r.abort(fmt.Errorf("no single leader for %v with no fault active; Leader returned:\n%w", r.Recovery, err))
		}
	}
	return nil
}
