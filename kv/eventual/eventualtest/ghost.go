package eventualtest

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/machine"
)

// Ghost is the state outside of the nodes: what clients have asked and were told.
// It is an immutable value.
type Ghost struct {
	config  *Config
	clients []client // in the order of Config.Ops
	// missedWrite and missedRead say what was wrong with the answer to a read.
	missedWrite, missedRead string
	// settled is for each node the version of its durable ring, or -1 while it waits
	// for a partition. It is nil unless changes wait for each other.
	settled []int
}

// client is what became of an Op.
type client struct {
	status status
	// found is what a read has returned, and earlier what was done when it was
	// asked.
	found   eventual.Entry
	earlier opSet
}

// status is the state of an Op, as the specification names it.
type status string

const (
	waiting status = "waiting"
	asked   status = "asked"
	done    status = "done"
	failed  status = "failed"
)

// opSet is a set of the numbers of Ops.
type opSet [4]uint64

func (s *opSet) add(k int)      { s[(k-1)/64] |= 1 << ((k - 1) % 64) }
func (s *opSet) has(k int) bool { return s[(k-1)/64]>>((k-1)%64)&1 == 1 }

// writer returns the number of the Put that has made a sibling.
func writer(s eventual.Sibling) int {
	k, err := strconv.Atoi(s.Value)
	if err != nil {
		panic(fmt.Sprintf("eventualtest: no client has written %v", s))
	}
	return k
}

func writers(e eventual.Entry) (all opSet) {
	for _, s := range e.Siblings {
		all.add(writer(s))
	}
	return all
}

func newGhost(c *Config) *Ghost {
	g := &Ghost{config: c, clients: slices.Repeat([]client{{status: waiting}}, len(c.Ops))}
	if c.Converges && len(c.Rings) > 2 {
		g.settled = make([]int, c.Nodes)
	}
	return g
}

// where returns the Ops that have one of some states.
func (g *Ghost) where(states ...status) (ops opSet) {
	for i := range g.clients {
		if slices.Contains(states, g.clients[i].status) {
			ops.add(i + 1)
		}
	}
	return ops
}

// context returns what the client of a write has seen.
func (g *Ghost) context(op Op) eventual.Entry {
	if op.Context == 0 {
		return eventual.Entry{}
	}
	return g.clients[op.Context-1].found
}

// replaced returns the Puts whose values some writes replace.
func (g *Ghost) replaced(by opSet) (puts opSet) {
	for i, op := range g.config.Ops {
		if by.has(i + 1) {
			for _, s := range g.context(op).Siblings {
				puts.add(writer(s))
			}
		}
	}
	return puts
}

// replaceable returns the Puts whose values need not be there.
func (g *Ghost) replaceable() opSet { return g.replaced(g.where(asked, done, failed)) }

// mostOffers keeps the Ops of a long workload roughly in their order.
const mostOffers = 6

// Offers returns the requests that clients may make.
func (g *Ghost) Offers() (offers []explore.Offer) {
	open := func(k int) bool {
		return k > 0 && (g.clients[k-1].status == waiting || g.clients[k-1].status == asked)
	}
	version := 0
	for i, op := range g.config.Ops {
		if op.Kind == Change {
			version++
		}
		if g.clients[i].status != waiting || open(op.Context) || slices.ContainsFunc(op.After, open) {
			continue
		}
		request := machine.Request{ID: machine.RequestID(i + 1)}
		switch op.Kind {
		case Read:
			request.Op = eventual.Read{Key: keyNames[op.Key-1], Suspects: op.Suspects}
		case Put, Delete:
			request.Op = g.write(i+1, op)
		case Salvage:
			request.Op = eventual.Salvage{Survivors: slices.DeleteFunc(g.config.nodes(), func(id machine.NodeID) bool { return slices.Contains(op.Suspects, id) })}
		case Change:
			if g.unsettled() {
				continue
			}
			request.Op = eventual.Change{Nodes: members(g.config.Rings[version])}
		}
		if offers = append(offers, explore.Offer{Node: op.Node, Request: request}); len(offers) == mostOffers {
			break
		}
	}
	return offers
}

