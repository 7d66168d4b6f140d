package follow

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/internal/account"
)

// maxOthers limits the readings that run beside the default one.
const maxOthers = 15

// otherAnswers returns the readings that could overturn either verdict.
func (c *Checker) otherAnswers() []account.Answers {
	var all []account.Answers
	for _, outcome := range []engine.Outcome{engine.Valid, engine.Invalid} {
		c.account.Compare(outcome, func(answers account.Answers) (engine.Outcome, error) {
			if len(all) < maxOthers && !slices.Contains(all, answers) {
				all = append(all, answers)
			}
			return outcome, nil
		})
	}
	return all
}

// release starts the other readings, and drops the first events. If ctx ends, it
// keeps the events for another attempt.
func (c *Checker) release(ctx context.Context) {
	if !c.settleStart(ctx) {
		return
	}
	if c.status.Judged > 0 && len(c.status.Violations) == 0 {
		c.account.Confirm()
	}
	var others []*Checker
	for _, answers := range c.otherAnswers() {
		other := c.fromStart(answers)
		if other.Flush(ctx) != nil && ctx.Err() != nil {
			return
		}
		other.released = c.released
		other.keeps, other.begin, other.toBeJudged = false, nil, nil
		others = append(others, other)
	}
	c.others, c.keeps, c.begin, c.toBeJudged = others, false, nil, nil
}

// branch continues each other reading from a Checker that has read the earlier
// operations in the same way. A reading without one is undecided.
func (c *Checker) branch() {
	running := append(slices.Clip(c.others), c)
	c.others = nil
	for _, answers := range c.otherAnswers() {
		rules := c.account.Rules(nil, &answers)
		if i := slices.IndexFunc(running, func(r *Checker) bool { return r.fits(rules) }); i >= 0 {
			c.others = append(c.others, running[i].fork(answers))
		}
	}
}

// eachOther takes a step in each other reading that the model has not rejected.
// Events that an interrupted step leaves unchecked stay in their queue.
func (c *Checker) eachOther(step func(*Checker) error) {
	for _, other := range c.others {
		if other.err == nil {
			_ = other.keep(step(other))
		}
	}
}

// other returns the running Checker of a reading, or nil.
func (c *Checker) other(answers account.Answers) *Checker {
	for _, other := range c.others {
		if other.answers == answers {
			return other
		}
	}
	return nil
}

// outcomeSoFar returns the outcome of the events that a reading has checked.
func (c *Checker) outcomeSoFar(answers account.Answers) (engine.Outcome, error) {
	if other := c.other(answers); other != nil {
		return other.Status().Outcome, other.err
	}
	return engine.Undecided, nil
}

func (c *Checker) readingOf(answers account.Answers) reading {
	return reading{account: c.account, answers: answers, alternative: true, rules: c.account.Rules(nil, &answers)}
}

// fromStart returns a Checker of another reading that has yet to check the kept events.
func (c *Checker) fromStart(answers account.Answers) *Checker {
	other := &Checker{options: c.options, given: c.given, reading: c.readingOf(answers), begin: c.begin, keeps: true, mayInfer: true}
	other.restartAsUsual()
	return other
}
