package linearizability

import (
	"context"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/linearizability/certificate"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/engine/zones"
	"github.com/tenet-go/tenet/linearizability/explain"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/display"
	"github.com/tenet-go/tenet/linearizability/model"
)

// explainTime limits the search for a small part that is not linearizable, and
// certifyTime limits the verification of that part.
const (
	explainTime = 10 * time.Second
	certifyTime = 20 * time.Second
)

// lateBudget and lateTime limit a verification that goes on after the check's
// time has ended. With a built-in model, that budget takes a few milliseconds.
// The time matters only for a model with slow steps.
const (
	lateBudget = 10_000
	lateTime   = time.Second
)

const explanationsOff = "uncertified: explanations are turned off"

// explain finds out why a part is not linearizable, and verifies the
// explanation. If the explanation is refuted, the engine was wrong, and the
// part becomes undecided. If a part in violation is not certified, its Why
// gives the reason.
func (c *check) explain(ctx context.Context, part *Part) *explain.Explanation {
	if c.options.Consistency == Sequential {
		part.Why = "uncertified: a witness against linearizability does not prove a violation of sequential consistency"
		return nil
	}
	if c.options.NoExplanation {
		part.Why = explanationsOff
		return nil
	}
	e, err := c.findWitness(ctx, part)
	if err != nil {
		part.Why = fmt.Sprintf("uncertified: %v", err)
		return nil
	}
	verdict, err := c.verifyWitness(ctx, part)
	if cause := c.interruption(); cause != nil {
		part.Why, part.Witness = "uncertified: "+stopped(cause), nil
		return nil
	}
	part.recordCertificate(verdict, err)
	return e
}

// verifyWitness verifies the part's witness by brute force.
//
// The explanation improves a witness for as long as it may, so it can leave no
// time for this step. A small witness is therefore verified even after ctx has
// ended. Otherwise a proof of three operations could stay uncertified.
func (c *check) verifyWitness(ctx context.Context, part *Part) (certificate.Verdict, error) {
	verify := func(ctx context.Context, limit time.Duration, budget int) (certificate.Verdict, error) {
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		return certificate.CheckWitness(ctx, c.verdict.Model, c.history, part.Index, *part.Witness, budget)
	}
	verdict, err := verify(ctx, certifyTime, c.options.Budget)
	if verdict != certificate.Uncertified || ctx.Err() == nil {
		return verdict, err
	}
	if _, isPorcupine := c.verdict.Model.(*adapter); isPorcupine {
		// Its steps prove nothing once ctx has ended: see interruption.
		return verdict, err
	}
	return verify(context.WithoutCancel(ctx), lateTime, min(c.options.Budget, lateBudget))
}

// recordCertificate records the result of verifying the part's witness.
func (part *Part) recordCertificate(verdict certificate.Verdict, err error) {
	switch verdict {
	case certificate.Certified:
		part.Certified = true
	case certificate.Refuted:
		part.refuse(err)
	case certificate.Uncertified:
		part.Why = fmt.Sprintf("uncertified: the brute force gave up on the %d operations of the failing part", len(part.Witness.Ops))
	}
}

// findWitness finds an explanation, and sets the part's witness.
func (c *check) findWitness(ctx context.Context, part *Part) (*explain.Explanation, error) {
	ctx, cancel := context.WithTimeout(ctx, explainTime)
	defer cancel()
	// The explanation must show the operations as recorded, not as the model of
	// a part translates them.
	p := part.problem
	if part.split {
		var err error
		if p, err = engine.NewPart(model.OfKey(c.verdict.Model, part.Key), c.history, part.Index); err != nil {
			return nil, err
		}
	}
	e, err := explain.Explain(ctx, p, c.decideQuietly, part.found)
	if err != nil {
		return nil, err
	}
	part.Witness = &e.Part
	if e.Anomaly != nil {
		return e, nil // its sentence is complete
	}
	if part.Engine == zones.Engine().Name() {
		retell(ctx, p, e)
	}
	e.Sentence += difference(c.history.Operations[e.Earliest].Output, e.StatesBefore)
	return e, nil
}

// difference returns a sentence that shows where a long result departs from the
// most similar state, or "". Other sentences show only the ends of such values.
func difference(result history.Value, states []string) string {
	text, nearest, common := result.String(), "", 0
	for _, state := range states {
		if n := display.CommonPrefix(text, state); n > common {
			nearest, common = state, n
		}
	}
	if common == 0 || text == nearest || display.Shorten(text) == text {
		return ""
	}
	text, nearest = display.Contrast(text, nearest)
	return fmt.Sprintf(" The result %s differs from the state %s.", text, nearest)
}

// retell lets engine zones describe the failing part of a register. Its first
// description may name operations that are not in that part.
func retell(ctx context.Context, p *engine.Problem, e *explain.Explanation) {
	small, err := engine.NewProblem(p.Model, explain.SubHistory(p.History, e.Part.Ops, e.Part.Cut))
	if err != nil {
		return
	}
	for _, register := range small.Split() {
		// A lone read seems to return a value that was never written, but the
		// write may come after the cut.
		if w := zones.Engine().Solve(ctx, register).Witness; w != nil && len(w.Ops) > 1 {
			e.Pattern, e.Sentence = w.Pattern, w.Reason
		}
	}
}

// decideQuietly decides a problem for package explain.
func (c *check) decideQuietly(ctx context.Context, p *engine.Problem) engine.Outcome {
	outcome := engine.Valid
	for _, part := range p.Split() {
		r, _ := c.portfolio(part).decide(ctx, part)
		switch r.Outcome {
		case engine.Invalid:
			return engine.Invalid
		case engine.Undecided:
			outcome = engine.Undecided
		}
	}
	return outcome
}
