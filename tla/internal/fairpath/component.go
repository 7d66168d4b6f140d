package fairpath

import (
	"slices"

	"github.com/tenet-go/tenet/tla/internal/paged"
)

// duty says that a loop with an edge that asks must have an edge that answers. It
// is a pair of a Streett condition.
type duty struct {
	asks    func(*edge) bool // nil if every edge does
	answers func(*edge) bool
}

// duties returns what fairness and the formulas <>f ask of a loop.
func (p *product) duties(fair []Fairness) (all []duty) {
	for i, f := range p.tableau {
		if f.op == eventually {
			all = append(all, duty{nil, func(e *edge) bool { return p.demands[e.to.demands()]&(1<<i) == 0 }})
		}
	}
	for _, f := range fair {
		enabled := func(e *edge) bool { return e.step.has(f.Enabled) }
		taken := func(e *edge) bool { return e.step.has(f.Taken) }
		if f.Strong {
			all = append(all, duty{enabled, taken})
		} else {
			all = append(all, duty{nil, func(e *edge) bool { return taken(e) || !enabled(e) }})
		}
	}
	return all
}

// ban lists duties that a part of the product cannot answer. A fair loop in that
// part has no edge that asks one of them.
type ban []int

// The mark of a node is 0 until it is visited. Then it is the node's index in
// the order of visits, until its component is known. Then it is unfair, or
// unfair plus the position of its component in search.fair, counted from 1.
const unfair = 1 << 63

// search finds the fair components of a product with Tarjan's algorithm (SIAM J.
// Comput., 1972). It differs from package internal/check/scc in that its stacks are
// paged, and in that it searches a component again without some of its edges,
// as strong fairness requires (Emerson and Lei, 1987).
type search struct {
	*product
	duties   []duty
	anyFair  bool // the search ends at the first fair component
	marks    table
	visited  uint64
	path     *paged.Array // of frames
	open     *paged.Array // nodes that were visited, but have no component yet
	fair     *paged.Array // for each fair component, the index of its ban
	bans     []ban
	edge     edge
	asked    []bool // by duty, for the component that is examined
	unproved []int  // the duties that none of its edges has answered yet
}

func newSearch(p *product, fair []Fairness) *search {
	pool := p.graph.pool
	s := &search{product: p, duties: p.duties(fair), marks: table{pool: pool}, path: pool.NewArray(), open: pool.NewArray(), fair: pool.NewArray()}
	s.asked = make([]bool, len(s.duties))
	return s
}

// release returns the pages of the search to the pool.
func (s *search) release() {
	s.marks.clear()
	s.path.Clear()
	s.open.Clear()
	s.fair.Clear()
}

func (s *search) ended() bool { return s.err != nil || s.anyFair && s.fair.Len() > 0 }

// run marks the nodes that can be reached, and reports whether a component is
// fair.
func (s *search) run() bool {
	for i := uint64(0); i < s.graph.initial.Len() && !s.ended(); i++ {
		s.descend(node(s.graph.initial.At(i)), nil)
	}
	return s.fair.Len() > 0
}

// frame is a node on the path of the depth-first search.
type frame struct {
	cursor
	index uint64
	low   uint64 // the lowest index that the node is known to reach
}

// descend marks all unvisited nodes that a node reaches without banned edges.
func (s *search) descend(root node, b ban) {
	if s.marks.at(root) != 0 {
		return
	}
	base := s.path.Len()
	for top := s.enter(root); !s.ended(); {
		if s.nextAllowed(&top.cursor, b) {
			if mark := s.marks.at(s.edge.to); mark != 0 {
				top.low = min(top.low, mark)
				continue
			}
			s.push(top)
			top = s.enter(s.edge.to)
			continue
		}
		low := top.low
		if low == top.index {
			s.finish(top.from, b)
		}
		if s.path.Len() == base {
			return
		}
		top = s.pop()
		top.low = min(top.low, low)
	}
}

