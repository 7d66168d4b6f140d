package replicated

import (
	"context"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/internal/session"
)

// ErrForgotten means that [Await] can no longer learn the outcome of a command. The
// error also matches ErrUnknown. The command will not be applied in future, so any
// linearizable read shows whether it was.
var ErrForgotten = session.ErrForgotten

// Await continues to wait for the command whose Do or DoVersion has returned err. It
// returns what that call would have returned: the result, or an error that matches
// ErrNotApplied or ErrUnknown. If err does not leave a command in doubt, Await returns
// err. It also does that for an error of a lock or a sharded store, whose calls consist
// of several commands. If ctx ends first, the new error can be passed to Await again.
//
// If the command or its response was lost, Await sends the command again. It is still
// applied at most once, and never after a read that has missed it. A command of a
// [Term] is sent again only in that term.
//
// Call Await before anything else. A read or a later command of the same node or client
// lets the cluster forget the outcome, as does the expiry of the session. If the
// response was lost too, the error then matches [ErrForgotten].
//
// An error that is never passed to Await holds only the memory of its command.
func Await(ctx context.Context, err error) (string, error) {
	d := session.DoubtOf(err)
	if d == nil {
		return "", err
	}
	return d.Wait(ctx)
}

// AwaitBatch is [Await] for the results of a DoBatch. It waits for all commands that are
// in doubt at once, and replaces their results.
func AwaitBatch(ctx context.Context, results []Result[string]) {
	var waits sched.WaitGroup
	var rt *sched.Scheduler
	for i := range results {
		r := &results[i]
		if d := session.DoubtOf(r.Err); d != nil {
			rt = d.Scheduler()
			waits.Go(rt, func() { r.Value, r.Err = d.Wait(ctx) })
		}
	}
	waits.Wait(rt)
}

// Await is like the function [Await], for an error of [Typed.Do].
func (t Typed[C, R]) Await(ctx context.Context, err error) (none R, _ error) {
	if session.DoubtOf(err) == nil {
		return none, err
	}
	return t.decode(Await(ctx, err))
}

// AwaitBatch is like the function [AwaitBatch], for the results of [Typed.DoBatch].
func (t Typed[C, R]) AwaitBatch(ctx context.Context, results []Result[R]) {
	texts := make([]Result[string], len(results))
	for i, r := range results {
		texts[i].Err = r.Err
	}
	AwaitBatch(ctx, texts)
	// The codec runs in the caller's goroutine, as it does for DoBatch.
	for i, r := range results {
		if session.DoubtOf(r.Err) != nil {
			results[i].Value, results[i].Err = t.decode(texts[i].Value, texts[i].Err)
		}
	}
}
