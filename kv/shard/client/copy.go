package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"math"
	"slices"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

var (
	markPrecopied = sched.NewMark("shard: a source has copied its keys while it serves")
	markFrozen    = sched.NewMark("shard: a source is frozen")
	markCopied    = sched.NewMark("shard: a source has copied its keys")
	markAborted   = sched.NewMark("shard: a handoff is aborted")
)

const (
	// chunkBytes is the size of the commands that carry keys to a target, and
	// maxChunks is how many of them are in flight.
	chunkBytes, maxChunks = 512 << 10, 4
	// firstChunkBytes is their size in the first pass of a serving source. Clients'
	// writes queue behind them, on links and disks. Later passes must outrun those.
	firstChunkBytes = 64 << 10
	// shortPass is the size of a pass after which the source freezes.
	shortPass = 64 << 10
	// stepBytes is how many bytes in flight extend a timeout by that of one step.
	stepBytes = 256 << 10
	// maxDoublings bounds the growth of a timeout.
	maxDoublings = 8
	// busyDoublings is how far a timeout grows without an abort, if the target may
	// only be busy.
	busyDoublings = 3
)

// copier does a source's part of its handoffs, one at a time.
type copier struct {
	node    *node
	source  *replica
	handoff *directory.Handoff
	// frozen shows whether the source is frozen for the handoff.
	frozen bool
	// outbox is that of the frozen source, or nil if the directory cannot record it.
	outbox *directory.Outbox
	// timeouts counts the handoffs that have timed out at a target.
	timeouts int
	// sent counts the bytes of the current pass.
	sent atomic.Uint64
	// caughtUp is how many sources are known to be past their first pass.
	caughtUp atomic.Uint64
}

// handOff returns the verdict for the directory.
func (c *copier) handOff(h *directory.Handoff) directory.Command {
	n := c.node
	c.handoff, c.frozen, c.outbox = h, false, nil
	c.caughtUp.Store(0)
	err := c.copy()
	if err == nil {
		n.rt.Reach(markCopied)
		if c.outbox != nil {
			return directory.CopiedWithOutbox{Handoff: h.ID(), Outbox: *c.outbox}
		}
		return directory.Copied{Handoff: h.ID(), Shard: c.source.number}
	}
	if n.life.Err() == nil {
		n.rt.Reach(markAborted)
		n.logger.Warn("aborting a handoff", "handoff", h.ID(), "shard", c.source.number, "error", err)
	}
	return directory.Abort{Handoff: h.ID()}
}

func (c *copier) copy() error {
	err := c.eachTarget(func(to *directory.Shard) error {
		return c.must(to, shard.Create{Shard: to.Number, Span: to.Span}, 0)
	})
	if err != nil {
		return err
	}
	if err := c.requireSync(); errors.Is(err, replicated.ErrVersion) {
		return c.copyFrozen()
	} else if err != nil {
		return fmt.Errorf("check the versions of the nodes: %w", err)
	}
	earlier, err := c.precopy()
	if err != nil {
		return err
	}
	content, err := c.freeze()
	if err != nil {
		return err
	}
	c.outbox = c.source.outbox() // if the source has resumed, the directory refuses it
	return c.pass(earlier, content)
}

// requireSync returns nil once all nodes support shard.Sync and outboxes. They are all
// members of the first group. The command has no effect, because there is no handoff 0.
func (c *copier) requireSync() error {
	if s, err := c.node.first.node.Status(); err != nil || s.RequiredVersion >= latestVersion {
		return err
	}
	ctx, cancel := c.node.step()
	defer cancel()
	_, err := c.node.first.node.DoVersion(ctx, latestVersion, encode(directory.Abort{}))
	return err
}

// copyFrozen copies all keys after the freeze. That needs no version, and so works
// while a member has announced none, because it has been down since a restart.
func (c *copier) copyFrozen() error {
	content, err := c.freeze()
	if err != nil {
		return err
	}
	return c.eachTarget(func(to *directory.Shard) error {
		return c.fill(to, content.Commands(to.Number, to.Span, c.scale(chunkBytes)))
	})
}