// write returns the request of a Put or Delete. The clocks of nodes are far apart.
func (g *Ghost) write(k int, op Op) eventual.Write {
	w := eventual.Write{Key: keyNames[op.Key-1], Delete: op.Kind == Delete, Context: g.context(op).Seen, Suspects: op.Suspects}
	if op.Kind == Put {
		w.Value, w.Time = strconv.Itoa(k), clock.Timestamp{Wall: int64(k + 20*(g.config.Nodes-int(op.Node)))}
	}
	return w
}

// unsettled reports whether a change must wait for the one before.
func (g *Ghost) unsettled() bool {
	return slices.ContainsFunc(g.settled, func(version int) bool { return version < 0 || version != g.settled[0] })
}

// Observe returns the client model after a step.
func (g *Ghost) Observe(step *explore.Step) explore.Ghost {
	kind, node := step.Event.Kind, step.Event.Node
	moved := g.settled != nil && (kind == explore.Persist || kind == explore.Crash) && g.settled[node-1] != settled(step.After)
	if kind != explore.Ask && kind != explore.Crash && len(step.Replies) == 0 && !moved {
		return g
	}
	next := *g
	next.clients = slices.Clone(g.clients)
	if moved {
		next.settled = slices.Clone(g.settled)
		next.settled[node-1] = settled(step.After)
	}
	if k := step.Event.Request.ID; kind == explore.Ask {
		if next.clients[k-1].status = asked; g.config.Ops[k-1].Kind == Read {
			next.clients[k-1].earlier = g.where(done)
		}
	}
	for i, op := range g.config.Ops {
		if kind == explore.Crash && op.Node == node && g.clients[i].status == asked {
			next.clients[i].status = failed
		}
	}
	for _, r := range step.Replies {
		next.answer(int(r.ID), r.Result.(eventual.Answer))
	}
	return &next
}

func settled(n *explore.Node) int {
	s := storageOf(n)
	for p := range s.Ring().Partitions {
		if s.Waiting(p) && slices.Contains(s.Placement().Owners(p), n.ID) {
			return -1
		}
	}
	return int(s.Ring().Version)
}

func (g *Ghost) answer(k int, a eventual.Answer) {
	c := &g.clients[k-1]
	if c.status != asked {
		panic(fmt.Sprintf("eventualtest: operation %d is answered while it is %s", k, c.status))
	}
	if c.status, c.found = done, a.Entry; a.Failed {
		c.status = failed
	} else if g.config.Ops[k-1].Kind == Read && g.config.strict() {
		g.judge(k)
	}
}

// judge compares what a read has found with all that had ended before it began.
func (g *Ghost) judge(k int) {
	read, replaceable := &g.clients[k-1], g.replaceable()
	has := writers(read.found)
	// differs says how the read differs from one that has some Puts, and not those
	// that some writes have replaced.
	differs := func(puts, writes opSet) string {
		gone := g.replaced(writes)
		for i, op := range g.config.Ops {
			switch j := i + 1; {
			case op.Kind != Put || op.Key != g.config.Ops[k-1].Key:
			case puts.has(j) && !has.has(j) && !replaceable.has(j):
				return fmt.Sprintf("read %d returns %v, without the value %d", k, read.found.Siblings, j)
			case gone.has(j) && has.has(j):
				return fmt.Sprintf("read %d returns %v, although the value %d was replaced", k, read.found.Siblings, j)
			}
		}
		return ""
	}
	if why := differs(read.earlier, read.earlier); why != "" {
		g.missedWrite = why
	}
	var shown opSet
	for i := range g.clients {
		if read.earlier.has(i + 1) {
			for _, s := range g.clients[i].found.Siblings {
				shown.add(writer(s))
			}
		}
	}
	if why := differs(shown, shown); why != "" && 2*g.config.R > g.config.N {
		g.missedRead = why
	}
}

// AppendTo appends the canonical encoding to b.
func (g *Ghost) AppendTo(b []byte) []byte {
	for i := range g.clients {
		c := &g.clients[i]
		b = c.found.AppendTo(append(b, c.status[0]))
		for _, word := range c.earlier {
			b = binary.AppendUvarint(b, word)
		}
	}
	for _, version := range g.settled {
		b = binary.AppendVarint(b, int64(version))
	}
	return append(append(append(b, g.missedWrite...), 0), g.missedRead...)
}
