package follow

import (
	"context"
	"fmt"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/account"
	"github.com/tenet-go/tenet/linearizability/model"
)

// reading is how a Checker interprets its events.
type reading struct {
	account *account.Account
	answers account.Answers
	// alternative is true for a Checker of another reading than the default one.
	// It shares the account, and adds nothing to it.
	alternative bool
	// observed is the number of events that the account has seen, and rules the
	// result of its Rules at that time.
	observed int64
	rules    uint64
	// misread is true if the rules changed after the first events were released.
	misread bool
	// compared is the outcome that was last compared with other readings, and
	// disagreement the result.
	compared     engine.Outcome
	disagreement string

	owners map[string]int64 // the process of each named client of a mutex
	// unsound, if not nil, is the reason why a violation could be false.
	unsound *history.Error
}

// admit applies the conventions that a check of a whole history applies by looking
// ahead. Where that is impossible, it refuses the event or a later violation.
func (c *Checker) admit(e *history.Event) error {
	if e.External || c.alternative {
		return nil
	}
	first, mayOwn := c.owners[e.Client]
	if e.External = e.Client != "" && !mayOwn && c.account.SkipMaintenance(e.F, e.Value); e.External || e.Type != history.EventInvoke {
		return nil
	}
	flaw := func(format string, args ...any) *history.Error {
		return &history.Error{Name: c.options.Name, Line: e.Line, Msg: fmt.Sprintf(format, args...)}
	}
	switch {
	case mayOwn && first != e.Process:
		return flaw("client %q continues after an unknown outcome, and may still hold the mutex: check the history without --follow", e.Client)
	case c.account.HasOwner() && e.Client != "":
		c.owners[e.Client] = e.Process
	case c.unsound != nil:
	case c.account.HasOwner() && !e.HasProcess:
		c.unsound = flaw("the event names no client: a mutex needs the client to identify its owner")
	case c.model.Shape() == model.Register && e.Value.Len() > 1 && history.NamesKeys(&history.History{Operations: []history.Operation{{F: e.F, Key: e.Key, Input: e.Value}}}):
		c.unsound = flaw("%s of %.60s names a key: use --independent", e.F, e.Value)
	}
	return nil
}

// interpret accounts for a completed operation and rewrites it. If the operation
// changes the meaning of earlier ones, the check starts again.
func (c *Checker) interpret(op *history.Operation) (restarted bool, err error) {
	if !c.alternative && c.status.Events > c.observed {
		c.observed = c.status.Events
		if err := c.account.Observe(op); err != nil {
			return false, err
		}
		if rules := c.account.Rules(); rules != c.rules {
			if c.rules, c.misread = rules, !c.keeps; c.keeps {
				c.reread()
				return true, nil
			}
		}
	}
	c.account.Rewrite(op, &c.answers)
	return false, nil
}

// compare checks the other readings of the events so far, unless an earlier
// violation has been confirmed.
func (c *Checker) compare(ctx context.Context, outcome engine.Outcome) {
	if c.alternative || c.compared == engine.Invalid && c.disagreement == "" {
		return
	}
	c.compared, c.disagreement = outcome, c.account.Compare(outcome, c.replay(ctx))
}

// adopt starts again if another convention explains the results of a counter.
func (c *Checker) adopt(ctx context.Context) bool {
	if c.alternative || !c.account.Adopt(c.replay(ctx)) {
		return false
	}
	c.reread()
	return true
}

// reread starts again with the account's default answers.
func (c *Checker) reread() {
	c.answers, c.mayInfer = c.account.Default(), true
	c.restart(c.account.Model(c.answers), "")
}

// replay returns a function that checks another reading of the events so far.
func (c *Checker) replay(ctx context.Context) func(account.Answers) (engine.Outcome, error) {
	return func(answers account.Answers) (engine.Outcome, error) {
		if !c.keeps {
			return engine.Undecided, nil
		}
		other := &Checker{options: c.options, begin: c.begin, keeps: true, mayInfer: true}
		other.reading = reading{account: c.account, answers: answers, alternative: true}
		other.restart(c.account.Model(answers), "")
		err := other.Close(ctx)
		if ctx.Err() != nil {
			return engine.Undecided, nil
		}
		return other.Status().Outcome, err
	}
}

// qualify adds the assumptions to a status, and withdraws an outcome that depends
// on the reading.
func (c *Checker) qualify(s *Status) {
	if c.alternative {
		return
	}
	s.Assumptions = c.account.Assumptions(account.Reading{Answers: c.answers, InitWhy: s.InitWhy})
	if c.model.Shape() == model.Revisions { // checking them needs the whole history in advance
		s.Assumptions = append(s.Assumptions, history.Assumption{Text: "results read at old revisions are correct: to check them, omit --follow"})
	}
	if c.unsound != nil {
		s.Assumptions = append(s.Assumptions, history.Assumption{Text: "warning: " + c.unsound.Error()})
	}
	why := c.disagreement
	if c.compared != s.Outcome {
		why = c.account.Compare(s.Outcome, func(account.Answers) (engine.Outcome, error) { return engine.Undecided, nil })
	}
	if c.misread {
		why = "late results change the meaning of earlier ones: check the history without --follow, or for a counter use --reading add-results=new"
	}
	if why != "" {
		s.Outcome, s.Why, s.Violations = engine.Undecided, why, nil
	}
}
