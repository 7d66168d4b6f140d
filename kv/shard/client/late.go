package client

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/tenet-go/tenet/internal/rpc"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/replicated"
)

// lateAnswers receives the responses that were still arriving when their attempts timed
// out. Other replicas are asked meanwhile, since they may have faster links. If none has,
// the caller needs the time of one copy, and not of one for each attempt.
type lateAnswers struct {
	route *route
	first atomic.Pointer[shard.Answer]
	stop  context.CancelFunc
}

// newLateAnswers returns a context that ends with ctx, or when there is an answer.
func (r *route) newLateAnswers(ctx context.Context) (context.Context, *lateAnswers) {
	ctx, stop := context.WithCancel(ctx)
	return ctx, &lateAnswers{route: r, stop: stop}
}

// await receives the response of an attempt in the background, if its error is that it is late.
func (l *lateAnswers) await(ctx context.Context, m replicated.Member, failure error) {
	late, isLate := errors.AsType[*rpc.LateError](failure)
	if !isLate || ctx.Err() != nil {
		return
	}
	l.route.store.rt.Go(func() {
		response, err := late.Await(ctx)
		if err != nil {
			return
		}
		a, err := l.route.decodeResponse(m, response)
		if err == nil {
			l.first.CompareAndSwap(nil, &a)
			l.stop()
		}
	})
}