// precopy copies the source while it serves, until a pass is short or the passes
// stop shrinking. The sources of a merge wait for each other, or the first would
// be frozen while the others copy. It returns what the targets then have, or nil.
//
// Each pass after the first has the difference between two copy-on-write views,
// so it needs no history. Passes have stopped shrinking if one is not a quarter
// smaller than the previous one.
func (c *copier) precopy() (earlier *shard.Copy, err error) {
	n, sources := c.node, uint64(len(c.handoff.From()))
	for previous, retries := uint64(math.MaxUint64), 0; ; {
		content := c.read((*shard.State).Precopy)
		if content == nil { // another leader has begun to freeze it
			return earlier, nil
		}
		if err := c.pass(earlier, content); err != nil {
			return nil, err
		}
		n.rt.Reach(markPrecopied)
		sent := c.sent.Load()
		shrinking := sent > c.scale(shortPass) && sent < previous/4*3
		earlier, previous = content, sent
		if shrinking {
			continue
		}
		t := n.table.Load()
		if sources == 1 || c.caughtUp.Load() == sources || c.othersCopied(t) {
			return earlier, nil
		}
		if err := n.backOff(n.life, t, retries); err != nil {
			return nil, err
		}
		retries++
	}
}

// othersCopied reports whether another source is frozen and waits for this one.
func (c *copier) othersCopied(t *table) bool {
	h := t.HandoffOf(c.source.number)
	return h != nil && len(h.Waiting) < len(h.From())
}

// pass brings the targets from one copy to a later one.
func (c *copier) pass(earlier, content *shard.Copy) error {
	size := chunkBytes
	if earlier == nil && !c.frozen {
		size = firstChunkBytes
	}
	c.sent.Store(0)
	return c.eachTarget(func(to *directory.Shard) error {
		return c.fill(to, content.Syncs(earlier, to.Span, c.scale(size)))
	})
}

// fill executes commands at a target, several at a time if they commute.
func (c *copier) fill(to *directory.Shard, commands iter.Seq[shard.Command]) (err error) {
	rt := c.node.rt
	var pending atomic.Uint64 // bytes
	results, inFlight := make(chan error, maxChunks), 0
	await := func(most int) {
		for ; inFlight > most; inFlight-- {
			err = cmp.Or(err, <-sched.Wait(rt, results))
		}
	}
	tried := false
	for command := range commands {
		size, commutes := describeChunk(command)
		if !tried && size > firstChunkBytes/2 {
			tried = true
			await(0)
			c.lead(to)
		}
		alone := !commutes || size > chunkBytes
		if alone {
			await(0)
		}
		inFlight++
		c.sent.Add(size)
		queued := pending.Add(size)
		rt.Go(func() {
			err := c.must(to, command, queued)
			pending.Add(-size)
			results <- err
		})
		if alone {
			await(0)
		} else {
			await(maxChunks - 1)
		}
		if err != nil {
			break
		}
	}
	await(0)
	return err
}

// lead tries to make this node the leader of a target, so that the keys reach its
// replicas in one hop instead of two. The sources of a merge would compete for that.
func (c *copier) lead(to *directory.Shard) {
	n := c.node
	target := n.replicaOf(to.Number)
	if target == nil || n.leads(target) || len(c.handoff.From()) > 1 {
		return
	}
	ctx, cancel := n.rt.WithTimeout(n.life, 2*n.interval)
	defer cancel()
	_ = target.node.Transfer(ctx, n.id) // the copy works with any leader
}

// describeChunk returns the approximate size of a command of a copy, and whether
// later ones may overtake it.
func describeChunk(command shard.Command) (size uint64, commutes bool) {
	var pairs []kv.Pair
	var leases []kv.LeaseState
	switch c := command.(type) {
	case shard.Sync:
		pairs, leases, commutes = c.Pairs, c.Leases, true
	case shard.Load:
		pairs, leases, commutes = c.Pairs, c.Leases, len(c.Leases) == 0
	}
	for i := range pairs {
		size += pairs[i].Size()
	}
	const leaseBytes = 32
	return size + leaseBytes*uint64(len(leases)), commutes
}

// timeout returns how long a command may take. queued counts its bytes, and those
// in flight before it. The speed of the link is unknown, and so is what other
// sources have queued, so each timeout at a target doubles the result. The
// fixed part does not grow while clients wait for a frozen source.
func (c *copier) timeout(queued uint64) time.Duration {
	step, doublings := c.node.patience(), min(c.timeouts, maxDoublings)
	transfer := time.Duration(float64(step) * float64(queued) / stepBytes)
	if c.frozen {
		return step + transfer<<doublings
	}
	return (step + transfer) << doublings
}

