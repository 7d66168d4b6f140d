package lock

import (
	"context"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/internal/timing"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/replicated"
)

// attend lets some programs use their unreliable client, on locks of their own. Its
// sessions are idle, reused and lost far more often than those of a busy client.
func (w *workload) attend(c *service.Client) {
	if w.Scheduler == nil || w.oneIn(3) {
		return
	}
	names, link := []string{w.unique(0), w.unique(0), w.unique(0)}, c.Local.(application).self().link
	link.Steady = w.oneIn(2)
	c.Together(pick(w.Run, 1, 1, 2), func(int) {
		for range 24 {
			if c.Linger(c.Stopping, w.ttl/2); c.Stopping.Err() == nil && !w.Calm() {
				w.useUnreliable(c, link, names[:pick(w.Run, 1, 1, 3)])
			}
		}
	})
}

// useUnreliable takes some locks, and releases them at once, later, or during an outage.
func (w *workload) useUnreliable(c *service.Client, link *timing.Link, names []string) {
	ctx, cancel := c.WithTimeout(c.Stopping, 2*w.ttl>>w.Rand().IntN(4))
	defer cancel()
	var held []*request
	for _, name := range names {
		if q, err := w.acquire(ctx, c, client.Request{Name: name, Try: w.oneIn(4)}, unreliableClient); err == nil {
			held = append(held, q)
		}
	}
	pauses := pick(w.Run, 0, 0, 0, 1)
	if len(held) > 0 && w.oneIn(4) {
		link.Interrupt()
		pauses = pick(w.Run, 0, 8)
	}
	for ; pauses > 0 && !w.Calm(); pauses-- {
		c.Linger(c.Stopping, w.ttl/2)
	}
	c.Together(len(held), func(i int) {
		_ = w.release(ctx, held[i]) // the client retries by itself
	})
}

// The locks of sendRaw.
const rawFirst, rawSecond = "raw1", "raw2"

// sendRaw sends commands that package client sends seldom or never: repeated and
// reordered requests with mixed limits, in sessions that expire together. The model
// checks the results.
func (w *workload) sendRaw(ctx context.Context, c *service.Client) error {
	if log, ok := c.Local.(replicated.BatchDoer); ok && w.oneIn(4) {
		return w.sendRawBatch(ctx, c, log)
	}
	for range 8 {
		result, err := send.Call(ctx, c, lock.Command{Op: w.drawRaw()}.Encode())
		if err != nil {
			return err
		}
		w.noteRaw(result)
	}
	return nil
}

// sendRawBatch is sendRaw in one call. Each result must be one that the log has for
// its command.
func (w *workload) sendRawBatch(ctx context.Context, c *service.Client, log replicated.BatchDoer) error {
	commands := make([]string, 8)
	for i := range commands {
		commands[i] = lock.Command{Op: w.drawRaw()}.Encode()
	}
	var results []replicated.Result[string]
	c.Block(func() { results = log.DoBatch(ctx, commands) })
	logged := slices.Collect(maps.Values(w.log))
	for i, r := range results {
		if r.Err != nil {
			return r.Err
		}
		if !slices.ContainsFunc(logged, func(e applied) bool { return e.Command == commands[i] && e.Result == r.Value }) {
			w.Failf(service.APIContract, "command %d of a batch returns %q to %s, which no replica has computed for it", i, r.Value, c.Name)
		}
		w.noteRaw(r.Value)
	}
	return nil
}

func (w *workload) noteRaw(result string) {
	if a, _ := lock.DecodeAnswer(result); a.Session != 0 {
		w.raw[w.Rand().IntN(len(w.raw))] = a.Session
	}
}

func (w *workload) drawRaw() lock.Op {
	session, request := pick(w.Run, w.raw[:]...), 1+w.Rand().Uint64N(4)
	switch choice := w.Rand().IntN(16); {
	case w.model.sessions[session] == nil && choice > 1:
		return lock.Open{TTL: 1 + w.Rand().Uint64N(8)}
	case choice == 2:
		return lock.Close{Session: session}
	case choice%4 == 0:
		return lock.Release{Session: session, Request: request, Last: w.oneIn(4)}
	}
	return lock.Acquire{Session: session, Request: request, Name: pick(w.Run, rawFirst, rawSecond), Limit: max(pick(w.Run, limits...), 1), Try: w.oneIn(4)}
}
