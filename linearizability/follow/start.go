package follow

import (
	"context"
	"fmt"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/internal/account"
	"github.com/tenet-go/tenet/linearizability/internal/initial"
)

// start is how far a Checker has come with the rule of account.Start.
type start struct {
	// tried has a description of each initial state that the check has begun with.
	// More events cannot rescue one that has failed.
	tried map[string]bool
	// latest is the last result of suggest.
	latest *suggestions
	// review watches the checked operations, if initial values were inferred.
	review *initial.Review
	// assumed has the initial values with which the check has begun again, or is nil.
	assumed *account.Reading
	// excused has the doubts that another initial state may remove.
	excused []*Violation
	// released is what the kept events showed, once they are released.
	released *account.Start
}

// restartAsUsual begins from the first event, before anything is inferred.
func (c *Checker) restartAsUsual() {
	m, why := c.account.Model(c.answers), ""
	if presumed := c.options.Presumed; presumed != nil {
		m, why = presumed, fmt.Sprintf("keys start as %s, as is usual for such a history", presumed.Init())
	}
	c.tried = map[string]bool{why: true}
	c.latest = nil
	c.restart(m, why)
}

// try begins again with the model of r, unless that has failed before.
func (c *Checker) try(r account.Reading, description string) bool {
	if c.tried[description] {
		return false
	}
	c.tried[description] = true
	c.restart(r.Model, r.InitWhy)
	c.assumed = &r
	return true
}

// suggestions are the initial states that the kept events suggest.
type suggestions struct {
	events   int // the number of kept events
	inferred account.Reading
	// The other fields are zero unless the model has initial values.
	rule     *account.Start
	defaults []account.Reading
}

// suggest returns the suggestions of the kept events, or nil if nothing may be inferred.
func (c *Checker) suggest() *suggestions {
	if !c.mayInfer || !c.keeps {
		return nil
	}
	if c.latest != nil && c.latest.events == len(c.begin) { // many keys may fail at once
		return c.latest
	}
	s := &suggestions{events: len(c.begin), inferred: c.account.Read(c.kept(), c.answers)}
	if s.rule = c.account.Start(s.inferred, false); s.rule != nil {
		s.defaults = s.rule.Defaults()
	}
	c.latest = s
	return s
}

// infer begins again with another initial state if the events so far suggest one.
func (c *Checker) infer() bool {
	s := c.suggest()
	if s == nil {
		return false
	}
	if s.rule == nil { // the model infers its state in its own way, once
		c.mayInfer = false
		return c.try(s.inferred, s.inferred.InitWhy)
	}
	if c.try(s.inferred, s.inferred.InitWhy) {
		c.review = s.rule.Review()
		return true
	}
	for _, r := range s.defaults {
		if c.try(r, r.InitWhy) {
			return true
		}
	}
	return false
}

// replaceDoubtfulStart begins again with a default that explains the whole history, if
// the review objects to the inferred values. A check without a stream does the same.
func (c *Checker) replaceDoubtfulStart(ctx context.Context) (replaced bool, _ error) {
	if c.review == nil || len(c.status.Violations) > 0 || c.review.Objection() == "" {
		return false, nil
	}
	s := c.suggest()
	if s == nil {
		return false, nil
	}
	for _, r := range s.defaults {
		// A default that does not fit must leave the doubt, and not turn it into a violation.
		fits := c.isValidFrom(ctx, r)
		if fits && c.try(r, r.InitWhy) {
			return true, nil
		}
		// An interrupted trial says nothing about the default.
		if err := ctx.Err(); err != nil {
			return false, err
		}
	}
	return false, nil
}

// isValidFrom reports whether the kept events are valid with the initial values of r.
func (c *Checker) isValidFrom(ctx context.Context, r account.Reading) bool {
	trial := c.fromStart(c.answers)
	trial.mayInfer = false
	trial.restart(r.Model, r.InitWhy)
	err := trial.Close(ctx)
	return err == nil && trial.Status().Outcome == engine.Valid
}

// rule returns what the first events show about initial values, or nil.
func (c *Checker) rule() *account.Start {
	if s := c.suggest(); s != nil {
		return s.rule
	}
	return c.released
}

// settleStart checks the kept events while the check can still begin again. It
// returns false if it was interrupted.
func (c *Checker) settleStart(ctx context.Context) bool {
	if !c.account.InfersValues() {
		return true
	}
	if c.Flush(ctx) != nil {
		return false
	}
	if s := c.suggest(); s != nil {
		c.released = s.rule
	}
	return true
}

// startDoubt returns why a history without a violation is undecided, or "".
func (c *Checker) startDoubt() string {
	if c.assumed == nil {
		return ""
	}
	if c.review != nil {
		if why := c.account.DoubtOf(c.review); why != "" {
			return why
		}
	}
	// The events since the check began again may support the value, or no longer do.
	if rule := c.rule(); rule != nil {
		if why := rule.DoubtOfDefault(*c.assumed); why != "" {
			return why
		}
	}
	answer, _ := c.options.Readings.Answer("initial")
	if presumed := c.options.Presumed; presumed != nil && answer == "" && c.status.InitWhy != "" {
		return fmt.Sprintf("the history is valid only if keys do not start as %s: pass --init, or --reading initial=inferred", presumed.Init())
	}
	return ""
}
