package follow

import (
	"cmp"
	"context"
	"fmt"
	"slices"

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
	// others check the other readings, once the first events are released.
	others []*Checker
	// observed is the number of events that the account has seen, and rules the
	// result of its Rules at that time.
	observed int64
	rules    []string
	scratch  []string // for the next rules
	// observedOpen is true once the account has the operations that never completed.
	observedOpen bool
	// misread is true if the rules changed after the first events were released.
	misread bool
	// compared is the outcome that was last compared with other readings, and
	// disagreement the result.
	compared     engine.Outcome
	disagreement string
	// question is set by askAtOnce.
	question string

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

// unsoundness returns the reason why a violation could be false, or nil.
func (c *Checker) unsoundness() *history.Error {
	op := c.account.NamesKey()
	if c.unsound != nil || c.alternative || op == nil {
		return c.unsound
	}
	msg := fmt.Sprintf("%s of %.60s may name a key: use --independent, or --reading scopes=ignored", op.F, op.Input)
	return &history.Error{Name: c.options.Name, Line: int(op.CallLine), Msg: msg}
}

// observe accounts for the current operation, which has completed. If it changes
// the meaning of earlier ones, the check starts again.
func (c *Checker) observe() (restarted bool, err error) {
	if c.alternative || c.status.Events <= c.observed {
		return false, nil
	}
	c.observed = c.status.Events
	if err := c.account.Observe(&c.current.Operation); err != nil {
		return false, err
	}
	return c.updateRules(), nil
}

// observeOpen accounts for the operations that are open when the history ends.
// Their arguments are evidence too: after enqueue(0), a result of 0 is a value,
// and does not stand for an empty queue.
func (c *Checker) observeOpen(open []*operation) (restarted bool, err error) {
	if c.alternative || c.observedOpen {
		return false, nil
	}
	c.observedOpen = true
	for _, op := range open {
		// Without an argument, an operation could only raise a question about
		// earlier events, which may be released and so cannot be checked again.
		if op.Input.IsNil() {
			continue
		}
		if err := c.account.Observe(&op.Operation); err != nil {
			return false, err
		}
	}
	return c.updateRules(), nil
}

// updateRules brings all readings in line with the account's evidence.
func (c *Checker) updateRules() (restarted bool) {
	if !c.rulesChanged() && !slices.ContainsFunc(c.others, (*Checker).rulesChanged) {
		return false
	}
	rules := c.account.Rules(nil, &c.answers)
	switch {
	case !c.keeps:
		c.misread = !c.fits(rules)
		c.branch()
	case !c.fits(rules):
		c.reread()
		return true
	}
	c.rules = rules
	return false
}

func (c *Checker) rulesChanged() bool {
	c.scratch = c.account.Rules(c.scratch[:0], &c.answers)
	return !slices.Equal(c.rules, c.scratch)
}

// fits reports whether rules treat the earlier operations as c did.
func (c *Checker) fits(rules []string) bool {
	return !c.misread && slices.EqualFunc(c.rules, rules[:len(c.rules)], func(was, is string) bool { return was == "" || was == is })
}

// compare checks the other readings of the events so far, unless an earlier
// violation has been confirmed.
func (c *Checker) compare(ctx context.Context, outcome engine.Outcome) {
	if c.alternative || c.compared == engine.Invalid && c.disagreement == "" {
		return
	}
	c.compared, c.disagreement = outcome, c.account.Compare(outcome, c.decider(ctx))
}

// adopt starts again if another convention explains the results of a counter.
func (c *Checker) adopt(ctx context.Context) bool {
	if c.alternative || !c.keeps || !c.account.Adopt(c.decider(ctx)) {
		return false
	}
	c.reread()
	return true
}

// reread starts again with the account's default answers.
func (c *Checker) reread() {
	c.answers, c.mayInfer = c.account.Default(), true
	c.rules = c.account.Rules(nil, &c.answers)
	c.restartAsUsual()
}

// decider returns a function that checks another reading of the events so far.
func (c *Checker) decider(ctx context.Context) func(account.Answers) (engine.Outcome, error) {
	return func(answers account.Answers) (engine.Outcome, error) {
		other := c.other(answers)
		switch {
		case c.keeps:
			other = c.fromStart(answers)
		case other == nil:
			return engine.Undecided, nil
		case !c.closed:
			other = other.fork(answers)
		}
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
	if err := c.unsoundness(); err != nil {
		s.Assumptions = append(s.Assumptions, history.Assumption{Text: "warning: " + err.Error()})
	}
	why := c.disagreement
	if c.compared != s.Outcome {
		why = c.account.Compare(s.Outcome, c.outcomeSoFar)
	}
	if why == "" && s.Outcome == engine.Valid {
		why = c.startDoubt()
	}
	if c.misread {
		why = "late results change the meaning of earlier ones: check the history without --follow, or for a counter use --reading add-results=new"
	}
	if why = cmp.Or(c.question, why); why != "" {
		s.Outcome, s.Why, s.Violations = engine.Undecided, why, nil
	}
}
