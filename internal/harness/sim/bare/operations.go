package bare

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/machine"
)

// operations are what clients do. Each succeeds on healthy nodes. One that is
// repeated is more likely.
var operations = []func(*node, context.Context) error{
	(*node).write, (*node).write, (*node).write, (*node).abandon, (*node).changeTimers,
	(*node).send, (*node).send, (*node).choosePeers, (*node).snapshot, (*node).transfer, (*node).transfer,
	(*node).administer, (*node).administer, (*node).confirm, (*node).call, (*node).cancelCall,
}

// write makes concurrent writes, of the sizes that the log treats differently.
func (n *node) write(ctx context.Context) error {
	return n.concurrently(1+n.Rand().IntN(2*runnerLimit), func() error {
		g := pick(n.c, n.running()...)
		switch {
		case n.c.oneIn(6):
			g.post(g.compact)
		case n.c.oneIn(20):
			g.post(func(out *machine.Output) {
				g.state.Extra = uint64(min(pick(n.c, 1, 2, maxExtra), n.c.w.Int("segment-bytes")/400))
				g.persist(0, out)
			})
		}
		return g.write(ctx, n.Rand().IntN(pick(n.c, 10, 500, 500, 6000)))
	})
}

// maxExtra makes a summary that needs two frames.
const maxExtra = 36

// write writes a record, and checks the outcome that the runner reports.
func (g *group) write(ctx context.Context, padding int) error {
	var written state
	var result machine.Result
	var err error
	check := func() {
		g.n.demand(written.Writes == 0 || !errors.Is(err, machine.ErrNotApplied), outcomes, "a request is executed, and its error is: %v", err)
	}
	result, err = g.Do(ctx, host.Request{
		Op: action(func(id machine.RequestID, out *machine.Output) {
			g.persist(padding, out)
			written, g.unanswered = g.state, append(g.unanswered, id)
			g.n.demand(len(g.unanswered) <= runnerLimit, bounded, "a runner has more than %d pending requests", runnerLimit)
			out.Reply(id, number(written.Writes), out.Seq)
			check()
		}),
		Cancel: cancellation{func(machine.RequestID, *machine.Output) {}}, // which is refused
	})
	check()
	if err != nil {
		g.n.demand(errors.Is(err, machine.ErrNotApplied) != errors.Is(err, machine.ErrUnknown), outcomes, "this error needs exactly one outcome: %v", err)
		return err
	}
	g.n.demand(result == number(written.Writes), outcomes, "write %d has the result %v", written.Writes, result)
	g.stored.acknowledge(written)
	return nil
}

var errExpired = errors.New("expired")

// abandon gives up writes, and requests that get no response until they are canceled.
func (n *node) abandon(ctx context.Context) error {
	g := n.first()
	return n.concurrently(1+n.Rand().IntN(2*runnerLimit), func() error {
		short, cancel := n.WithTimeout(ctx, n.Jitter(n.c.w.Duration("sync")/2))
		defer cancel()
		_ = g.write(short, 0) // which checks its error
		done, timeout := 0, n.Jitter(100*time.Millisecond)
		q := host.Request{Deadline: n.Now().Add(timeout), Send: func(machine.RequestID) {}, Done: func(machine.Result, error) { done++ }}
		if n.c.oneIn(2) {
			q.Op = action(func(_ machine.RequestID, out *machine.Output) { out.Action = "Accept" })
			q.Cancel = cancellation{func(id machine.RequestID, out *machine.Output) { out.Reply(id, number(0), 0) }}
		}
		n.AfterFunc(timeout, func() { g.Expire(errExpired) })
		n.AfterFunc(timeout+200*time.Millisecond, func() { g.Expire(errExpired) }) // if it has got its slot late
		_, err := g.Do(ctx, q)
		if errors.Is(err, errExpired) {
			n.demand(n.Until(q.Deadline) <= 0, punctuality, "a request expires %v before its deadline", n.Until(q.Deadline))
			n.demand(errors.Is(err, machine.ErrUnknown) && done == 1, outcomes, "Done is called %d times for the error: %v", done, err)
		}
		return ctx.Err()
	})
}

