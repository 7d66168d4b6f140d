package linearizability

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/tenet-go/tenet/linearizability/certificate"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/explain"
	"github.com/tenet-go/tenet/linearizability/internal/display"
	"github.com/tenet-go/tenet/linearizability/internal/prefixproof"
)

const (
	// searchName is the name of the search in verdicts.
	searchName = "depth-first"
	// turnMoves is the length of a partition's turn. A partition that is easy to
	// refute must not wait for a hard one.
	turnMoves = 512
	// nodeBytes is about the memory of a node and its edge, without the state.
	nodeBytes = 96
	// maxNodes keeps the numbers of nodes within an int32.
	maxNodes = 1 << 30
	// maxStates is the largest number of states that an explanation lists.
	maxStates = 32
)

// searches is the state of one call of searchAll.
type searches struct {
	check
	list     []search
	nodes    atomic.Int64 // of all searches that still hold theirs
	outgrown atomic.Bool
}

// searchAll decides the partitions. It returns false if the searches have
// outgrown their share of the memory without a verdict.
func (a *adapter) searchAll() (*Verdict, bool) {
	v := &Verdict{Model: a, Operations: len(a.ops), Known: len(a.ops), Parts: a.parts()}
	all := &searches{list: make([]search, len(v.Parts))}
	all.options, all.verdict = a.options, v
	for i := range v.Parts {
		s, part := &all.list[i], &v.Parts[i]
		s.adapter, s.part, s.first, s.own = a, part, part.Index[0], a.ops[part.Index[0]:][:len(part.Index)]
	}
	all.run(a.ctx)
	if s := all.smallestFailed(); s != nil {
		if e := s.explain(); s.part.Outcome == engine.Invalid {
			v.Outcome, v.Failed, v.Explanation, v.Certified, v.Why = engine.Invalid, s.part, e, s.part.Certified, s.part.Why
			return v, true
		}
	}
	v.concludeWithoutViolation()
	return v, !all.outgrown.Load()
}

// parts returns a part for each partition that is not empty.
func (a *adapter) parts() []Part {
	parts := make([]Part, 0, a.ops[len(a.ops)-1].partition+1)
	index, first := make([]int32, len(a.ops)), 0
	for i := range index {
		index[i] = int32(i)
		if end := i + 1; end == len(index) || a.ops[end].partition != a.ops[i].partition {
			parts = append(parts, Part{Key: a.key(&a.ops[i]), Index: index[first:end:end]})
			first = end
		}
	}
	if len(parts) > 1 {
		slices.SortStableFunc(parts, func(p, q Part) int { return cmp.Compare(a.ops[p.Index[0]].start, a.ops[q.Index[0]].start) })
	}
	return parts
}

// run gives turns to the searches, until all have ended or one has found a
// violation.
func (all *searches) run(parent context.Context) {
	if len(all.list) == 1 {
		for ended := false; !ended; {
			ended = all.turn(parent, &all.list[0])
		}
		return
	}
	ctx, cancel := context.WithCancelCause(parent)
	defer cancel(nil)
	waiting := make(chan *search, len(all.list))
	for i := range all.list {
		waiting <- &all.list[i]
	}
	work := func() {
		for {
			select {
			case s := <-waiting:
				if !all.turn(ctx, s) {
					waiting <- s
				} else if s.part.Outcome == engine.Invalid && !all.options.All {
					cancel(errViolation)
				}
			default: // each remaining search has a worker
				return
			}
		}
	}
	var workers sync.WaitGroup
	for range min(all.options.Workers, len(all.list)) - 1 {
		workers.Go(work)
	}
	work()
	workers.Wait()
}

// turn continues a search, and reports whether it has ended.
func (all *searches) turn(ctx context.Context, s *search) bool {
	part, before := s.part, s.nodes.count
	if ctx.Err() != nil {
		part.Why = stopped(context.Cause(ctx))
		return true
	}
	if s.nodes.count == 0 {
		s.start()
	}
	part.Outcome = s.run(ctx, turnMoves)
	nodes := all.nodes.Add(int64(s.nodes.count - before))
	switch limit := all.options.Memory; {
	case part.Outcome != engine.Undecided:
		part.Engine = searchName
		all.progress(len(s.own))
	case limit > 0 && nodes*nodeBytes > limit/searchShare, nodes > maxNodes:
		part.Why = ErrMemory.Error()
		all.outgrown.Store(true)
	default:
		return false
	}
	if part.Outcome == engine.Valid {
		s.certifyOrder()
	}
	if part.Outcome != engine.Invalid {
		all.nodes.Add(-int64(s.nodes.count))
		*s = search{part: part}
	}
	return true
}

