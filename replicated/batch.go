package replicated

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/replicated/internal/session"
	"github.com/tenet-go/tenet/rsm"
)

// Result is what Do would have returned for one command of a batch.
type Result[R any] struct {
	Value R
	Err   error
}

// BatchDoer is a [Node], a [Client] or a [Term].
type BatchDoer interface {
	Doer
	DoBatch(ctx context.Context, commands []string) []Result[string]
	require(ctx context.Context, version uint64) error
}

// DoBatch applies any number of commands, and returns their results in the same
// order. It behaves like one concurrent call of [Node.Do] for each command, without
// the goroutines.
//
// A batch is not a transaction. Each command succeeds or fails by itself, so check
// every Err. The commands may be applied in any order, and other commands may come
// between them. [Node.Stream] keeps the order.
func (n *Node) DoBatch(ctx context.Context, commands []string) []Result[string] {
	begun := n.rt.Now()
	results := traceBatch(ctx, n.tracer, func(ctx context.Context) []Result[string] {
		if err := n.life.BeginCall(); err != nil {
			return refuseAll(commands, err)
		}
		defer n.life.EndCall()
		return doFitting(ctx, n, commands, func(fitting []string) []Result[string] { return doAll(ctx, n.session, fitting) })
	})
	for _, r := range results {
		n.host.Observe(begun, false, r.Err)
	}
	n.observeBatch(ctx, begun, results)
	return results
}

// DoBatch is like [Node.DoBatch].
func (c *Client) DoBatch(ctx context.Context, commands []string) []Result[string] {
	return traceBatch(ctx, c.tracer, func(ctx context.Context) []Result[string] {
		if len(commands) == 0 {
			return nil
		}
		s, err := c.remote.Session(ctx)
		if err != nil {
			return refuseAll(commands, err)
		}
		return doFitting(ctx, c, commands, func(fitting []string) []Result[string] { return doAll(ctx, s, fitting) })
	})
}

// DoBatch is like [Node.DoBatch], with the guarantees of [Term.Do] for each command.
func (t *Term) DoBatch(ctx context.Context, commands []string) []Result[string] {
	return doFitting(ctx, t.node, commands, func(fitting []string) []Result[string] { return t.doAll(ctx, fitting) })
}

func (t *Term) doAll(ctx context.Context, commands []string) []Result[string] {
	begun := t.node.rt.Now()
	results := make([]Result[string], len(commands))
	err := t.term.DoAll(ctx, deadline.Of(ctx), commands, func(i int, result string, err error) {
		results[i] = Result[string]{Value: result, Err: err}
	})
	if err != nil {
		return refuseAll(commands, err)
	}
	t.node.observeBatch(ctx, begun, results)
	return results
}

// DoBatch is like [Node.DoBatch] at to, with the errors of [Typed.Do]. A command that
// cannot be encoded, or lacks its version, does not keep the others from being applied.
func (t Typed[C, R]) DoBatch(ctx context.Context, to BatchDoer, commands []C) []Result[R] {
	results := make([]Result[R], len(commands))
	encoded, places := make([]string, 0, len(commands)), make([]int, 0, len(commands))
	checked := map[uint64]error{0: nil} // by version
	for i, command := range commands {
		text, err := t.Encode(command)
		if err == nil && t.Version != nil {
			err = requireOnce(ctx, to, t.Version(command), checked)
		}
		if results[i].Err = err; err == nil {
			encoded, places = append(encoded, text), append(places, i)
		}
	}
	for i, r := range to.DoBatch(ctx, encoded) {
		results[places[i]].Value, results[places[i]].Err = t.decode(r.Value, r.Err)
	}
	return results
}

func requireOnce(ctx context.Context, to BatchDoer, version uint64, checked map[uint64]error) error {
	err, known := checked[version]
	if !known {
		if err = to.require(ctx, version); err != nil {
			err = session.GaveUp(rsm.NotApplied, err)
		}
		checked[version] = err
	}
	return err
}

func doAll(ctx context.Context, s *session.Batcher, commands []string) []Result[string] {
	results := make([]Result[string], len(commands))
	s.DoAll(ctx, deadline.Of(ctx), commands, func(i int, result string, err error) {
		results[i] = Result[string]{Value: result, Err: err}
	})
	return results
}

func refuseAll(commands []string, cause error) []Result[string] {
	return slices.Repeat([]Result[string]{{Err: session.GaveUp(rsm.NotApplied, cause)}}, len(commands))
}
