package group

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/internal/sched"
)

const (
	// handOverTimeout bounds the wait for a peer that is connected, but does not
	// merge: its counter may be closed.
	handOverTimeout = 5 * time.Second
	handOverPause   = 10 * time.Millisecond
)

// receipts records how much of this node's share its peers have merged.
type receipts struct {
	self counter.Replica
	// version is the highest one in any digest.
	version atomic.Uint64
}

func (r *receipts) record(d counter.Digest) {
	version := d.Version(r.self)
	for old := r.version.Load(); old < version; old = r.version.Load() {
		r.version.CompareAndSwap(old, version)
	}
}

// handOver waits until a peer has pulled all updates of this node, or returns why none has.
func (c *Counter) handOver(ctx context.Context) error {
	rt := sched.Of(c.host)
	ctx, cancel := rt.WithTimeout(ctx, handOverTimeout)
	defer cancel()
	for {
		idle := c.callers.Load() == 0
		if merged, err := look(ctx, c.group, c.merged); err != nil || idle && merged {
			return err
		}
		if !c.connected() {
			return errors.New("no peer is connected")
		}
		select {
		case <-sched.Case(rt, rt.After(handOverPause)):
		case <-sched.Wait(rt, ctx.Done()):
			return ctx.Err()
		}
	}
}

// connected reports whether this node reaches a peer.
func (c *Counter) connected() bool {
	for _, peer := range c.host.Peers() {
		if peer.Connected {
			return true
		}
	}
	return false
}

// merged reports whether a peer has all durable updates of this node.
func (c *Counter) merged(n *counter.Node) bool {
	for _, share := range n.Shares() {
		if share.Replica == c.receipts.self {
			return share.Version <= c.receipts.version.Load()
		}
	}
	return true
}
