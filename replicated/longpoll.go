package replicated

import (
	"context"

	"github.com/tenet-go/tenet/internal/longpoll"
)

// maxLongPolls limits the long polls on all connections. They do not count as
// requests in progress, so they cannot crowd out the commands that they wait for.
const maxLongPolls = 1 << 14

// admitLongPoll returns the wait of a long poll, which the caller must pass to
// serveLongPoll. It returns nil for any other message, and at the limit.
func (n *Node) admitLongPoll(m any) longpoll.Wait {
	q, ok := m.(query)
	if !ok || n.longPoll == nil {
		return nil
	}
	wait := n.longPoll(q.question)
	if wait != nil && n.longPolls.Add(1) > int64(n.rt.Scale(maxLongPolls)) {
		n.longPolls.Add(-1)
		return nil
	}
	return wait
}

func (n *Node) serveLongPoll(connected context.Context, f *frames, results chan struct{}, q query, wait longpoll.Wait) {
	defer n.longPolls.Add(-1)
	if question, err := wait(connected); err == nil { // otherwise the application rejects the poll
		q.question = question
	}
	n.serveOne(connected, f, results, q)
}

// polledNode is a node as a longpoll.Node.
type polledNode struct{ *Node }

// Submit implements longpoll.Node.
func (n polledNode) Submit(ctx context.Context, version uint64, command string) error {
	if !n.join() {
		return ErrClosed
	}
	defer n.background.Done(n.rt)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer n.rt.OnDone(n.open, cancel)()
	if err := n.require(ctx, version); err != nil {
		return err
	}
	_, err := n.session.Do(ctx, command)
	return err
}
