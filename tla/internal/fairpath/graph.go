package fairpath

import (
	"sync/atomic"

	"github.com/tenet-go/tenet/tla/internal/paged"
)

// Graph has states and labeled steps, both numbered from 0 in the order in which
// they were added. A path can stay in a state only by a step that leads back to
// it. The methods panic if the pool fails: see [paged.Catch].
type Graph struct {
	// Visited counts the nodes of products that searches have visited. Other
	// goroutines may read it.
	Visited atomic.Int64

	pool    *paged.Pool
	atoms   int
	width   uint64       // words in a step
	initial *paged.Array // states
	first   *paged.Array // the first step of each state, and of the next state to be added
	steps   *paged.Array
	scratch step
}

// step is the form in which a step is stored: stateBits bits for its end state,
// then a bit for each atom.
type step []uint64

const (
	stateBits = 40
	stateMask = 1<<stateBits - 1
)

// Nowhere is the end of a step that no path can take.
const Nowhere = stateMask

func (s step) end() uint64 { return s[0] & stateMask }

func (s step) has(atom int) bool {
	bit := uint(stateBits + atom)
	return s[bit/64]>>(bit%64)&1 != 0
}

func (s step) set(atom int) {
	bit := uint(stateBits + atom)
	s[bit/64] |= 1 << (bit % 64)
}

// NewGraph returns an empty graph whose labels have this number of atoms.
func NewGraph(pool *paged.Pool, atoms int) *Graph {
	g := &Graph{pool: pool, atoms: atoms, width: uint64(stateBits+atoms+63) / 64}
	g.initial, g.first, g.steps, g.scratch = pool.NewArray(), pool.NewArray(), pool.NewArray(), make(step, g.width)
	g.first.Push(0)
	return g
}

// Arrays returns the arrays that hold the whole graph, for checkpoints.
func (g *Graph) Arrays() []*paged.Array { return []*paged.Array{g.initial, g.first, g.steps} }

// Len returns the number of states.
func (g *Graph) Len() uint64 { return g.first.Len() - 1 }

// AddInitial lets paths begin in a state.
func (g *Graph) AddInitial(state uint64) { g.initial.Push(state) }

// AddStep adds a step from the state that the next call of AddState adds. The
// label has a byte for each atom, which is 0 if the atom is false.
func (g *Graph) AddStep(end uint64, label []byte) {
	clear(g.scratch)
	g.scratch[0] = end
	for atom, holds := range label {
		if holds != 0 {
			g.scratch.set(atom)
		}
	}
	for _, word := range g.scratch {
		g.steps.Push(word)
	}
}

// AddState adds a state with the steps that were added since the last one.
func (g *Graph) AddState() { g.first.Push(g.steps.Len() / g.width) }

// Steps returns the numbers of the steps that leave a state: from begin up to,
// but not including, end.
func (g *Graph) Steps(state uint64) (begin, end uint64) {
	return g.first.At(state), g.first.At(state + 1)
}

// End returns the state in which a step ends.
func (g *Graph) End(number uint64) uint64 { return g.steps.At(number*g.width) & stateMask }

// SetEnd changes the state in which a step ends.
func (g *Graph) SetEnd(number, state uint64) {
	at := number * g.width
	g.steps.Set(at, g.steps.At(at)&^stateMask|state)
}

// Label returns the label of a step. Its bytes are 0 or 1.
func (g *Graph) Label(number uint64) []byte {
	s, label := g.step(number), make([]byte, g.atoms)
	for atom := range label {
		if s.has(atom) {
			label[atom] = 1
		}
	}
	return label
}

// step returns a step, which is valid until the next call.
func (g *Graph) step(number uint64) step {
	for i := range g.scratch {
		g.scratch[i] = g.steps.At(number*g.width + uint64(i))
	}
	return g.scratch
}
