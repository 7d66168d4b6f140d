package replicated

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/session"
	"github.com/tenet-go/tenet/rsm"
)

// Proposing a command only while the node leads in its term is enough for Raft,
// but not for Multi-Paxos: a value that only a deposed leader has accepted can
// be chosen two ballots later, after the commands of the leader in between. So
// terms are also fenced in the replicated state.
//
// A term's commands use their own session, which is marked by acknowledging
// termOpen. Before a term starts, it closes all other marked sessions by
// acknowledging termClosed, after which their commands have no effect. These
// are ordinary entries, which replicas of every version apply in the same way.
//
// Each step is proposed in the term after the previous step was applied, which
// shows that the previous step was committed in the term. So a session that has
// any commands was marked before every later term registered its own, and is
// found by that term.
const (
	termOpen   = 2 << 62
	termClosed = 3 << 62
)

// ErrNotLeader means that the term of a [Term.Do] call has ended. The error
// also matches either ErrNotApplied or ErrUnknown.
var ErrNotLeader = errors.New("this node is no longer the leader in that term")

// Term is one period in which a node is the leader. See [Node.Lead]. It is safe
// for concurrent use.
type Term struct {
	node          *Node
	number, index uint64
	session       *session.Batcher
	// leading ends when the node has lost leadership.
	leading context.Context
	end     context.CancelCauseFunc
}

func newTerm(n *Node, number uint64) *Term {
	t := &Term{node: n, number: number}
	t.leading, t.end = context.WithCancelCause(context.Background())
	t.session = session.New(n.rt, session.Config{
		Limits: n.config.Limits, Base: termOpen, Propose: t.propose, Send: t.send, Traced: n.tracing.records, Closed: t.leading.Done(),
	})
	return t
}

// Number returns the term, as [Node.Leader] does. With Multi-Paxos, two leaders
// can have the same number.
func (t *Term) Number() uint64 { return t.number }

// Index returns the log index at which the term began. It is greater than that
// of every earlier Term of the cluster, so it can serve as a fencing token.
func (t *Term) Index() uint64 { return t.index }

// Do is like [Node.Do], but proposes the command only while this node is the
// leader in this term, and never forwards it. The command is applied at most
// once. In the log, it precedes the start of every later term's function, so
// that function sees its effect from the beginning or never.
//
// Every error matches either ErrNotApplied or ErrUnknown. If the cause is the
// end of the term, it also matches ErrNotLeader.
func (t *Term) Do(ctx context.Context, command string) (string, error) {
	return t.DoVersion(ctx, 0, command)
}

// DoVersion is like [Term.Do], for a command that needs at least this version of
// the application. See [Node.DoVersion].
func (t *Term) DoVersion(ctx context.Context, version uint64, command string) (string, error) {
	if err := t.require(ctx, version); err != nil {
		return "", session.GaveUp(rsm.NotApplied, err)
	}
	r := t.DoBatch(ctx, []string{command})[0]
	return r.Value, r.Err
}

// require is Node.require, until the term ends.
func (t *Term) require(ctx context.Context, version uint64) error {
	if version == 0 {
		return nil
	}
	err := t.during(ctx, func(ctx context.Context) error { return t.node.require(ctx, version) })
	if t.canceled(err) {
		return ErrNotLeader
	}
	return err
}

