package gossip

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"

	"github.com/tenet-go/tenet/detector/internal/mesh"
	"github.com/tenet-go/tenet/internal/sched"
)

// Change is what has happened to a member.
type Change uint8

// The events of one name are Joined, any number of Updated, and Left or Failed.
// That repeats when the member restarts or returns.
const (
	Joined  = Change(mesh.Joined)
	Updated = Change(mesh.Updated) // its metadata has changed
	Left    = Change(mesh.Left)    // it has announced its departure
	Failed  = Change(mesh.Failed)  // it has stopped responding
)

func (c Change) String() string {
	if c < Joined || c > Failed {
		return fmt.Sprintf("Change(%d)", uint8(c))
	}
	return [...]string{Joined: "joined", Updated: "updated", Left: "left", Failed: "failed"}[c]
}

// Event is a change of [Node.Members], with the member's data at that time.
type Event struct {
	Change Change
	Member
}

// Message is a broadcast of another member.
type Message struct {
	// From is the name of the member that called Broadcast.
	From    string
	Payload []byte
}

// maxUnread is how many events or messages wait for a reader without any loss.
const maxUnread = 1024

// Events yields Joined for each current member, including this one, and then each
// change, until ctx ends or the node stops. Iterations are independent of each other.
//
// A slow reader never delays the node. If it is over 1,024 events behind, they are
// merged into at most two for each name, which still add up to [Node.Members].
func (n *Node) Events(ctx context.Context) iter.Seq[Event] {
	return func(yield func(Event) bool) {
		q := n.subscribe()
		defer n.unsubscribe(q)
		drain(ctx, n, &q.events, yield)
	}
}

// Messages yields the broadcasts of other members that arrive after its first call,
// until ctx ends or the node stops. Each goes to one iteration. Beyond 1,024 unread
// messages, the oldest are dropped, which [Node.Health] reports.
func (n *Node) Messages(ctx context.Context) iter.Seq[Message] {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.hasInbox = true
	return func(yield func(Message) bool) { drain(ctx, n, &n.inbox, yield) }
}

// drain yields the elements of a queue that the node's lock protects.
func drain[T any](ctx context.Context, n *Node, queue *[]T, yield func(T) bool) {
	for ctx.Err() == nil {
		n.mu.Lock()
		if len(*queue) > 0 {
			first := (*queue)[0]
			*queue = (*queue)[1:]
			n.mu.Unlock()
			if !yield(first) {
				return
			}
			continue
		}
		*queue = nil
		stopped, changed := n.err != nil, n.changed.Next(n.rt)
		n.mu.Unlock()
		if stopped {
			return
		}
		select {
		case <-sched.Case(n.rt, changed):
		case <-sched.Wait(n.rt, ctx.Done()):
		}
	}
}

func (n *Node) subscribe() *eventQueue {
	n.mu.Lock()
	defer n.mu.Unlock()
	q := &eventQueue{}
	for _, m := range n.mesh.Members() {
		q.add(Event{Joined, Member(m)})
	}
	n.readers = append(n.readers, q)
	return q
}

func (n *Node) unsubscribe(q *eventQueue) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.readers = slices.DeleteFunc(n.readers, func(other *eventQueue) bool { return other == q })
}

func (n *Node) publish(e Event) {
	if e.Change == Failed {
		n.totals.failures++
		n.config.Logger.Info("gossip: a member has failed", "name", e.Name, "address", e.Addr)
	}
	for _, q := range n.readers {
		q.add(e)
	}
	n.changed.Notify()
}

func (n *Node) deliver(m Message) {
	if !n.hasInbox {
		return
	}
	if n.inbox = append(n.inbox, m); len(n.inbox) > maxUnread {
		n.inbox = n.inbox[1:]
		n.warn(unread, errors.New("dropped a broadcast: the application reads Messages too slowly"))
	}
	n.changed.Notify()
}

// eventQueue has the events that one reader has not taken.
type eventQueue struct {
	events []Event
	merged int // how many the last merge has left
}

func (q *eventQueue) add(e Event) {
	if q.events = append(q.events, e); len(q.events) > q.merged+maxUnread {
		q.events = merge(q.events)
		q.merged = len(q.events)
	}
}

// merge keeps of each name the departure of the member that the reader knows, and
// the latest data of the current one.
func merge(events []Event) (merged []Event) {
	last := map[string]int{}
	for i, e := range events {
		last[e.Name] = i
	}
	joined := map[string]bool{} // unknown to the reader
	for i, e := range events {
		joined[e.Name] = joined[e.Name] || e.Change == Joined
		switch {
		case e.Change == Left || e.Change == Failed:
			if !joined[e.Name] {
				merged = append(merged, e)
			}
		case i != last[e.Name]:
		case joined[e.Name]:
			merged = append(merged, Event{Joined, e.Member})
		default:
			merged = append(merged, e)
		}
	}
	return merged
}
