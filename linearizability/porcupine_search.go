package linearizability

import (
	"context"
	"encoding/binary"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/model"
)

// search decides one partition of a Porcupine history by Wing and Gong's
// depth-first search with Lowe's cache. A cache entry has a fingerprint of the
// placed operations, so its size does not depend on the length of the history.
//
// A search is also the model for package certificate. Its states are the nodes,
// which memoize the steps that the Porcupine model has allowed.
type search struct {
	*adapter
	part  *Part
	first int32         // the index of own[0] in adapter.ops
	own   []porcupineOp // the partition, in the order of calls

	// next links the unplaced operations in a ring, whose head is len(own).
	next []int32
	path []frame

	// Nodes and edges refer to each other by number, which spares the garbage
	// collector. 0 means none.
	nodes arena[node]
	edges arena[edge]

	// dead is a hash table of the nodes from which no order exists, with open
	// addressing. deepest is the most operations that one of them has placed.
	dead    []slot
	slots   int // in use
	deepest int
}

// root is the node of the initial state.
const root = 1

// node is a configuration: a set of placed operations and the resulting state.
type node struct {
	value  any
	placed fingerprint
	edges  int32 // the last one
	chain  int32 // the next dead node with the same hash
	// due is the unplaced operation that returns first, and reach is the latest
	// due of this node and its descendants. Both are final once it is dead.
	due, reach int32
}

// edge is a step that the model has allowed.
type edge struct{ op, to, sibling int32 }

// slot is a node with its hash.
type slot struct {
	hash uint32
	node int32
}

// frame is a node on the current path, whose hash is 0 until it is needed. op is
// the last operation that was tried there, and before is its predecessor in the
// ring.
type frame struct {
	slot
	before, op int32
}

// arena numbers values from 1. Only those of the first page move as it grows.
type arena[T any] struct {
	first []T
	pages []*[pageSize]T
	count int
}

const pageSize = 256

func (a *arena[T]) at(number int32) *T {
	i := uint32(number - 1)
	if i < pageSize {
		return &a.first[i]
	}
	return &a.pages[i/pageSize-1][i%pageSize]
}

func (a *arena[T]) add(t T) int32 {
	if a.count < pageSize {
		a.first = append(a.first, t)
	} else if a.count%pageSize == 0 {
		a.pages = append(a.pages, new([pageSize]T))
	}
	a.count++
	*a.at(int32(a.count)) = t
	return int32(a.count)
}

func (s *search) start() {
	n := len(s.own) + 1
	s.next, s.path = make([]int32, n), make([]frame, 0, n)
	s.nodes.first, s.edges.first = make([]node, 0, min(n, pageSize)), make([]edge, 0, min(n, pageSize))
	for i := range s.own {
		s.next[i] = int32(i + 1)
	}
	s.push(slot{node: s.nodes.add(node{value: s.model.Init()})})
}

func (s *search) push(to slot) {
	n, head := s.nodes.at(to.node), int32(len(s.own))
	n.due, n.reach = s.next[head], -1
	s.path = append(s.path, frame{slot: to, op: head})
}

// run continues the search for at most the given number of moves.
func (s *search) run(ctx context.Context, moves int) engine.Outcome {
	head := int32(len(s.own))
	for ; moves > 0; moves-- {
		f := &s.path[len(s.path)-1]
		from, i := s.nodes.at(f.node), s.next[f.op]
		if i == head || s.own[i].start > s.own[from.due].end {
			if s.backtrack(); len(s.path) == 0 {
				return engine.Invalid
			}
			continue
		}
		f.before, f.op = f.op, i
		if s.own[i].end < s.own[from.due].end {
			from.due = i
		}
		ok, value := s.step(ctx, from.value, &s.own[i])
		if ctx.Err() != nil {
			break
		}
		if !ok {
			continue
		}
		to, isDead := s.follow(f.node, i, value)
		if isDead {
			s.extend(from, s.nodes.at(to.node).reach)
			continue
		}
		if len(s.path) == len(s.own) {
			return engine.Valid
		}
		s.next[f.before] = s.next[i]
		s.push(to)
	}
	return engine.Undecided
}

