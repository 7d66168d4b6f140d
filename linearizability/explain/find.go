package explain

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/tenet-go/tenet/linearizability/certificate"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
)

// found is the result of find, for Explain and Shrink.
type found struct {
	// earliest is the operation of p at whose return no order exists, and
	// moment is that return.
	earliest, moment int32
	exact            bool
	part             part
	failing          int32 // the operation at whose return the part is cut; -1 if unknown
	fromWitness      bool  // the part comes from the engine's witness
}

// find finds the earliest operation and a small part.
func find(ctx context.Context, p *engine.Problem, decide Decide, w *engine.Witness) (*found, error) {
	all := operations(p)
	f := &found{}
	s := &shrinker{ctx: ctx, p: p, decide: decide, part: part{ops: all, cut: history.Never}, failing: -1}
	raw, sure := s.asFound(w)
	if w != nil && w.IsTight && (sure || s.holds(raw)) {
		last := lastReturn(p, raw)
		return &found{earliest: last, moment: p.Return[last], part: raw, failing: last, fromWitness: true}, nil
	}
	if sure {
		f.fromWitness = true
		if err := s.startFrom(f, raw); err != nil {
			return nil, err
		}
		if err := s.run(); err != nil {
			return nil, err
		}
		f.part, f.failing = s.part, s.failing
		return f, nil
	}
	if near, err := s.nearHint(w); near != nil || err != nil {
		return near, err
	}
	var err error
	if f.earliest, f.moment, f.exact, err = Earliest(ctx, p, decide, wrongBy(p, w)); err != nil {
		return nil, err
	}
	if f.earliest < 0 {
		return nil, errors.New("explain: no operation has a known outcome, so that the history is linearizable")
	}
	if err := s.start(f, cutAt(p, all, f.moment), w); err != nil {
		return nil, err
	}
	if err := s.run(); err != nil {
		return nil, err
	}
	f.part, f.failing = s.part, s.failing
	return f, nil
}

// nearHint looks for a violation of an accumulator just before the moment that the
// engine has named. In a large problem, that saves deciding many long prefixes. It
// returns nil if it finds none.
func (s *shrinker) nearHint(w *engine.Witness) (*found, error) {
	if w == nil || w.Cut == engine.Never || s.p.Len() <= largePrefix || !s.accumulates() {
		return nil, nil
	}
	prefix := cutAt(s.p, operations(s.p), w.Cut)
	near := &shrinker{ctx: s.ctx, p: s.p, decide: s.decide, part: prefix, failing: -1}
	if err := near.recent(); err != nil || len(near.part.ops) == len(prefix.ops) {
		return nil, err
	}
	if err := near.cutEarlier(); err != nil {
		return nil, err
	}
	if err := near.run(); err != nil {
		return nil, err
	}
	return &found{earliest: near.failing, moment: s.p.Return[near.failing], part: near.part, failing: near.failing}, nil
}

// cutEarlier moves the cut of a small part back, from return to return, while the
// part stays in violation.
func (s *shrinker) cutEarlier() error {
	for {
		s.failing = lastReturn(s.p, s.part)
		before := lastReturn(s.p, part{s.part.ops, s.p.Operation(s.failing).Return - 1})
		if before < 0 {
			return nil
		}
		if accepted, err := s.accept(cutAt(s.p, s.part.ops, s.p.Return[before])); !accepted {
			return err
		}
	}
}

// asFound returns the engine's witness as a part. sure is true if the brute
// force of package certificate confirms, within the quick budget, that it
// proves p not linearizable.
func (s *shrinker) asFound(w *engine.Witness) (raw part, sure bool) {
	if w == nil {
		return raw, false
	}
	ops := slices.Clone(w.Ops)
	slices.Sort(ops)
	raw = cutAt(s.p, slices.Compact(ops), w.Cut)
	verdict, _ := certificate.CheckWitness(s.ctx, s.p.Model, s.p.History, s.p.Index, raw.witness(s.p), quickBudget)
	return raw, verdict == certificate.Certified
}

// sureTime limits the search for the earliest operation if there already is a
// proof, and sureProbe limits each decision in that search.
const (
	sureTime  = time.Second
	sureProbe = 100 * time.Millisecond
)

