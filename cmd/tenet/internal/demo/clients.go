package demo

import (
	"context"
	"math/rand/v2"
	"sync/atomic"
	"time"
)

const (
	clientCount = 3 * nodeCount
	// thinkTime is a client's pause between two operations. It limits the load to
	// what a laptop serves easily.
	thinkTime = 25 * time.Millisecond
	// backoff is the least time from the start of a failed operation to the next one.
	backoff = 250 * time.Millisecond
)

// router chooses the node for each operation. Like real clients, most avoid a node
// that has failed. But each node keeps one client, which notices its recovery, and
// which would see a wrong result of a partitioned node.
type router struct {
	failing [nodeCount]atomic.Bool
}

func (r *router) choose(client int) place {
	home := place(client % nodeCount)
	if client < nodeCount || !r.failing[home].Load() {
		return home
	}
	for _, p := range rand.Perm(nodeCount) {
		if !r.failing[p].Load() {
			return place(p)
		}
	}
	return home
}

func (r *router) note(p place, kind callKind, err error) {
	// A partitioned node serves local reads too, so they show no recovery.
	if err == nil && kind == localRead {
		return
	}
	r.failing[p].Store(err != nil)
}

// operate lets a client read or write once.
func (d *demo) operate(ctx context.Context, client int, router *router) {
	p := router.choose(client)
	d.mu.Lock()
	n := &d.cluster.nodes[p]
	via := route{client: client, node: n.config.ID, partitioned: n.apart}
	d.mu.Unlock()

	op := d.ledger.begin(via, rand.N(2) == 0, d.now())
	value, err := d.caller.call(ctx, d.addresses[p], op.call)
	end := d.now()
	d.ledger.end(op, value, err, end)
	d.meter.record(end-op.start, err)
	router.note(p, op.call.Kind, err)
	if err != nil {
		sleep(ctx, op.start+backoff-end)
	}
}

// check checks the history, and reports the violation that the page shows.
func (d *demo) check(ctx context.Context) {
	found := d.ledger.check(ctx)
	if found == nil {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	cause := "from behind the partition"
	if !found.partitioned {
		cause = "while it was not partitioned"
	}
	d.tell(fault, "The history is not linearizable: no order of the operations explains what node %d has returned %s.", found.Node, cause)
}

// discardOldKeys deletes the keys that the ledger has finished with.
func (d *demo) discardOldKeys(ctx context.Context) {
	d.mu.Lock()
	leader, found := d.cluster.leader()
	d.mu.Unlock()
	if found {
		// After an error, the next call deletes these keys too.
		_, _ = d.caller.call(ctx, d.addresses[leader], call{Kind: discard, Key: d.ledger.oldestKey()})
	}
}
