package logtest

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/logmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
)

// Crowd is the state outside of the nodes in simulations: the clients of a
// replicated key-value store, and the store at each node. Clients always have
// another request: each opens a session, and then writes unique values or reads
// keys. A command that is not answered, or whose outcome is not known, is
// proposed again under its number, to any node. A Crowd is an immutable value.
type Crowd struct {
	workload *Workload
	clients  []client
	replicas []*replica // by node
	// requests is the number of requests of clients, begun the number of their
	// operations, and steps the number of steps, which serves as the time.
	requests, begun, steps uint64
	// Order is the log as the applications know it.
	Order logmodel.Order
	// images are the snapshots that applications have stored.
	images logmodel.Sequence[image]
	// effects are the effects of all commands in the order of the log, up to
	// the index decided. failures are the values whose clients were told that
	// they will never be written. seen is the history that the clients saw.
	effects  logmodel.Sequence[effect]
	decided  uint64
	failures logmodel.Sequence[uint64]
	seen     logmodel.Sequence[sighting]
	counts   Counts
	operator operator
	// Twice describes the first command that took effect twice, or differently
	// at different nodes. Untrue describes the first wrong answer to a client.
	// Backward describes the first node whose term went down. They are "" if there
	// was none.
	Twice, Untrue, Backward string
	terms                   []uint64 // that nodes knew last
}

// Counts has statistics of the clients.
type Counts struct {
	// Answered is the number of operations that got their result. Repeated is
	// the number of those that got the result of an earlier attempt. Remembered
	// is the number of those whose result came from the snapshot that the node
	// was restored from.
	Answered, Repeated, Remembered int
	// Attempts is the number of proposals of commands, Sessions the number of
	// sessions that were opened, and Expired the number of those that clients
	// found expired.
	Attempts, Sessions, Expired int
}

// Add returns the sums.
func (c Counts) Add(d Counts) Counts {
	return Counts{
		Answered: c.Answered + d.Answered, Repeated: c.Repeated + d.Repeated, Remembered: c.Remembered + d.Remembered,
		Attempts: c.Attempts + d.Attempts, Sessions: c.Sessions + d.Sessions, Expired: c.Expired + d.Expired,
	}
}

// Less returns the differences.
func (c Counts) Less(d Counts) Counts {
	return Counts{
		Answered: c.Answered - d.Answered, Repeated: c.Repeated - d.Repeated, Remembered: c.Remembered - d.Remembered,
		Attempts: c.Attempts - d.Attempts, Sessions: c.Sessions - d.Sessions, Expired: c.Expired - d.Expired,
	}
}

func (c Counts) String() string {
	return fmt.Sprintf("%d operations answered, %d of them by the result of an earlier attempt, %d of those by a snapshot's; %d commands proposed, %d sessions, %d of them expired",
		c.Answered, c.Repeated, c.Remembered, c.Attempts, c.Sessions, c.Expired)
}

// NewCrowd returns the crowd at the beginning. Workload.Check says whether w is
// valid.
func NewCrowd(w *Workload) *Crowd {
	g := &Crowd{workload: w, Order: logmodel.NewOrder(w.Nodes), clients: make([]client, w.Clients), replicas: make([]*replica, w.Nodes), terms: make([]uint64, w.Nodes)}
	for i := range g.clients {
		g.clients[i].process = int64(i)
	}
	for i := range g.replicas {
		g.replicas[i] = w.newReplica()
	}
	return g
}

// Clients returns the crowd itself, also where it is a part of another ghost.
func (g *Crowd) Clients() *Crowd { return g }

// Operations returns how many operations clients have begun, and how many of
// them got their result.
func (g *Crowd) Operations() (asked, answered int) { return int(g.begun), g.counts.Answered }

// Counts returns the statistics of the clients so far.
func (g *Crowd) Counts() Counts { return g.counts }

// firstOperation is the smallest ID of the requests of clients. The requests of
// applications to take snapshots have smaller IDs.
const (
	firstOperation = 1 << 8
	transferID     = firstOperation - 1
)

