package fairpath

import (
	"context"
	"fmt"

	"github.com/tenet-go/tenet/tla/internal/paged"
)

// node is a state together with what is demanded of the paths from it. The low
// stateBits bits are the state, and the others the number of the demands.
type node uint64

func (n node) state() uint64 { return uint64(n) & stateMask }
func (n node) demands() int  { return int(n >> stateBits) }

const (
	// maxDemands is the number of different demands that a product may have.
	maxDemands = 1<<(64-stateBits) - 1
	// maxAnswers is the number of results of the tableau that are remembered.
	maxAnswers = 1 << 12
	// pollEvery is the number of nodes between two checks of the context.
	pollEvery = 1 << 10
)

// product is the product of a graph and a tableau. The first demands are the
// whole formula. Only initial nodes have them, and no edge leads to those.
type product struct {
	ctx     context.Context
	err     error // ends the search
	visits  int64
	graph   *Graph
	tableau tableau

	demands []demands // by number
	numbers map[demands]node

	// A question is the number of demands, and the part of a label that the
	// formula reads. Its answer has a node without a state for each way.
	relevant step
	question []uint64
	answer   []node // to the last question
	answers  map[string][]node
}

func newProduct(ctx context.Context, g *Graph, f *Formula) (*product, error) {
	t := tableau{And(f)}
	if t.collect(f); len(t)-1 > MaxOperators {
		return nil, fmt.Errorf("the formula has %d operators [] and <>, expected at most %d", len(t)-1, MaxOperators)
	}
	p := &product{ctx: ctx, err: context.Cause(ctx), graph: g, tableau: t, numbers: map[demands]node{}, answers: map[string][]node{}}
	p.number(1)
	p.relevant, p.question = make(step, g.width), make([]uint64, g.width+1)
	p.question[g.width] = maxDemands // no question yet
	f.mask(p.relevant)
	return p, nil
}

// number returns the node of state 0 with these demands.
func (p *product) number(d demands) node {
	n, known := p.numbers[d]
	switch {
	case known:
	case len(p.demands) == maxDemands:
		p.err = fmt.Errorf("the tableau of the formula has more than %d nodes: split the property", maxDemands)
	default:
		n = node(len(p.demands)) << stateBits
		p.numbers[d], p.demands = n, append(p.demands, d)
	}
	return n
}

// ways returns what may be demanded after a step from a node.
func (p *product) ways(from node, s step) []node {
	differs := p.question[len(s)] ^ uint64(from.demands())
	p.question[len(s)] ^= differs
	for i, word := range s {
		differs |= p.question[i] ^ word&p.relevant[i]
		p.question[i] = word & p.relevant[i]
	}
	if differs == 0 {
		return p.answer
	}
	var known bool
	if p.answer, known = p.answers[string(paged.Bytes(p.question))]; known {
		return p.answer
	}
	for _, rest := range p.tableau.after(p.demands[from.demands()], s) {
		p.answer = append(p.answer, p.number(rest))
	}
	if len(p.answers) == maxAnswers {
		clear(p.answers)
	}
	p.answers[string(paged.Bytes(p.question))] = p.answer
	return p.answer
}

// edge is a step of the graph as an edge of the product.
type edge struct {
	to     node
	number uint64 // of the step
	step   step   // valid until the next edge is read
}

// cursor is a position among the edges that leave a node.
type cursor struct {
	from      node
	step, end uint64
	way       uint64 // of that step
}

func (p *product) edges(from node) cursor {
	begin, end := p.graph.Steps(from.state())
	return cursor{from: from, step: begin, end: end}
}

// next reads the edge at a cursor into e and advances the cursor. It returns
// false after the last edge.
func (p *product) next(c *cursor, e *edge) bool {
	for ; c.step < c.end; c.step++ {
		s := p.graph.step(c.step)
		if s.end() == Nowhere {
			continue
		}
		ways := p.ways(c.from, s)
		if len(ways) == 0 {
			continue
		}
		e.to, e.number, e.step = ways[c.way]|node(s.end()), c.step, s
		if c.way++; c.way == uint64(len(ways)) {
			c.step, c.way = c.step+1, 0
		}
		return true
	}
	return false
}

// visit counts the visit of a node, and notices if the context has ended.
func (p *product) visit() {
	if p.visits++; p.visits%pollEvery != 0 {
		return
	}
	if p.graph.Visited.Add(pollEvery); p.err == nil {
		p.err = context.Cause(p.ctx)
	}
}

// table has a word for each node, which is 0 at first.
type table struct {
	pool   *paged.Pool
	arrays []*paged.Array // by demands
}

func (t *table) array(n node) *paged.Array {
	for n.demands() >= len(t.arrays) {
		t.arrays = append(t.arrays, t.pool.NewArray())
	}
	return t.arrays[n.demands()]
}

func (t *table) at(n node) uint64        { return t.array(n).At(n.state()) }
func (t *table) set(n node, word uint64) { t.array(n).Set(n.state(), word) }

func (t *table) clear() {
	for _, a := range t.arrays {
		a.Clear()
	}
}