// smallestFailed returns the violation with the fewest nodes, or nil.
func (all *searches) smallestFailed() (failed *search) {
	for i := range all.list {
		if s := &all.list[i]; s.part.Outcome == engine.Invalid && (failed == nil || s.nodes.count < failed.nodes.count) {
			failed = s
		}
	}
	return failed
}

// certifyOrder verifies the path of a search that has placed all operations.
func (s *search) certifyOrder() {
	part := s.part
	part.Order, part.Certified = make([]int32, len(s.path)), true
	for k, f := range s.path {
		part.Order[k] = s.first + f.op
	}
	s.recordOnce.Do(s.record)
	if err := certificate.CheckOrder(s, s.history, part.Index, part.Order); err != nil {
		part.refuse(err)
	}
}

// explain is check.explain for a search that has failed. The dead nodes show
// how far any order gets, so no further search is needed. The failing part is
// the prefix up to there: a Porcupine model does not say which operations may
// be left out.
func (s *search) explain() *explain.Explanation {
	reach := s.nodes.at(root).reach
	part, failing := s.part, &s.own[reach]
	if s.options.NoExplanation {
		part.Why = explanationsOff
		return nil
	}
	called := int(reach)
	for called < len(s.own) && s.own[called].start <= failing.end {
		called++
	}
	e := &explain.Explanation{
		Earliest: s.first + reach, Exact: true,
		Part: certificate.Witness{Ops: slices.Clone(part.Index[:called]), Cut: failing.end},
	}
	name := engine.Shorten(s.describe(failing)) + " (process " + strconv.Itoa(failing.client) + ")"
	if states, accepting := s.statesBefore(reach); len(states) > 0 {
		e.StatesBefore, e.WholeStates = states, true
		e.Sentence = display.Unplaceable(name, "when it ran, the object could only be", states, accepting)
	} else {
		e.Sentence = display.NoOrder(name, called)
	}
	part.Witness = &e.Part
	verdict, err := s.certifyPrefix(failing.end)
	if s.ctx.Err() != nil {
		part.Why = "uncertified: " + stopped(context.Cause(s.ctx))
		return e
	}
	part.recordCertificate(verdict, err)
	return e
}

// certifyPrefix verifies that no order gets past the moment cut.
func (s *search) certifyPrefix(cut int64) (certificate.Verdict, error) {
	if !s.certifiable() {
		return certificate.Uncertified, nil
	}
	ops := make([]prefixproof.Interval, len(s.own))
	for i := range ops {
		ops[i] = prefixproof.Interval{Call: s.own[i].start, Return: s.own[i].end}
	}
	switch certified, err := prefixproof.Check(s.ctx, root, s.after, ops, cut, s.options.Budget); {
	case err != nil:
		return certificate.Refuted, err
	case certified:
		return certificate.Certified, nil
	}
	return certificate.Uncertified, nil
}

// statesBefore describes the states in which operation reach may have
// run, unless there are too many. accepting is true if one of them allows it.
func (s *search) statesBefore(reach int32) (states []string, accepting bool) {
	failing := &s.own[reach]
	values := make([]any, 0, maxStates)
	for i := range int32(s.nodes.count) {
		n := s.nodes.at(root + i)
		ran := n.reach == reach && failing.start <= s.own[n.due].end
		if !ran || slices.ContainsFunc(values, func(v any) bool { return s.equal(v, n.value) }) {
			continue
		}
		if len(values) == maxStates {
			return nil, false
		}
		values, accepting = append(values, n.value), accepting || s.successor(n, reach) != 0
	}
	for _, v := range values {
		states = append(states, s.describeState(v))
		if !accepting && !s.certifiable() { // edges are missing
			accepting, _ = s.step(s.ctx, v, failing)
		}
	}
	return states, accepting
}