// mayBeBusy reports whether a slow target deserves more time: all its nodes are
// connected, and no source is known to be frozen. On saturated links, an abort would
// only waste what has been copied.
func (c *copier) mayBeBusy(to *directory.Shard) bool {
	n := c.node
	peers := n.server.Host().Peers()
	return !c.frozen && !c.othersCopied(n.table.Load()) &&
		!slices.ContainsFunc(to.Nodes, func(id machine.NodeID) bool { return id != n.id && !peers[id].Connected })
}

// send executes a command at a target, unless that times out.
func (c *copier) send(to *directory.Shard, command shard.Command, queued uint64) (a shard.Answer, err error) {
	n := c.node
	ctx, cancel := context.WithCancel(n.life)
	defer cancel()
	done := make(chan struct{})
	n.rt.Go(func() {
		defer close(done)
		a, err = n.send(ctx, shard.Request{Shard: to.Number, Command: command})
	})
	timeouts := n.rt.NewTicker(c.timeout(queued))
	defer timeouts.Stop()
	for range 1 << max(busyDoublings-c.timeouts, 0) {
		select {
		case <-sched.Case(n.rt, done):
			return a, err
		case <-sched.Wait(n.rt, timeouts.C):
		}
		if !c.mayBeBusy(to) {
			break
		}
	}
	cancel()
	<-sched.Wait(n.rt, done)
	if err != nil {
		err = fmt.Errorf("%w: %w", context.DeadlineExceeded, err)
	}
	return a, err
}

// must executes a command at a target, and returns an error unless it is Done.
func (c *copier) must(to *directory.Shard, command shard.Command, queued uint64) error {
	number := to.Number
	a, err := c.send(to, command, queued)
	switch {
	case err != nil:
		return fmt.Errorf("%T at shard %d: %w", command, number, err)
	case a.Outcome == shard.Moved:
		return fmt.Errorf("handoff %d has ended", c.handoff.ID())
	case a.Outcome == shard.Stale:
		return fmt.Errorf("shard %d is being filled by another leader of the source", number)
	case a.Outcome != shard.Done:
		return fmt.Errorf("%T at shard %d: %v", command, number, a.Outcome)
	}
	for _, sources := range a.Keys.Results {
		raise(&c.caughtUp, sources.Count)
	}
	return nil
}

// freeze returns the source's content once it has drained.
func (c *copier) freeze() (*shard.Copy, error) {
	handoff := c.handoff.ID()
	ctx, cancel := c.node.step()
	defer cancel()
	_, err := c.source.do(ctx, shard.Freeze{Handoff: handoff})
	if err == nil {
		err = c.source.untilFresh(ctx, func(s *shard.State) bool {
			phase, last := s.Phase()
			return last > handoff || last == handoff && phase != shard.Draining
		})
	}
	if err != nil {
		return nil, fmt.Errorf("freeze, or wait for prepared transactions: %w", err)
	}
	content := c.read(func(s *shard.State) *shard.Copy { return s.Copy(handoff) })
	if content == nil {
		return nil, fmt.Errorf("handoff %d has ended", handoff)
	}
	c.frozen = true
	c.node.rt.Reach(markFrozen)
	return content, nil
}

// read calls f with exclusive access to the source.
func (c *copier) read(f func(*shard.State) *shard.Copy) *shard.Copy {
	c.source.mu.Lock()
	defer c.source.mu.Unlock()
	return f(c.source.state)
}

// eachTarget calls f for all targets concurrently. An error ends the handoff.
func (c *copier) eachTarget(f func(*directory.Shard) error) error {
	errs := make([]error, len(c.handoff.To))
	c.node.together(len(errs), func(i int) { errs[i] = f(&c.handoff.To[i]) })
	err := cmp.Or(errs...)
	if errors.Is(err, context.DeadlineExceeded) {
		c.timeouts++
	}
	return err
}

func (c *copier) scale(bytes int) uint64 { return uint64(c.node.rt.Scale(bytes)) }
