package detector

import (
	"cmp"
	"encoding/binary"
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// node is the state that probers and watchers share: the member list and the
// node's own incarnation.
type node struct {
	*settings
	id      machine.NodeID
	journal machine.Journal
	// begun is true once the restart counter is durable. Until then the node does
	// not participate.
	begun, left bool
	// table has all members, the node itself among them, by their numbers.
	table []entry
	dead  int // how many of them are dead
	// departed has those that are dead or have left, the earliest first, if
	// MaxDeparted limits them.
	departed []machine.NodeID
	// heard is the reading of the clock when the last probe or heartbeat left.
	heard time.Duration
	// strain says how much slower the node is than others, and pace how much it was
	// when the pending timers were set.
	strain, pace uint8
}

// entry is a member in 16 bytes: groups are large, and each member has them all.
type entry struct {
	incarnation Incarnation
	id          machine.NodeID
	status      Status
	// sent counts how many times news of the member were sent. It is quiet if they
	// are not spread.
	sent uint8
}

func (e *entry) member() Member { return Member{e.id, e.incarnation, e.status} }

// newNode begins a member's next incarnation after a start (action Recover in
// spec/detector/Detector.tla).
func newNode(s *settings, id machine.NodeID, lives uint32) node {
	n := node{settings: s, id: id}
	n.table = make([]entry, 0, len(s.Members)+1)
	for _, m := range s.Members {
		n.table = append(n.table, entry{id: m, incarnation: first, sent: quiet})
	}
	if at, known := n.find(id); !known {
		n.table = slices.Insert(n.table, at, entry{id: id, incarnation: first, sent: quiet})
	}
	n.me().incarnation = NewIncarnation(lives+1, 0)
	if lives >= MaxLife { // nobody would believe a later life
		n.me().incarnation, n.left = NewIncarnation(MaxLife, 0), true
	}
	return n
}

func (n *node) find(id machine.NodeID) (at int, known bool) {
	return slices.BinarySearchFunc(n.table, id, func(e entry, id machine.NodeID) int { return cmp.Compare(e.id, id) })
}

func (n *node) me() *entry {
	at, _ := n.find(n.id)
	return &n.table[at]
}

func (n *node) own() Incarnation { return n.me().incarnation }

// ID implements Node.
func (n *node) ID() machine.NodeID { return n.id }

// HasLeft implements Node.
func (n *node) HasLeft() bool { return n.left }

// Members implements Node.
func (n *node) Members() []Member {
	members := make([]Member, len(n.table))
	for i := range n.table {
		members[i] = n.table[i].member()
	}
	return members
}

// Member implements Node.
func (n *node) Member(id machine.NodeID) (Member, bool) {
	at, known := n.find(id)
	if !known {
		return Member{}, false
	}
	return n.table[at].member(), true
}

func (n *node) clone() node {
	c := *n
	c.table, c.departed = slices.Clone(n.table), slices.Clone(n.departed)
	return c
}

func (n *node) appendTo(b []byte) []byte {
	b = n.journal.AppendTo(binary.AppendUvarint(b, uint64(n.id)))
	flags := byte(0)
	if n.begun {
		flags = 1
	}
	if n.left {
		flags |= 2
	}
	b = binary.AppendUvarint(append(b, flags, n.strain, n.pace), uint64(n.heard))
	b = binary.AppendUvarint(b, uint64(len(n.table)))
	for i := range n.table {
		b = append(n.table[i].member().AppendTo(b), n.table[i].sent)
	}
	for _, id := range n.departed { // the table implies their number
		b = binary.AppendUvarint(b, uint64(id))
	}
	return b
}

// set updates a member, and notifies the application of a new status or a
// restart. It returns the previous status, which is Left for an unknown member.
func (n *node) set(m Member, out *machine.Output) (before Status) {
	at, known := n.find(m.ID)
	if !known {
		n.table = slices.Insert(n.table, at, entry{id: m.ID, status: Left, sent: quiet})
	}
	n.trackDeparture(m)
	e := &n.table[at]
	before = e.status
	newLife := e.incarnation.Life() != m.Incarnation.Life()
	if before == Dead {
		n.dead--
	}
	if m.Status == Dead {
		n.dead++
	}
	e.incarnation, e.status = m.Incarnation, m.Status
	if unheard := !known && m.Status >= Dead; (before != m.Status || newLife) && !unheard {
		out.Apply(Change{m}, 0)
	}
	return before
}

// contradict refutes a false claim about this node by beginning a new
// incarnation (action Contradict in spec/detector/Gossip.tla). If the
// incarnations are exhausted, it returns false and the node leaves.
//
// The claim may have a higher restart counter than the storage, if this process
// replaced another one or lost its storage. The node then continues from that
// counter.
func (n *node) contradict(claim Member, out *machine.Output) bool {
	if claim.Status == Dead {
		out.Apply(Change{claim}, 0)
	}
	life, turn := claim.Incarnation.Life(), claim.Incarnation.Turn()+1
	if life != n.own().Life() || turn == 0 {
		life, turn = life+1, 0
		if life > MaxLife {
			n.left = true
			return false
		}
		out.Persist(n.journal.Next(), Life{life})
	}
	n.me().incarnation = NewIncarnation(life, turn)
	if claim.Status == Dead {
		out.Apply(Change{n.me().member()}, 0)
	}
	return true
}

// send sends a message once everything in it is durable.
func (n *node) send(to machine.NodeID, m machine.Message, out *machine.Output) {
	out.Send(to, m, n.journal.Last())
}
