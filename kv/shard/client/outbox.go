package client

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/kv/shard"
)

// A replaced shard delivers its last decisions, and then asks to be forgotten. It
// may lose its majority first, so the directory has a copy of those decisions.
//
// Any replica that has applied Retire can send Forget. If the source is still
// listed 20 election timeouts after the handoff, the directory's leader
// delivers the outbox, and then sends Forget. That needs no replica of the
// source.

var markOverdue = sched.NewMark("shard: a replaced shard is forgotten without its replicas")

// outbox returns that of a frozen shard, whose only recovery tasks are decisions.
func (r *replica) outbox() *directory.Outbox {
	o := &directory.Outbox{Shard: r.number}
	r.view(func(s *shard.State) {
		for _, e := range s.Errands() {
			o.Decisions = append(o.Decisions, e.Request)
		}
	})
	return o
}

// forgetOverdue forgets the shards that were replaced two grace periods ago, while
// this node leads the first group. Shard 0 is that group, so it needs no help.
func (n *node) forgetOverdue() {
	var replaced map[int]time.Time
	n.every(n.life, n.interval, func() {
		d, listed := n.logged(), map[int]time.Time{}
		var overdue []int
		for _, sh := range d.Retired {
			since, known := replaced[sh.Number]
			if !known {
				since = n.rt.Now()
			}
			listed[sh.Number] = since
			if sh.Number != 0 && n.rt.Since(since) >= 2*n.grace() {
				overdue = append(overdue, sh.Number)
			}
		}
		replaced = listed
		if n.leads(n.first) {
			n.together(len(overdue), func(i int) { n.deliverAndForget(d, overdue[i]) })
		}
	})
}

// deliverAndForget makes one attempt to deliver a shard's outbox, and to forget it.
func (n *node) deliverAndForget(d *directory.Directory, number int) {
	decisions, known := d.Undelivered(number)
	if !known {
		return
	}
	ctx, cancel := n.step()
	defer cancel()
	answers, err := n.sendAll(ctx, decisions)
	if err != nil || slices.ContainsFunc(answers, func(a shard.Answer) bool { return a.Outcome != shard.Done }) {
		return
	}
	n.rt.Reach(markOverdue)
	n.tell(directory.Forget{Shard: number})
}
