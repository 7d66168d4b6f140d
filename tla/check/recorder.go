package check

import (
	"slices"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/internal/paged"
)

// recorder is the Watcher that adds a worker's states to the graph. It labels
// their steps at once, while it has both ends as values.
type recorder struct {
	g     *stateGraph
	w     *worker
	judge Evaluator

	// The state that is being expanded, and its steps. The first one stutters.
	note
	ends    []uint64      // fingerprints
	targets []datum.Datum // the end states, one after the other
	labels  []byte        // likewise
	encoded []byte
}

func newRecorder(g *stateGraph, w *worker) *recorder {
	r := &recorder{g: g, w: w}
	r.judge = g.spec.New(eval.Host{Stop: w.s.interrupted(), Get: func(what string) (datum.Datum, bool) { return g.get(what, &r.note) }})
	return r
}

// get returns TLCGet in a node.
func (g *stateGraph) get(what string, n *note) (datum.Datum, bool) {
	return datum.Int(n.queue), what == "queue" && g.queues
}

// Initial does nothing: the initial nodes are those that are expanded at level 1.
func (r *recorder) Initial(eval.State) {}

func (r *recorder) From(s eval.State) {
	fp, _ := r.w.fps.of(s, r.w.judge) // the search has computed it without an error
	r.state, r.queue, r.actions = s, 0, r.actions[:0]
	r.ends, r.targets = append(r.ends[:0], fp), append(r.targets[:0], s...)
}

// Step records a step, unless it has the same end as an earlier one. With a view,
// actions are evaluated on the end state, which may differ from that of its node.
func (r *recorder) Step(action int, t eval.State) {
	for k, end := range r.ends {
		if end == r.w.last && (r.g.spec.View == nil || identical(r.target(k), t)) {
			return
		}
	}
	r.actions, r.ends, r.targets = append(r.actions, action), append(r.ends, r.w.last), append(r.targets, t...)
}

// again is Step for a state that the shortcut has passed over.
func (r *recorder) again(c *candidate) {
	if !slices.Contains(r.ends, c.fp) {
		c.saved.State(r.w.made)
		r.actions, r.ends, r.targets = append(r.actions, c.action), append(r.ends, c.fp), append(r.targets, r.w.made...)
	}
}

func (r *recorder) target(k int) eval.State {
	width := len(r.state)
	return r.targets[k*width : (k+1)*width : (k+1)*width]
}

// identical reports whether two states are known to be equal.
func identical(s, t eval.State) bool {
	return slices.EqualFunc(s, t, func(a, b datum.Datum) bool { return !changes(a, b) })
}

// finish adds the state that was expanded to the graph. Once an atom has failed,
// the graph is no longer needed.
func (r *recorder) finish() {
	s := r.w.s
	stopped := s.stopped.Load() // once: an interrupt in between must not give the node a wrong queue
	if r.g.failure.Load() != nil || stopped && !s.exited() {
		return
	}
	if r.g.queues && !stopped {
		r.queue = s.queue()
	}
	if failure := r.label(); failure != nil {
		if !s.canceled.Load() { // an interrupted evaluation is no fault of the atom
			r.g.failure.CompareAndSwap(nil, failure)
		}
		return
	}
	var err error
	r.encoded, err = r.g.encode(r.encoded[:0], &r.note)
	if err := r.commit(err == nil); err != nil {
		s.fail(err)
	}
}

// label evaluates the atoms for each step.
func (r *recorder) label() *atomFailure {
	atoms := len(r.g.b.Atoms)
	r.labels = slices.Grow(r.labels[:0], len(r.ends)*atoms)[:len(r.ends)*atoms]
	for k := range r.ends {
		label := r.labels[k*atoms : (k+1)*atoms]
		copy(label, r.labels) // the atoms about the state
		if failure := labelStep(r.g.b, r.judge, label, r.state, r.target(k), k == 0); failure != nil {
			return failure
		}
	}
	return nil
}

// labelStep writes the label of a step. Atoms about states are evaluated only for
// the stuttering step; for other steps, label must have them already.
func labelStep(b *eval.Behaviors, e Evaluator, label []byte, s, t eval.State, stutters bool) *atomFailure {
	for i, a := range b.Atoms {
		if !stutters && !a.OfSteps {
			continue
		}
		if label[i] = 0; a.Taken && (stutters || label[i-1] == 0) {
			continue
		}
		holds, err := e.Holds(a.Predicate, s, t)
		if err != nil {
			return &atomFailure{i, err}
		}
		if holds {
			label[i] = 1
		}
	}
	return nil
}

// commit adds the node. Its steps lead to itself until they are linked.
func (r *recorder) commit(writable bool) (err error) {
	g, atoms := r.g, len(r.g.b.Atoms)
	g.mu.Lock()
	defer g.mu.Unlock()
	defer paged.Catch(&err)
	node := g.Len()
	if r.w.level == 1 {
		g.AddInitial(node)
	}
	for k, end := range r.ends {
		if g.AddStep(node, r.labels[k*atoms:(k+1)*atoms]); k > 0 {
			g.ends.Push(end)
		}
	}
	g.AddState()
	g.fps.Push(r.ends[0])
	if g.notes.Append(r.encoded); !writable {
		g.unwritable[node] = slices.Clone(r.state)
	}
	return nil
}