// Offers returns the next requests of the clients that do not wait for an
// answer, for each node, and the snapshots that applications may take.
func (g *Crowd) Offers() []explore.Offer {
	var offers []explore.Offer
	for i := range g.clients {
		if g.clients[i].open {
			continue
		}
		id := machine.RequestID((g.requests+1)*firstOperation + uint64(i))
		_, request := g.plan(g.clients[i], id)
		for node := range machine.NodeID(g.workload.Nodes) {
			offers = append(offers, explore.Offer{Node: node + 1, Request: machine.Request{ID: id, Op: request}})
		}
	}
	for i, r := range g.replicas {
		if r.image != nil {
			offers = append(offers, explore.Offer{Node: machine.NodeID(i + 1), Request: machine.Request{
				ID: machine.RequestID(i + 1), Op: g.workload.Log.TakeSnapshot(machine.Blob{Index: r.Applied(), Handle: uint64(i + 1), Size: uint64(len(r.image))}),
			}})
		}
	}
	if g.workload.Transfers {
		for node := range machine.NodeID(g.workload.Nodes) {
			offers = append(offers, explore.Offer{Node: node + 1, Request: machine.Request{ID: transferID, Op: g.workload.Log.TransferLeadership(0)}})
		}
	}
	return g.offerChange(offers)
}

// Observe returns the crowd after a step.
func (g *Crowd) Observe(step *explore.Step) explore.Ghost {
	next := *g
	next.steps++
	if step.Event.Kind == explore.Ask {
		next.asked(step.Event)
	}
	next.Order, _ = g.Order.After(step)
	next.noteTerm(step.After)
	if g.workload.Joining != nil {
		next.operator.observe(g, step)
	}
	if step.Event.Kind == explore.Crash {
		next.lost(step.After.ID)
	}
	for _, r := range step.Replies {
		if r.ID < firstChange {
			next.answered(r)
		}
	}
	if len(step.Applies) > 0 {
		next.perform(step)
	}
	if len(step.Applies) > 0 || len(step.Replies) > 0 {
		next.read(step.After.ID)
	}
	next.loseHope()
	return &next
}

// asked notes the request of a client or of an application.
func (g *Crowd) asked(e explore.Event) {
	if e.Request.ID == transferID || e.Request.ID >= firstChange {
		return
	}
	if e.Request.ID < firstOperation {
		r := g.replicas[e.Node-1]
		g.images = g.images.With(image{r.Applied(), uint64(e.Node), r.image})
		return
	}
	c := g.change(int(e.Request.ID % firstOperation))
	first := c.attempts == 0
	*c, _ = g.plan(*c, e.Request.ID)
	g.requests++
	c.node, c.since, c.from = e.Node, g.steps, g.Order.Len()
	if c.doing == writing {
		g.counts.Attempts++
	}
	if first && c.doing != registering {
		g.begun++
		g.see(c, called, 0)
	}
}

// lost makes a node forget its application and the requests of its clients.
func (g *Crowd) lost(at machine.NodeID) {
	g.replicas = slices.Clone(g.replicas)
	g.replicas[at-1] = g.workload.newReplica()
	for i := range g.clients {
		if g.clients[i].open && g.clients[i].node == at {
			g.settle(g.change(i), rsm.Outcome{})
		}
	}
}

// loseHope makes clients stop waiting that have waited too long for an answer.
func (g *Crowd) loseHope() {
	for i := range g.clients {
		if g.clients[i].open && g.clients[i].since+patience < g.steps {
			g.settle(g.change(i), rsm.Outcome{})
		}
	}
}

// noteTerm notes the term that a node knows.
func (g *Crowd) noteTerm(n *explore.Node) {
	at, term := n.ID-1, uint64(0)
	if n.Up() {
		_, term = nodeOf(n).Reign()
	}
	if n.Up() && term < g.terms[at] && g.Backward == "" {
		g.Backward = fmt.Sprintf("node %d was in term %d, and then in term %d", n.ID, g.terms[at], term)
	}
	if term != g.terms[at] {
		g.terms = slices.Clone(g.terms)
		g.terms[at] = term
	}
}

// noteTwice sets Twice if it is not set yet.
func (g *Crowd) noteTwice(format string, args ...any) { note(&g.Twice, format, args...) }

// noteUntrue sets Untrue if it is not set yet.
func (g *Crowd) noteUntrue(format string, args ...any) { note(&g.Untrue, format, args...) }

// AppendTo appends the encoding of the state that later steps depend on to b.
func (g *Crowd) AppendTo(b []byte) []byte {
	b = binary.AppendUvarint(b, g.requests)
	for i := range g.clients {
		c, open := &g.clients[i], 0
		if c.open {
			open = 1
		}
		b = append(b, byte(c.doing), byte(open), byte(c.attempts))
		b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(c.id)), c.index)
	}
	return binary.AppendUvarint(b, g.steps)
}