// during runs a call that Close waits for, and cancels it when the term ends.
func (t *Term) during(ctx context.Context, call func(context.Context) error) error {
	n := t.node
	if err := n.enter(); err != nil {
		return err
	}
	defer n.doing.Done(n.rt)
	if t.leading.Err() != nil {
		return ErrNotLeader
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer n.rt.OnDone(t.leading, cancel)()
	return call(ctx)
}

// canceled reports whether the end of the term may have caused an error.
func (t *Term) canceled(err error) bool {
	return errors.Is(err, context.Canceled) && t.leading.Err() != nil
}

// blame returns the error of a command, with ErrNotLeader in place of a cancellation.
func (t *Term) blame(err error) error {
	switch {
	case !t.canceled(err):
		return err
	case errors.Is(err, ErrUnknown):
		return session.GaveUp(rsm.Unknown, ErrNotLeader)
	}
	return session.GaveUp(rsm.NotApplied, ErrNotLeader)
}

// run starts the term and calls f. It returns an error only if the term goes on.
func (t *Term) run(ctx context.Context, f func(context.Context, *Term) error) error {
	n := t.node
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer n.rt.OnDone(t.leading, func() { cancel(ErrNotLeader) })()
	defer n.rt.OnDone(n.open, func() { cancel(ErrClosed) })()
	defer n.rt.OnDone(n.running, func() { cancel(n.Err()) })()
	ended := func() bool { return errors.Join(ctx.Err(), t.leading.Err(), n.open.Err(), n.Err()) != nil }
	err := n.awaitRenumbering(ctx)
	if err == nil {
		err = t.session.Register(ctx)
	}
	if err == nil {
		err = n.Read(ctx, func() {}) // a Persistent application commits its transaction
	}
	switch {
	case ended():
		return nil
	case err != nil:
		return err
	}
	if err = f(ctx, t); err == nil || !ended() {
		return err
	}
	if !errors.Is(err, context.Canceled) && !errors.Is(err, ErrNotLeader) && !errors.Is(err, ErrClosed) {
		n.config.Logger.Warn("the leader function failed after its context had ended", "group", n.number, "term", t.number, "error", err)
	}
	return nil
}

// propose is session.Config.Propose.
func (t *Term) propose(ctx context.Context, entry string, deadline time.Time) (rsm.Outcome, error) {
	if proposal.IsRegistration(entry) {
		return t.open(ctx, entry)
	}
	return t.attempt(ctx, entry, deadline)
}

// send is session.Config.Send.
func (t *Term) send(id uint64, b *proposal.Batch) {
	b.Term = &t.number
	t.node.send(id, b)
}

// open registers and marks a session, and closes those of earlier terms. Unless
// the outcome is Registered, the caller starts over. open is called again if
// the session expires during the term.
func (t *Term) open(ctx context.Context, register string) (rsm.Outcome, error) {
	own, err := t.attempt(ctx, register, time.Time{})
	if own.Kind != rsm.Registered {
		return own, err
	}
	var earlier []uint64
	a := t.node.applier
	if err := a.Look(func() { earlier = a.Replica.SessionsBetween(termOpen, termClosed) }); err != nil {
		return rsm.Outcome{}, err
	}
	for _, id := range earlier {
		if o, err := t.acknowledge(ctx, id, termClosed); o.Kind != rsm.Crowded && o.Kind != rsm.Expired {
			return o, err
		}
	}
	if o, err := t.acknowledge(ctx, own.Session, termOpen); o.Kind != rsm.Crowded {
		return o, err
	}
	if t.index == 0 {
		t.index = own.Session
	}
	return own, nil
}

// acknowledge proposes an entry whose only effect is an acknowledgment: its own
// sequence number is too far ahead, so its outcome is Crowded.
func (t *Term) acknowledge(ctx context.Context, id, seq uint64) (rsm.Outcome, error) {
	return t.attempt(ctx, proposal.Encode(rsm.Command{Session: id, Seq: math.MaxUint64, Acknowledged: seq, Now: session.Now(t.node.rt)}), time.Time{})
}

// attempt proposes an entry once, to this node's machine.
func (t *Term) attempt(ctx context.Context, entry string, deadline time.Time) (rsm.Outcome, error) {
	n := t.node
	v := n.view.Load()
	if v.leader != n.config.ID || v.term != t.number || v.Removed {
		t.end(ErrNotLeader) // noteLeader may be about to
		return rsm.Outcome{Kind: rsm.NotApplied}, ErrNotLeader
	}
	if err := n.Err(); err != nil {
		return rsm.Outcome{Kind: rsm.NotApplied}, err
	}
	return n.proposeIn(ctx, v, entry, deadline, &t.number)
}