// startFrom starts from a confirmed witness. It only searches the earliest
// operation, for a short time. It does not search in large histories, where
// each decision takes long.
func (s *shrinker) startFrom(f *found, raw part) error {
	s.part, s.failing, s.certifiable = raw, lastReturn(s.p, raw), true
	f.earliest = max(s.failing, 0)
	f.moment = s.p.Return[f.earliest]
	if s.p.Len() > largePrefix {
		return nil
	}
	ctx, cancel := context.WithTimeout(s.ctx, sureTime)
	defer cancel()
	soon := func(ctx context.Context, p *engine.Problem) engine.Outcome { return s.decide.within(ctx, sureProbe, p) }
	earliest, moment, exact, err := Earliest(ctx, s.p, soon, f.moment)
	if err != nil || earliest < 0 || !exact {
		return err
	}
	f.earliest, f.moment, f.exact = earliest, moment, true
	if early := cutAt(s.p, raw.ops, moment); early.cut < raw.cut && slices.Contains(early.ops, earliest) {
		verdict, _ := certificate.CheckWitness(s.ctx, s.p.Model, s.p.History, s.p.Index, early.witness(s.p), quickBudget)
		if verdict == certificate.Certified {
			s.part, s.failing = early, earliest
		}
	}
	if s.failing == earliest {
		return nil
	}
	return s.preferEarliest(ctx, f)
}

// preferEarliest replaces the witness of a later violation with a part that ends
// at the earliest operation, if the brute force can certify a small one.
func (s *shrinker) preferEarliest(ctx context.Context, f *found) error {
	early := &shrinker{ctx: ctx, p: s.p, decide: s.decide, failing: f.earliest}
	if accepted, err := early.accept(cutAt(s.p, operations(s.p), f.moment)); !accepted {
		return err
	}
	if err := early.run(); err != nil {
		return err
	}
	if early.certifiable && len(early.part.ops) <= max(len(s.part.ops), recentLen) {
		s.part, s.failing, f.fromWitness = early.part, f.earliest, false
	}
	return nil
}

// operations lists all operations of p.
func operations(p *engine.Problem) []int32 {
	all := make([]int32, p.Len())
	for i := range all {
		all[i] = int32(i)
	}
	return all
}

// wrongBy returns a moment at which p is in violation according to w, or
// engine.Never.
func wrongBy(p *engine.Problem, w *engine.Witness) int32 {
	if w == nil {
		return engine.Never
	}
	if w.Cut != engine.Never {
		return w.Cut
	}
	last := int32(-1)
	for _, i := range w.Ops {
		if !p.Pending(i) {
			last = max(last, p.Return[i])
		}
	}
	if last < 0 {
		return engine.Never
	}
	return last
}

// start chooses the part to start from: the engine's witness cut at the
// earliest operation, or the prefix up to that operation, or the whole witness,
// which may be about a later violation.
func (s *shrinker) start(f *found, prefix part, w *engine.Witness) error {
	var witnessed part
	if w != nil {
		witnessed = cutAt(s.p, w.Ops, wrongBy(s.p, w))
		slices.Sort(witnessed.ops)
		witnessed.ops = slices.Compact(witnessed.ops)
		f.fromWitness = s.holds(witnessed)
		early := part{cut: prefix.cut}
		for _, i := range witnessed.ops {
			if s.p.Operation(i).Call <= early.cut {
				early.ops = append(early.ops, i)
			}
		}
		if f.fromWitness && slices.Contains(early.ops, f.earliest) && s.holds(early) {
			s.part, s.failing, s.certifiable = early, f.earliest, s.isQuick(early)
			return nil
		}
	}
	if !f.fromWitness || len(prefix.ops) <= largePrefix {
		if accepted, err := s.accept(prefix); accepted || err != nil {
			s.failing, f.fromWitness = f.earliest, false
			return err
		}
	}
	if f.fromWitness {
		s.part, s.failing, s.certifiable = witnessed, lastReturn(s.p, witnessed), s.isQuick(witnessed)
	}
	return nil
}

// largePrefix is the largest number of operations of a prefix that is worth
// shrinking when there is a witness.
const largePrefix = 20_000

// holds reports whether a part proves p not linearizable. The part may come
// from an engine and have any operations.
func (s *shrinker) holds(candidate part) bool {
	verdict, _ := certificate.CheckWitness(s.ctx, s.p.Model, s.p.History, s.p.Index, candidate.witness(s.p), quickBudget)
	if verdict != certificate.Uncertified {
		return verdict == certificate.Certified
	}
	problem, err := candidate.problem(s.p)
	return err == nil && s.decide.within(s.ctx, tryTime, problem) == engine.Invalid
}

// isQuick reports whether the brute force decides a part with the quick budget.
func (s *shrinker) isQuick(candidate part) bool {
	problem, err := candidate.problem(s.p)
	if err != nil {
		return false
	}
	decided, _, _ := certificate.BruteForce(s.ctx, problem.Model, placeable(problem), quickBudget)
	return decided
}

// lastReturn returns the operation of a part that returns last before its cut,
// or -1 if none returns.
func lastReturn(p *engine.Problem, s part) int32 {
	last := int32(-1)
	for _, i := range s.ops {
		if !p.Pending(i) && p.Operation(i).Return <= s.cut && (last < 0 || p.Return[i] > p.Return[last]) {
			last = i
		}
	}
	return last
}
