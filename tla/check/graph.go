package check

import (
	"context"
	"encoding/binary"
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/internal/fairpath"
	"github.com/tenet-go/tenet/tla/internal/paged"
)

// stutter is the action of the first step of each state, which changes nothing.
const stutter = -1

// stateGraph has all states and steps, in paged arrays. Its nodes are numbered
// in the order of expansion. With a view, a node stands for all states with that
// view, and has the steps of the one that the search expanded.
type stateGraph struct {
	*fairpath.Graph
	spec  *Spec
	b     *eval.Behaviors
	parts *datum.Dictionary
	// queues says that atoms may use TLCGet("queue"): the number of queued states
	// after the expansion of a node. It is undefined with several workers.
	queues bool

	mu    sync.Mutex // guards the pool while the graph is recorded
	pool  *paged.Pool
	fps   *paged.Array // by node
	ends  *paged.Array // until linkAll: the fingerprint of the end of each step that does not stutter
	notes *paged.Text  // by node, as note encodes them
	// unwritable has the states that have no encoding, by node.
	unwritable map[uint64]eval.State
	// failure is the first atom that could not be evaluated. It is reported after
	// the search, which may yet find that an invariant is violated.
	failure atomic.Pointer[atomFailure]

	doublings doublings
	final     bool // linkAll has run, so the graph is no longer partial
}

type atomFailure struct {
	atom int
	err  error
}

// note has what only a counterexample needs to know of a node.
type note struct {
	queue   int64
	actions []int // of the steps after the first
	state   eval.State
}

func newStateGraph(s *search, b *eval.Behaviors) *stateGraph {
	g := &stateGraph{spec: s.spec, b: b, parts: &s.frontier.parts, pool: paged.NewPool(s.o.Dir, s.budget.graph), unwritable: map[uint64]eval.State{}}
	g.queues = s.o.Workers == 1 && slices.ContainsFunc(b.Atoms, func(a eval.Atom) bool { return a.ObservesRun })
	g.Graph, g.fps, g.ends, g.notes = fairpath.NewGraph(g.pool, len(b.Atoms)), g.pool.NewArray(), g.pool.NewArray(), g.pool.NewText()
	return g
}

// encode appends a note to b. If the state has no encoding, it returns the rest
// of the note and an error.
func (g *stateGraph) encode(b []byte, n *note) (encoded []byte, err error) {
	b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(n.queue)), uint64(len(n.actions)))
	for _, action := range n.actions {
		b = binary.AppendUvarint(b, uint64(action))
	}
	encoded = b
	defer recovered(&err)
	for _, v := range n.state {
		b = g.parts.AppendTo(b, v)
	}
	return b, nil
}

// decode reads a note. Its state is nil if it had no encoding.
func (g *stateGraph) decode(b []byte, decode decoder) (n note, err error) {
	number := func() uint64 {
		x, size := binary.Uvarint(b)
		if size <= 0 {
			err = errMalformed
		}
		b = b[max(size, 0):]
		return x
	}
	n.queue = int64(number())
	for left := number(); left > 0 && err == nil; left-- {
		n.actions = append(n.actions, int(number()))
	}
	for len(b) > 0 && err == nil {
		var v datum.Datum
		v, b, err = decode(b)
		n.state = append(n.state, v)
	}
	return n, err
}

// notesOf returns the notes of some nodes. It reads all notes before them, which
// spares the graph an index.
func (g *stateGraph) notesOf(nodes []uint64) (map[uint64]note, error) {
	found, at, next := map[uint64]note{}, uint64(0), uint64(0)
	var b []byte
	for _, node := range slices.Compact(slices.Sorted(slices.Values(nodes))) {
		for ; next <= node; next++ {
			b, at = g.notes.Read(b[:0], at)
		}
		n, err := g.decode(b, g.parts.Decode)
		if err != nil {
			return nil, err
		}
		if n.state == nil {
			n.state = g.unwritable[node]
		}
		found[node] = n
	}
	return found, nil
}

// errUnsteadyView means that a step ends in no node.
var errUnsteadyView = errors.New("liveness cannot be checked, because the VIEW gave different values for one state; check without the VIEW")

// link gives the steps of the first nodes their ends, and returns how many of them
// end in these nodes. The others lead nowhere, until a later call with more nodes.
// If a table of the nodes takes more than memory, link makes several passes over
// the steps, each with a table of some nodes. So all its reads and writes are in
// order.
func (g *stateGraph) link(ctx context.Context, nodes uint64, memory int64) (linked uint64) {
	size := min(nodes, maxLinks)
	if memory > 0 {
		size = min(size, max(1, uint64(memory)/bytesPerLink))
	}
	t := newLinks(size)
	for first := uint64(0); first < nodes && ctx.Err() == nil; first += size {
		clear(t.places)
		for node := first; node < min(first+size, nodes); node++ {
			t.add(g.fps.At(node), node-first)
		}
		linked += g.linkTo(ctx, nodes, t, first)
	}
	return linked
}

// linkTo links the steps that end in the nodes of a table, and returns their
// number. The pass with the first table lets all other steps lead nowhere.
func (g *stateGraph) linkTo(ctx context.Context, nodes uint64, t links, first uint64) (linked uint64) {
	for node := range nodes {
		if node%(1<<12) == 0 && ctx.Err() != nil {
			break
		}
		begin, end := g.Steps(node)
		for step := begin + 1; step < end; step++ {
			// Each node so far has one step that is not in ends.
			if place, found := t.find(g.ends.At(step - node - 1)); found {
				g.SetEnd(step, first+place)
				linked++
			} else if first == 0 {
				g.SetEnd(step, fairpath.Nowhere)
			}
		}
	}
	return linked
}

// linkAll links the graph of a search that has ended.
func (g *stateGraph) linkAll(ctx context.Context, memory int64) error {
	if linked := g.link(ctx, g.Len(), memory); linked != g.ends.Len() && ctx.Err() == nil {
		return errUnsteadyView
	}
	g.ends.Clear()
	g.final = true
	return nil
}

// links is an open-addressed table from fingerprints to small numbers. A map
// would take twice the memory.
type links struct {
	fps    []uint64
	places []uint32 // plus 1; 0 is empty
}

const (
	maxLinks     = 1 << 30
	bytesPerLink = 16 // with three of four slots in use
)

func newLinks(size uint64) links {
	slots := size + size/3 + 1
	return links{make([]uint64, slots), make([]uint32, slots)}
}

func (t links) slot(fp uint64) int {
	at := home(t.fps, fp)
	for t.places[at] != 0 && t.fps[at] != fp {
		if at++; at == len(t.fps) {
			at = 0
		}
	}
	return at
}

func (t links) add(fp, place uint64) {
	at := t.slot(fp)
	t.fps[at], t.places[at] = fp, uint32(place+1)
}

func (t links) find(fp uint64) (place uint64, found bool) {
	stored := t.places[t.slot(fp)]
	return uint64(stored) - 1, stored != 0
}