func (s *search) enter(n node) frame {
	s.visit()
	s.visited++
	s.marks.set(n, s.visited)
	s.open.Push(uint64(n))
	return frame{s.edges(n), s.visited, s.visited}
}

func (s *search) push(f frame) {
	for _, word := range [...]uint64{f.low, f.index, (f.end-f.step)<<32 | f.way, f.step, uint64(f.from)} {
		s.path.Push(word)
	}
}

func (s *search) pop() (f frame) {
	f.from, f.step = node(s.path.Pop()), s.path.Pop()
	rest := s.path.Pop()
	f.end, f.way = f.step+rest>>32, uint64(uint32(rest))
	f.index, f.low = s.path.Pop(), s.path.Pop()
	return f
}

// nextAllowed reads the next edge that is not banned into s.edge.
func (s *search) nextAllowed(c *cursor, b ban) bool {
	for s.next(c, &s.edge) {
		if !slices.ContainsFunc(b, func(d int) bool { return s.duties[d].asks(&s.edge) }) {
			return true
		}
	}
	return false
}

// finish marks the component that consists of the open nodes from root on.
func (s *search) finish(root node, b ban) {
	end := s.open.Len()
	begin := end - 1
	for node(s.open.At(begin)) != root {
		begin--
	}
	switch broken, hopeless := s.examine(begin, b); {
	case hopeless:
		s.markOpen(begin, unfair)
	case broken == nil:
		s.fair.Push(s.banIndex(b))
		s.markOpen(begin, unfair+s.fair.Len())
	default:
		// Allowed edges that leave the component lead to finished nodes, so
		// these searches stay inside it.
		s.markOpen(begin, 0)
		b = slices.Concat(b, broken)
		for i := begin; i < end && !s.ended(); i++ {
			s.descend(node(s.open.At(i)), b)
		}
	}
	s.open.Truncate(begin)
}

func (s *search) markOpen(begin, mark uint64) {
	for i := begin; i < s.open.Len(); i++ {
		s.marks.set(node(s.open.At(i)), mark)
	}
}

func (s *search) banIndex(b ban) uint64 {
	i := slices.IndexFunc(s.bans, func(other ban) bool { return slices.Equal(b, other) })
	if i < 0 {
		i, s.bans = len(s.bans), append(s.bans, b)
	}
	return uint64(i)
}

// examine returns the duties that the component of the open nodes from begin on
// asks and does not answer. It is hopeless if a ban of these leaves no edge.
func (s *search) examine(begin uint64, b ban) (broken ban, hopeless bool) {
	s.unproved = s.unproved[:0]
	for d := range s.duties {
		s.unproved, s.asked[d] = append(s.unproved, d), false
	}
	single, loops := begin+1 == s.open.Len(), false
	for i := begin; i < s.open.Len() && s.err == nil; i++ {
		if !single {
			s.visit()
		}
		for c := s.edges(node(s.open.At(i))); s.nextAllowed(&c, b); {
			// Most components have one node, whose mark need not be read.
			if s.edge.to == c.from || !single && s.marks.at(s.edge.to) < unfair {
				loops = true
				s.weigh(&s.edge)
			}
		}
	}
	if !loops || s.err != nil || slices.ContainsFunc(s.unproved, func(d int) bool { return s.duties[d].asks == nil }) {
		return nil, true
	}
	for _, d := range s.unproved {
		if s.asked[d] {
			broken = append(broken, d)
		}
	}
	return broken, false
}

// weigh notes what an edge inside the component asks and answers.
func (s *search) weigh(e *edge) {
	rest := s.unproved[:0]
	for _, d := range s.unproved {
		if duty := &s.duties[d]; !duty.answers(e) {
			rest, s.asked[d] = append(rest, d), s.asked[d] || duty.asks != nil && duty.asks(e)
		}
	}
	s.unproved = rest
}
