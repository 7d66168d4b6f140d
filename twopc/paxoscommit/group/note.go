package group

import (
	"bytes"
	"errors"
	"fmt"
	"math"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit"
)

// note passes between a client and the manager of a branch. It is sent once, and
// may be lost: a branch must not be enlisted twice.
type note struct {
	kind byte
	txn  twopc.Txn
	text string
}

// The kinds of notes.
const (
	enlist   byte = iota // the text is the work
	abort                // the client gives up
	enlisted             // the text is the manager's answer
	failed               // the text says why
)

func (m note) String() string { return fmt.Sprintf("note %d about %v: %q", m.kind, m.txn, m.text) }

// AppendTo appends the encoding to b.
func (m note) AppendTo(b []byte) []byte {
	return wire.AppendString(m.txn.AppendTo(append(b, m.kind)), m.text)
}

func decodeNote(b []byte) (note, error) {
	r := wire.NewReader(b)
	kind, coordinator := r.Byte("the kind of note"), r.Uvarint("the coordinator")
	t := twopc.Txn{Coordinator: machine.NodeID(coordinator), Epoch: r.Uvarint("the epoch"), Number: r.Uvarint("the number")}
	m := note{kind, t, r.String("the text")}
	if kind > failed || coordinator > math.MaxUint32 || t.Epoch == 0 || t.Number == 0 || len(m.text) > MaxWork {
		r.Fail("invalid note of kind %d about %v with %d bytes", kind, t, len(m.text))
	}
	return m, r.End()
}

// decodeStampedNote decodes a note behind the acceptors of its sender.
func decodeStampedNote(b []byte) (acceptors twopc.NodeSet, m note, err error) {
	r := wire.NewReader(b)
	for range r.Count("the number of acceptors") {
		acceptors = append(acceptors, machine.NodeID(r.Uvarint("an acceptor")))
	}
	rest, found := bytes.CutPrefix(b, acceptors.AppendTo(nil))
	if !found {
		return nil, note{}, errors.New("the note does not begin with a list of acceptors")
	}
	m, err = decodeNote(rest)
	return acceptors, m, err
}

// branch names the part of a transaction at one node.
type branch struct {
	txn  twopc.Txn
	node machine.NodeID
}

func (n *Node) tell(to machine.NodeID, m note) {
	if to == n.id {
		n.hear(to, m)
	} else {
		n.group.Tell(to, paxoscommit.Stamped{Acceptors: n.acceptors, Data: m})
	}
}

// hear hands a note to the manager or to the client. It never blocks.
func (n *Node) hear(from machine.NodeID, m note) {
	if m.kind == enlisted || m.kind == failed {
		n.mu.Lock()
		defer n.mu.Unlock()
		select {
		case n.enlisting[branch{m.txn, from}] <- m:
		default: // the client no longer waits
		}
		return
	}
	if from != m.txn.Coordinator || !n.nodes.Has(from) {
		return
	}
	n.mu.Lock()
	queued := n.requests.add(request{m, n.rt.Now().Add(n.patience)})
	n.mu.Unlock()
	if queued {
		n.notify()
	} else {
		n.tell(from, note{failed, m.txn, "too many requests are waiting for the resource manager"})
	}
}