func (n *node) changeTimers(context.Context) error {
	g := pick(n.c, n.running()...)
	g.post(func(out *machine.Output) {
		for range 4 {
			if t := pick[number](n.c, 10, 50, 200, 700); n.c.oneIn(4) {
				delete(g.timers, t)
				out.StopTimer(t)
			} else {
				g.setTimer(t, out)
			}
		}
	})
	return nil
}

// send sends some messages to a node, and waits for their arrival.
func (n *node) send(ctx context.Context) error {
	c := n.c
	to, how := pick(c, n.next(), pick(c, c.w.Machines...).ID), pick(c, ordered, ordered, spare, express)
	var ids []uint64
	n.first().post(func(out *machine.Output) {
		for range 1 + n.Rand().IntN(5) {
			m := message{Kind: how, ID: c.newID(), Padding: n.Rand().Uint64N(pick[uint64](c, 10, 10, 10, 2000, 2000, 80_000))}
			out.Send(to, m.typed(), 0)
			ids = append(ids, m.ID)
		}
		if how == spare { // each makes the earlier ones obsolete
			ids = ids[len(ids)-1:]
		}
	})
	return n.await(ctx, "all messages arrive", func() bool {
		return len(ids) > 0 && !slices.ContainsFunc(ids, func(id uint64) bool { return !c.received[id] })
	})
}

// choosePeers gives each group some peers, until the drills need all.
func (n *node) choosePeers(context.Context) error {
	if n.c.w.Healing() {
		return nil
	}
	for _, g := range n.running() {
		peers, chosen := n.c.w.Peers(), pick(n.c, n.c.w.Machines...).ID
		maps.DeleteFunc(peers, func(id machine.NodeID, _ string) bool { return id != chosen })
		g.setPeers(peers)
	}
	return nil
}

const partBytes = 1500

// snapshot replaces the node's blob, and may drop that of its peer.
func (n *node) snapshot(context.Context) error {
	g, index := n.first(), n.c.newID()
	w, err := g.hosted.CreateBlob()
	if err != nil {
		return err
	}
	_, _ = w.Write(content(index, 1+n.Rand().Uint64N(4*partBytes))) // CommitBlob reports the error
	b, err := g.hosted.CommitBlob(w, index)
	if err != nil {
		return err
	}
	defer g.hosted.ReleaseBlob(b)
	n.Sleep(n.Jitter(100 * time.Millisecond)) // only the hold keeps it meanwhile
	g.post(func(out *machine.Output) {
		g.state.Own = b
		if n.c.oneIn(3) {
			g.state.Incoming, g.state.Got = machine.Blob{}, 0
		}
		g.persist(0, out)
	})
	return g.hosted.Look(context.Background(), func(machine.Machine) {})
}

// transfer sends the rest of the node's blob to the next node. It repeats some
// parts, and may leave the last ones to a later call.
func (n *node) transfer(ctx context.Context) error {
	g, receiver := n.first(), n.c.stored[n.next()-1].groups[firstGroup]
	b := g.stored.states[0].Own
	got := func() uint64 { return receiver.states[0].progress(b) }
	send := func(offset uint64) {
		m := message{Kind: withPart, ID: n.c.newID(), Attached: machine.Part{Blob: b, Offset: offset, Length: min(partBytes, b.Size-offset)}}
		g.post(func(out *machine.Output) {
			if !n.host.Peer(n.next()).Connected {
				n.c.repeatable[m.ID] = true
			}
			out.Send(n.next(), m.typed(), 0)
		})
	}
	replaced := func() bool { return g.state.Own != b }
	for offset := got(); offset < b.Size && !replaced() && !n.c.oneIn(6); offset = got() {
		send(offset)
		if n.c.oneIn(3) {
			send(pick(n.c, 0, offset))
		}
		if err := n.await(ctx, "a part of a blob arrives", func() bool { return got() != offset || replaced() }); err != nil {
			return err
		}
	}
	return nil
}
