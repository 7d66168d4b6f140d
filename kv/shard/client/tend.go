package client

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/kv/shard"
)

var (
	markFrozen  = sched.NewMark("shard: a source is frozen")
	markCopied  = sched.NewMark("shard: a source has copied its keys")
	markAborted = sched.NewMark("shard: a handoff is aborted")
)

// chunkBytes is the size of the commands that carry keys to a target, and
// maxChunks is how many of them are in flight.
const chunkBytes, maxChunks = 512 << 10, 4

// patience is how long one step of a handoff may take, such as a chunk: long
// enough for an election, and for helpers to resolve an abandoned transaction.
func (n *node) patience() time.Duration { return 5*n.interval + 2*n.timeout }

// grace is how long a retired shard stays, for clients that retry a command or
// read its last changes.
func (n *node) grace() time.Duration { return 10 * n.interval }

func (n *node) leads(r *replica) bool {
	leader, _ := r.node.Leader()
	return leader == n.id
}

// tend executes a shard's steps of handoffs while this node leads it.
func (n *node) tend(number int, r *replica) {
	ticker := n.rt.NewTicker(n.interval / 2)
	defer ticker.Stop()
	var forget time.Time
	ended := 0 // the last handoff for which the directory has this node's verdict
	compacted := false
	for r.node.Err() == nil {
		t := n.table.Load()
		var step directory.Step
		var phase shard.Phase
		leads := n.leads(r)
		r.view(func(s *shard.State) {
			if phase, _ = s.Phase(); leads {
				step = t.Step(number, s)
			}
		})
		if phase == shard.Dropped && !compacted { // or the keys would stay on disk
			compacted = r.node.Compact() == nil
		}
		switch h := cmp.Or(step.Freeze, step.Copy); {
		case step.Command != nil:
			ctx, cancel := n.step()
			a, err := r.do(ctx, step.Command)
			if cancel(); err == nil && a.Outcome == shard.Done {
				continue
			}
		case step.Forget && forget.IsZero():
			forget = n.rt.Now().Add(n.grace())
		case step.Forget && n.rt.Now().After(forget):
			n.tell(directory.Forget{Shard: number})
		case h != nil && h.ID() != ended:
			if n.tell(n.handOff(number, r, h)) {
				ended = h.ID()
			}
		}
		if n.await(n.life, t, ticker.C) != nil {
			return
		}
	}
}

// handOff does a source's part of a handoff, and returns the verdict.
func (n *node) handOff(number int, r *replica, h *directory.Handoff) directory.Command {
	err := n.eachTarget(h, func(to *directory.Shard) error {
		return n.must(to.Number, shard.Create{Shard: to.Number, Span: to.Span})
	})
	var content *shard.Copy
	if err == nil {
		content, err = n.freeze(r, h.ID())
	}
	if err == nil {
		n.rt.Reach(markFrozen)
		err = n.eachTarget(h, func(to *directory.Shard) error { return n.fill(to, content) })
	}
	if err == nil {
		n.rt.Reach(markCopied)
		return directory.Copied{Handoff: h.ID(), Shard: number}
	}
	if n.life.Err() == nil {
		n.rt.Reach(markAborted)
		n.logger.Warn("aborting a handoff", "handoff", h.ID(), "shard", number, "error", err)
	}
	return directory.Abort{Handoff: h.ID()}
}

// fill copies a target's part of the content.
func (n *node) fill(to *directory.Shard, content *shard.Copy) (err error) {
	results, inFlight := make(chan error, maxChunks), 0
	await := func(most int) {
		for ; inFlight > most; inFlight-- {
			err = cmp.Or(err, <-sched.Wait(n.rt, results))
		}
	}
	for c := range content.Commands(to.Number, to.Span, uint64(n.rt.Scale(chunkBytes))) {
		inFlight++
		n.rt.Go(func() { results <- n.must(to.Number, c) })
		if load, ok := c.(shard.Load); ok && len(load.Leases) == 0 {
			await(maxChunks - 1)
		} else {
			await(0) // later pairs depend on it
		}
		if err != nil {
			break
		}
	}
	await(0)
	return err
}

func (n *node) eachTarget(h *directory.Handoff, f func(*directory.Shard) error) error {
	errs := make([]error, len(h.To))
	n.together(len(errs), func(i int) { errs[i] = f(&h.To[i]) })
	return cmp.Or(errs...)
}

// freeze returns a shard's content once it has drained.
func (n *node) freeze(r *replica, handoff int) (*shard.Copy, error) {
	ctx, cancel := n.step()
	defer cancel()
	_, err := r.do(ctx, shard.Freeze{Handoff: handoff})
	if err == nil {
		err = r.untilFresh(ctx, func(s *shard.State) bool {
			phase, last := s.Phase()
			return last > handoff || last == handoff && phase != shard.Draining
		})
	}
	if err != nil {
		return nil, fmt.Errorf("freeze, or wait for prepared transactions: %w", err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	content := r.state.Copy(handoff)
	if content == nil {
		return nil, fmt.Errorf("handoff %d has ended", handoff)
	}
	return content, nil
}

// step returns the context of one step. Overload does not reject it.
func (n *node) step() (context.Context, context.CancelFunc) {
	ctx, cancel := n.rt.WithTimeout(n.life, n.patience())
	return deadline.Hide(ctx), cancel
}

// must executes a command of a handoff, and returns an error unless it is Done.
func (n *node) must(number int, c shard.Command) error {
	ctx, cancel := n.step()
	defer cancel()
	a, err := n.send(ctx, shard.Request{Shard: number, Command: c})
	if err != nil {
		return fmt.Errorf("%T at shard %d: %w", c, number, err)
	} else if a.Outcome != shard.Done {
		return fmt.Errorf("%T at shard %d: %v", c, number, a.Outcome)
	}
	return nil
}

// tell sends the directory a command, and reports whether it got it.
func (n *node) tell(c directory.Command) bool {
	ctx, cancel := n.step()
	defer cancel()
	_, err := n.first.direct(ctx, c)
	return err == nil
}
