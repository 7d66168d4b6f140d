package replicated

import (
	"context"
	"encoding/binary"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/internal/session"
	"github.com/tenet-go/tenet/rsm"
)

// Renumberer is implemented by applications that issue monotonic numbers, such
// as revisions or fencing tokens. A cluster created by Restore or Recover may
// not know the latest numbers issued, and without Renumber would issue them
// again.
type Renumberer interface {
	// Renumber skips all numbers that the lost cluster may have issued. Like
	// Apply, it is called at the same log position on all replicas, before the
	// restored cluster serves a command or read. origin identifies the backup
	// or recovery, and now is the wall clock time of one node.
	//
	// Renumber is called again whenever one of the initial members starts. The
	// application must store origin, include it in snapshots, and ignore later
	// calls with the same origin.
	Renumber(origin string, now time.Time)
}

// renumberTag begins the log entry that calls Renumber. The time follows, in
// milliseconds as 8 bytes, and then the origin. For rsm the entry is malformed,
// and so has no other effect.
const renumberTag = "\xffrenumber"

// renumbering holds back the calls at a node of a restored cluster until the
// node's entry is applied. The zero value holds back nothing.
type renumbering struct {
	done chan struct{}
	err  error // set before done is closed
}

// holdsBack reports whether a call would have to wait, or fail.
func (r *renumbering) holdsBack() bool {
	select {
	case <-r.done:
		return r.err != nil
	default:
		return r.done != nil
	}
}

// renumberingKey marks the context of the one proposal that is not held back.
type renumberingKey struct{}

// prepareRenumbering returns what the node must run in the background once it has
// started. It is called before the node can get a request.
func (n *Node) prepareRenumbering() (run func()) {
	id := n.identity()
	if _, ok := n.app.(Renumberer); !ok || !id.Restored || id.Joined() {
		return func() {}
	}
	n.renumbering.done = make(chan struct{})
	return func() {
		defer close(n.renumbering.done)
		ctx := context.WithValue(context.Background(), renumberingKey{}, true)
		for o := (rsm.Outcome{}); o.Kind != rsm.Malformed && n.renumbering.err == nil; {
			entry := binary.BigEndian.AppendUint64([]byte(renumberTag), session.Now(n.rt))
			o, n.renumbering.err = n.propose(ctx, string(entry)+id.Origin, time.Time{})
		}
	}
}

// awaitRenumbering returns when the node may serve a call.
func (n *Node) awaitRenumbering(ctx context.Context) error {
	if n.renumbering.done == nil || ctx.Value(renumberingKey{}) != nil {
		return nil
	}
	select {
	case <-sched.Case(n.rt, n.renumbering.done):
		return n.renumbering.err
	case <-sched.Wait(n.rt, ctx.Done()):
		return n.leaderless(ctx.Err())
	}
}

// renumber applies a control entry. The applier's lock is held.
func renumber(app rsm.StateMachine, entry string) {
	rest, tagged := strings.CutPrefix(entry, renumberTag)
	if app, ok := app.(Renumberer); ok && tagged && len(rest) > 8 {
		app.Renumber(rest[8:], time.UnixMilli(int64(binary.BigEndian.Uint64([]byte(rest[:8])))))
	}
}
