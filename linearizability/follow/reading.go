package follow

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/account"
	"github.com/tenet-go/tenet/linearizability/model"
)

// reading is how far the account has seen the events of a Checker.
type reading struct {
	// observed is the number of events that the account has seen, and rules the
	// result of its Rules at that time.
	observed int64
	rules    []string
	scratch  []string // for the next rules
	// observedOpen is true once the account has the operations that never completed.
	observedOpen bool
	// misread is true if the rules changed after the first events were released.
	misread bool

	owners map[string]int64 // the process of each named client of a mutex
	// unsound, if not nil, is the reason why a violation could be false.
	unsound *history.Error
}

// admit applies the conventions that a check of a whole history applies by looking
// ahead. Where that is impossible, it refuses the event or a later violation.
func (c *Checker) admit(e *history.Event) error {
	if e.External {
		return nil
	}
	first, mayOwn := c.owners[e.Client]
	e.External = e.Client != "" && !mayOwn && c.account.SkipMaintenance(e.F, e.Value)
	if e.External || e.Type != history.EventInvoke {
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
	case c.model.Shape() == model.Register && namesKey(e):
		c.unsound = flaw("%s of %.60s names a key: use --independent", e.F, e.Value)
	}
	return nil
}

func namesKey(e *history.Event) bool {
	return e.Value.Len() > 1 && history.NamesKeys(&history.History{Operations: []history.Operation{{F: e.F, Key: e.Key, Input: e.Value}}})
}

// observe accounts for the current operation, which has completed. If it changes
// the meaning of earlier ones, the check starts again.
func (c *Checker) observe() (restarted bool, err error) {
	if c.status.Events <= c.observed {
		return false, nil
	}
	c.observed = c.status.Events
	if err := c.account.Observe(&c.current.Operation); err != nil {
		return false, err
	}
	return c.updateRules(), nil
}

// openOperations returns the operations without a completion, in the order of their calls.
func (c *Checker) openOperations() []*operation {
	return slices.SortedFunc(maps.Values(c.pairing.open), func(a, b *operation) int { return cmp.Compare(a.number, b.number) })
}

// observeOpen accounts for the operations that are open when the history ends.
// Their arguments are evidence too: after enqueue(0), a result of 0 is a value,
// and does not stand for an empty queue.
func (c *Checker) observeOpen(open []*operation) (restarted bool, err error) {
	if c.observedOpen {
		return false, nil
	}
	c.observedOpen = true
	for _, op := range open {
		if err := c.account.Observe(&op.Operation); err != nil {
			return false, err
		}
	}
	return c.updateRules(), nil
}

// updateRules begins again if the account now reads earlier operations in another way.
func (c *Checker) updateRules() (restarted bool) {
	c.scratch = c.account.Rules(c.scratch[:0])
	fits := slices.EqualFunc(c.rules, c.scratch[:len(c.rules)], func(was, is string) bool { return was == "" || was == is })
	c.rules, c.scratch = c.scratch, c.rules
	switch {
	case fits:
		return false
	case c.keeps:
		c.reread()
		return true
	}
	c.misread = true
	return false
}

// qualify adds the assumptions to a status, and withdraws its outcome if a question is open.
func (c *Checker) qualify(s *Status) {
	s.Assumptions = c.account.Assumptions(s.InitWhy)
	if c.model.Shape() == model.Revisions { // checking them needs the whole history in advance
		s.Assumptions = append(s.Assumptions, history.Assumption{Text: "results read at old revisions are correct: to check them, omit --follow"})
	}
	if c.unsound != nil {
		s.Assumptions = append(s.Assumptions, history.Assumption{Text: "warning: " + c.unsound.Error()})
	}

	s.Questions = c.account.Questions()
	if s.Questions == nil && len(s.Violations) == 0 {
		s.Questions = c.startQuestions
	}
	switch {
	case s.Questions != nil:
		s.Why = account.Why(s.Questions)
	case c.misread:
		s.Why = "late results change the meaning of earlier ones: check the history without --follow"
	default:
		return
	}
	s.Outcome = engine.Undecided
	s.Violations = nil
	s.vacuous = false
}