// follow records that operation i leads from the last node of the path to a
// state, and returns the node of that state.
func (s *search) follow(from, i int32, value any) (to slot, isDead bool) {
	placed := s.nodes.at(from).placed.with(i)
	if len(s.path) <= s.deepest {
		to.hash = s.hashOf(placed, value)
		for to.node = s.slotOf(to.hash).node; to.node != 0; {
			n := s.nodes.at(to.node)
			if n.placed == placed && s.equal(value, n.value) {
				break
			}
			to.node = n.chain
		}
	}
	if isDead = to.node != 0; !isDead {
		to.node = s.nodes.add(node{value: value, placed: placed})
	}
	// Only the certificate of a violation follows edges to dead nodes.
	if !isDead || s.certifiable() {
		n := s.nodes.at(from)
		n.edges = s.edges.add(edge{i, to.node, n.edges})
	}
	return to, isDead
}

// certifiable reports whether the brute force may get to repeat the search. It
// spends at least one unit of its budget on each edge.
func (s *search) certifiable() bool {
	return !s.options.NoExplanation && s.edges.count <= s.options.Budget
}

// backtrack declares the last node of the path dead.
func (s *search) backtrack() {
	depth := len(s.path) - 1
	last := s.path[depth].slot
	n := s.nodes.at(last.node)
	s.path, s.deepest = s.path[:depth], max(s.deepest, depth)
	s.extend(n, n.due)
	s.bury(last)
	if depth > 0 {
		f := &s.path[depth-1]
		s.next[f.before] = f.op
		s.extend(s.nodes.at(f.node), n.reach)
	}
}

// extend records that an order through n lasts until operation i returns.
func (s *search) extend(n *node, i int32) {
	if r := n.reach; r < 0 || s.own[r].end < s.own[i].end || s.own[r].end == s.own[i].end && r < i {
		n.reach = i
	}
}

// bury adds a node to the dead ones.
func (s *search) bury(dead slot) {
	n := s.nodes.at(dead.node)
	if dead.hash == 0 {
		dead.hash = s.hashOf(n.placed, n.value)
	}
	if old := s.dead; s.slots == len(old)/2 {
		s.dead = make([]slot, max(8, 2*len(old)))
		for _, used := range old {
			if used.node != 0 {
				*s.slotOf(used.hash) = used
			}
		}
	}
	at := s.slotOf(dead.hash)
	if at.node == 0 {
		s.slots++
	}
	n.chain, *at = at.node, dead
}

// slotOf returns the slot with a hash, or the free one where it belongs.
func (s *search) slotOf(hash uint32) *slot {
	for i := hash; ; i++ {
		if at := &s.dead[i&uint32(len(s.dead)-1)]; at.node == 0 || at.hash == hash {
			return at
		}
	}
}

func (s *search) hashOf(placed fingerprint, value any) uint32 {
	hash, _ := s.hash(value)
	return uint32(hash ^ placed.high)
}

// successor returns the node to which the edge of an operation leads, or 0.
func (s *search) successor(n *node, op int32) int32 {
	for number := n.edges; number != 0; {
		e := s.edges.at(number)
		if e.op == op {
			return e.to
		}
		number = e.sibling
	}
	return 0
}

// after calls the model unless it has allowed this step before. A certificate
// thus never relies on the search for a step being impossible.
func (s *search) after(from, op int32) (int32, bool) {
	n := s.nodes.at(from)
	if to := s.successor(n, op); to != 0 {
		return to, true
	}
	if ok, value := s.step(s.ctx, n.value, &s.own[op]); ok {
		return s.nodes.add(node{value: value}), true
	}
	return 0, false
}

func (s *search) Init() model.State { return searchState{s, root} }

type searchState struct {
	search *search
	node   int32
}

func (s searchState) Step(action model.Action) (model.State, bool) {
	i, _ := action.A.Int()
	to, ok := s.search.after(s.node, int32(i)-s.search.first)
	return searchState{s.search, to}, ok
}

func (s searchState) AppendKey(b []byte) []byte { return binary.AppendUvarint(b, uint64(s.node)) }

func (s searchState) String() string { return s.search.describeState(s.search.nodes.at(s.node).value) }
