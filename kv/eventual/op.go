package eventual

import (
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
)

// The client requests. Request IDs appear in messages, so a host must never
// reuse one, even after a restart.
type (
	// Read requests the siblings of a key.
	Read struct {
		Key string
		// Suspects lists the nodes that are suspected to be down.
		Suspects []machine.NodeID
	}
	// Write replaces the siblings of a key that its client has seen.
	Write struct {
		Key, Value string
		// Delete adds no value.
		Delete bool
		// Context is Entry.Seen from a read of the same key, or empty.
		Context Dots
		// Time is the timestamp of the new sibling.
		Time clock.Timestamp
		// Suspects lists the nodes that are suspected to be down.
		Suspects []machine.NodeID
	}
	// Change installs the next ring. Submit at most one per ring version. If a
	// remaining node is waiting for a partition, its next owners may need a Salvage.
	Change struct {
		Nodes []ring.Node
		// Replicas is the N of that ring, such as Protocol.ReplicasFor returns. 0 keeps it.
		Replicas int
	}
	// Cancel fails the pending request that has the same ID.
	Cancel struct{}
)

// Answer is the result of a request.
type Answer struct {
	// Failed reports that the request was abandoned. A write may still take
	// effect.
	Failed bool
	// Entry is the result of a read.
	Entry Entry
}

// The timers.
type (
	// PeerTimer makes a node compare its data with those of a peer.
	PeerTimer struct{ Peer machine.NodeID }
	// ResendTimer makes a node retransmit the messages of pending requests.
	ResendTimer struct{}
)

// Size limits for writes.
const (
	// MaxKey and MaxValue are the maximum lengths of a key and a value, in bytes.
	MaxKey   = 4 << 10
	MaxValue = 1 << 20
	// MaxSiblings and MaxEntry limit the number and total size of the siblings
	// that a write may leave on its coordinator.
	MaxSiblings = 256
	MaxEntry    = 4 << 20
)

// The errors of Node.Check.
var (
	// ErrTooLarge means that a key or a value is too long.
	ErrTooLarge = errors.New("too large")
	// ErrSiblings means that a write would exceed MaxSiblings or MaxEntry.
	ErrSiblings = errors.New("too many siblings")
	// ErrContext means that a context did not come from a read of the key.
	ErrContext = errors.New("invalid context")
)

// Check returns the reason the node would reject a Read, Write or Change, or
// nil.
func (n *Node) Check(op machine.Op) error {
	var err error
	switch op := op.(type) {
	case Read:
		err = CheckSize(op.Key, "")
	case Write:
		_, _, err = n.written(&op)
	case Change:
		_, err = n.successor(op)
	default:
		err = fmt.Errorf("a %T is not a read, a write or a change", op)
	}
	return err
}

// CheckSize returns ErrTooLarge if a key or value is too long.
func CheckSize(key, value string) error {
	if len(key) > MaxKey || len(value) > MaxValue {
		return fmt.Errorf("%w: a key of %d bytes and a value of %d, expected at most %d and %d", ErrTooLarge, len(key), len(value), MaxKey, MaxValue)
	}
	return nil
}

// written returns the entry that a write leaves at this node, and its partition.
func (n *Node) written(w *Write) (e Entry, p int, err error) {
	if err := CheckSize(w.Key, w.Value); err != nil {
		return e, p, err
	}
	p = n.data.view.now.Partition(w.Key)
	part := &n.data.parts[p]
	if claimed := w.Context.latest(uint64(n.id)); claimed > part.count {
		return e, p, fmt.Errorf("%w: it has write %d of node %d, which has made %d", ErrContext, claimed, n.id, part.count)
	}
	if e = part.get(w.Key).Merge(Entry{Seen: w.Context}); w.Delete {
		return e, p, nil
	}
	s := Sibling{clock.Dot{Node: uint64(n.id), Count: part.count + 1}, w.Time, w.Value}
	at, _ := slices.BinarySearchFunc(e.Siblings, s, Sibling.compare)
	e.Siblings, e.Seen = slices.Insert(slices.Clip(e.Siblings), at, s), e.Seen.Union(DotsOf(s.Dot))
	if len(e.Siblings) > MaxSiblings || e.size() > MaxEntry {
		return e, p, fmt.Errorf("%w: %d siblings with %d bytes, expected at most %d with %d bytes: read the key and write with its context", ErrSiblings, len(e.Siblings), e.size(), MaxSiblings, MaxEntry)
	}
	return e, p, nil
}

func (r Read) String() string { return fmt.Sprintf("read %q%s", r.Key, suspectsText(r.Suspects)) }

func (w Write) String() string {
	text := fmt.Sprintf("write %q=%q", w.Key, w.Value)
	if w.Delete {
		text = fmt.Sprintf("delete %q", w.Key)
	}
	if w.Time != (clock.Timestamp{}) {
		text += fmt.Sprintf("@%d+%d", w.Time.Wall, w.Time.Logical)
	}
	return fmt.Sprintf("%s after %v%s", text, w.Context, suspectsText(w.Suspects))
}

func (c Change) String() string { return fmt.Sprintf("change to %v", nodesText(c.Nodes)) }
func (Cancel) String() string   { return "cancel" }

func (a Answer) String() string {
	switch {
	case a.Failed:
		return "failed"
	case a.Entry.Key == "" && a.Entry.void():
		return "done"
	}
	return a.Entry.String()
}

func (t PeerTimer) String() string { return fmt.Sprintf("compare with %d", t.Peer) }
func (ResendTimer) String() string { return "resend" }

func suspectsText(suspects []machine.NodeID) string {
	if len(suspects) == 0 {
		return ""
	}
	return fmt.Sprintf(" suspecting %v", suspects)
}

func nodesText(nodes []ring.Node) []string {
	words := make([]string, len(nodes))
	for i, n := range nodes {
		if words[i] = fmt.Sprint(n.ID); n.Zone != "" {
			words[i] += fmt.Sprintf("%q", n.Zone)
		}
	}
	return words
}
