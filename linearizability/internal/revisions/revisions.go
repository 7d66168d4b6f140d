// Package revisions is the engine for stores that number their changes, such as
// etcd.
//
// The revisions in the responses order the operations of known outcome. What
// remains is to choose the writes of unknown outcome that made the other
// revisions. The engine does so depth first, and the model's timeline rejects a
// choice as soon as any later response contradicts it. The time is about linear
// if reads show which write made each revision, and exponential at worst.
package revisions

import (
	"context"
	"encoding/binary"
	"errors"
	"math"
	"slices"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/internal/timeline"
	"github.com/tenet-go/tenet/linearizability/model"
)

// Engine returns the engine. It gives up when its cache takes more than the
// given number of bytes.
func Engine(bytes int64) engine.Engine { return solver{bytes} }

// revisioned is a model that the engine supports.
type revisioned interface {
	Timeline(actions []model.Action) (timeline.Timeline[model.State], error)
}

type solver struct{ bytes int64 }

func (solver) Name() string { return "revisions" }

func (e solver) Solve(ctx context.Context, p *engine.Problem) engine.Result {
	m, ok := p.Model.(revisioned)
	if !ok {
		return engine.Result{Why: "the model has no revisions"}
	}
	s := &search{p: p, head: int32(p.Len()), next: make([]int32, p.Len()+1), seen: map[string]bool{}, bytes: e.bytes}
	actions := make([]model.Action, p.Len())
	for i := range s.head {
		actions[i], s.next[i] = *p.Action(i), i+1
	}
	var err error
	if s.timeline, err = m.Timeline(actions); err != nil {
		return engine.Result{Why: err.Error()}
	}
	switch found, err := s.run(ctx); {
	case err != nil:
		return engine.Result{Why: err.Error()}
	case !found:
		return engine.Result{Outcome: engine.Invalid, Witness: &engine.Witness{Cut: s.furthest}}
	}
	order := make([]int32, len(s.placed))
	for k, l := range s.placed {
		order[k] = l.op
	}
	return engine.Result{Outcome: engine.Valid, Order: order}
}

type search struct {
	p        *engine.Problem
	timeline timeline.Timeline[model.State]
	// next links the unplaced operations in a ring, in the order of their calls.
	next   []int32
	head   int32
	placed []link
	// enabled are the unplaced operations that real time allows next.
	enabled  []link
	seen     map[string]bool // configurations with several moves
	bytes    int64           // what the cache may still take
	furthest int32           // the latest moment up to which an order was found
}

// link is an operation with its predecessor in the ring.
type link struct{ before, op int32 }

// move places an operation after the first depth placed ones, and leads to state.
type move struct {
	link
	depth int
	state model.State
}

// entryBytes is what an entry of the cache takes besides its key.
const entryBytes = 64

// run reports whether an order exists, and leaves it in s.placed.
func (s *search) run(ctx context.Context) (bool, error) {
	var untried []move
	for state := s.p.Model.Init(); ctx.Err() == nil; {
		due := s.placeInert(state)
		if due == engine.Never {
			return true, nil
		}
		s.furthest = max(s.furthest, due)
		if moves := s.moves(state); len(moves) < 2 || s.visit(state) {
			slices.Reverse(moves)
			untried = append(untried, moves...)
		}
		if len(untried) == 0 {
			return false, nil
		}
		if s.bytes < 0 {
			return false, errors.New("its cache takes more memory than allowed")
		}
		m := untried[len(untried)-1]
		untried, state = untried[:len(untried)-1], m.state
		s.undo(m.depth)
		s.place(m.link)
	}
	return false, context.Cause(ctx)
}

func (s *search) place(l link) {
	s.next[l.before] = s.next[l.op]
	s.placed = append(s.placed, l)
}

func (s *search) undo(depth int) {
	for _, l := range slices.Backward(s.placed[depth:]) {
		s.next[l.before] = l.op
	}
	s.placed = s.placed[:depth]
}

// placeInert places the inert operations that state allows: an order that has
// one of them later stays an order if it is moved here. It sets s.enabled, and
// returns the first return of an unplaced operation.
func (s *search) placeInert(state model.State) (due int32) {
	s.enabled, due = s.enabled[:0], engine.Never
	before := s.head
	for i := s.next[before]; i != s.head && s.p.Call[i] < due; i = s.next[i] {
		if s.timeline.Inert(i) {
			if _, ok := s.timeline.Step(state, i, math.MaxInt64); ok {
				s.place(link{before, i})
				continue
			}
		}
		s.enabled = append(s.enabled, link{before, i})
		before, due = i, min(due, s.p.Return[i])
	}
	return due
}

// moves returns the possible moves, those of known outcome first.
func (s *search) moves(state model.State) []move {
	// Revisions only grow, so no move may pass that of an unplaced operation.
	limit := int64(math.MaxInt64)
	for _, l := range s.enabled {
		if revision, ok := s.timeline.Revision(l.op); ok {
			limit = min(limit, revision)
		}
	}
	var known, pending []move
	for _, l := range s.enabled {
		equivalent := func(m move) bool { return s.timeline.Equivalent(m.op, l.op) }
		if s.timeline.Inert(l.op) || s.p.Pending(l.op) && slices.ContainsFunc(pending, equivalent) {
			continue
		}
		switch next, ok := s.timeline.Step(state, l.op, limit); {
		case ok && s.p.Pending(l.op):
			pending = append(pending, move{l, len(s.placed), next})
		case ok:
			known = append(known, move{l, len(s.placed), next})
		}
	}
	return append(known, pending...)
}

// visit adds the configuration to the cache, and reports whether it is new. The
// enabled operations determine the placed ones.
func (s *search) visit(state model.State) bool {
	var key []byte
	for _, l := range s.enabled {
		key = binary.AppendUvarint(key, uint64(l.op)+1)
	}
	key = state.AppendKey(append(key, 0))
	if s.seen[string(key)] {
		return false
	}
	s.seen[string(key)] = true
	s.bytes -= int64(len(key)) + entryBytes
	return true
}
