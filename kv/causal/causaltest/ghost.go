package causaltest

import (
	"encoding/binary"
	"slices"
	"strconv"
	"sync"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
)

// Ghost is the state outside of the nodes: the sessions, and what became of their
// operations. It is an immutable value.
type Ghost struct {
	config *Config
	// fates are in the order of Config.Ops. The request of the first has the ID 1.
	fates []*fate
	// tokens are those of the sessions.
	tokens []clock.Vector
	// verdict is what the checker says of the history. It is made when it is first
	// needed after a read.
	verdict func() error
}

// fate is what became of an operation. It is immutable.
type fate struct {
	status status
	// values are those that a read has returned.
	values []int
	// dot is that of a write that is in flight or durable, and past what it depends
	// on: what its node showed, and the earlier writes of that node.
	dot  clock.Dot
	past clock.Vector
}

// status is called as in the specification, which does not have wrong: that is an
// answer to a request that does not wait for such an answer.
type status string

const (
	waiting status = "waiting"
	asked   status = "asked"
	told    status = "told"
	unknown status = "unknown"
	wrong   status = "wrong"
)

func newGhost(c *Config) *Ghost {
	sessions := slices.MaxFunc(c.Ops, func(a, b Op) int { return a.Session - b.Session }).Session
	return &Ghost{c, slices.Repeat([]*fate{{status: waiting}}, len(c.Ops)), make([]clock.Vector, sessions), func() error { return nil }}
}

// Offers returns the next operation of each session that waits for no answer.
func (g *Ghost) Offers() (offers []explore.Offer) {
	busy := make([]bool, len(g.tokens))
	for k, op := range g.config.Ops {
		s := g.fates[k].status
		if s == waiting && !busy[op.Session-1] {
			offers = append(offers, explore.Offer{Node: op.Node, Request: machine.Request{ID: machine.RequestID(k + 1), Op: g.request(k)}})
		}
		busy[op.Session-1] = busy[op.Session-1] || s == waiting || s == asked
	}
	return offers
}

func (g *Ghost) request(k int) machine.Op {
	op := g.config.Ops[k]
	key, token := strconv.Itoa(op.Key), g.tokens[op.Session-1]
	if op.Kind == Read {
		return causal.Read{Key: key, Session: token}
	}
	w := causal.Write{Key: key, Delete: op.Kind == Delete, Blind: op.Kind == Put, Session: token}
	if !w.Delete {
		w.Value = strconv.Itoa(k + 1)
	}
	if !w.Blind {
		for _, v := range g.lastRead(k) {
			w.Context.Learn(g.fates[v-1].dot)
		}
	}
	return w
}

// lastRead returns the values of its key that the session of an operation has read
// last before it.
func (g *Ghost) lastRead(k int) []int {
	for j, op := range slices.Backward(g.config.Ops[:k]) {
		if op.Kind == Read && op.Session == g.config.Ops[k].Session && op.Key == g.config.Ops[k].Key {
			return g.fates[j].values
		}
	}
	return nil
}

// Observe returns the client model after a step.
func (g *Ghost) Observe(step *explore.Step) explore.Ghost {
	kind := step.Event.Kind
	if kind != explore.Ask && kind != explore.Flush && kind != explore.Crash && len(step.Replies) == 0 {
		return g
	}
	next := &Ghost{g.config, slices.Clone(g.fates), slices.Clone(g.tokens), g.verdict}
	switch {
	case kind == explore.Ask:
		next.fates[step.Event.Request.ID-1] = &fate{status: asked}
	case kind == explore.Flush:
		next.flushed(step.Before)
	case kind == explore.Crash:
		next.crashed(step.After)
	}
	for _, r := range step.Replies {
		next.answered(r)
	}
	return next
}

// flushed gives dots to the writes that a node has queued. It counts them itself,
// and does not look at the updates that the node makes.
func (g *Ghost) flushed(n *explore.Node) {
	past := nodeOf(n).Shown().Seen().Clone()
	for _, f := range g.fates {
		if f.dot.Node == uint64(n.ID) {
			past.Learn(f.dot)
		}
	}
	for _, id := range nodeOf(n).Queued() {
		f := &fate{status: asked, past: past.Clone()}
		f.dot = past.Next(uint64(n.ID))
		g.fates[id-1] = f
	}
}

func (g *Ghost) crashed(n *explore.Node) {
	for k, f := range g.fates {
		if g.config.Ops[k].Node != n.ID || f.status != asked {
			continue
		}
		g.fates[k] = &fate{status: unknown}
		if diskOf(n).Seen().Has(f.dot) {
			g.fates[k] = &fate{status: unknown, dot: f.dot, past: f.past}
		}
	}
}

func (g *Ghost) answered(r machine.Reply) {
	k := int(r.ID) - 1
	if k < 0 || k >= len(g.fates) || g.fates[k].status != asked {
		g.fates[0] = &fate{status: wrong}
		return
	}
	f, token := *g.fates[k], g.tokens[g.config.Ops[k].Session-1].Clone()
	f.status = wrong
	switch r := r.Result.(type) {
	case causal.Found:
		token.Merge(r.Seen)
		f.values = numbers(r.Values)
		if !slices.ContainsFunc(f.values, func(v int) bool { return v < 1 || v > len(g.fates) }) {
			f.status = told
		} else {
			f.values = nil
		}
		g.verdict = sync.OnceValue(g.judge)
	case causal.Written:
		token.Learn(r.Dot)
		if r.Dot == f.dot {
			f.status = told
		}
	}
	g.fates[k], g.tokens[g.config.Ops[k].Session-1] = &f, token
}

// number returns the number of a key or of a value, or 0.
func number(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}

func numbers(values []*causal.Update) (all []int) {
	for _, v := range values {
		all = append(all, number(v.Value))
	}
	return all
}

// operations counts those that were asked, and those that were answered.
func operations(g explore.Ghost) (asked, answered int) {
	for _, f := range g.(*Ghost).fates {
		if f.status != waiting {
			asked++
		}
		if f.status == told {
			answered++
		}
	}
	return asked, answered
}

// AppendTo appends the canonical encoding to b.
func (g *Ghost) AppendTo(b []byte) []byte {
	for _, f := range g.fates {
		b = binary.AppendUvarint(f.past.AppendTo(f.dot.AppendTo(append(b, f.status[:2]...))), uint64(len(f.values)))
		for _, v := range f.values {
			b = binary.AppendUvarint(b, uint64(v))
		}
	}
	for _, token := range g.tokens {
		b = token.AppendTo(b)
	}
	return b
}

func nodeOf(n *explore.Node) *causal.Node    { return n.Innermost().(*causal.Node) }
func diskOf(n *explore.Node) *causal.Replica { return n.Durable.(*causal.Replica) }
func ghostOf(w *explore.World) *Ghost        { return w.Ghost.(*Ghost) }
