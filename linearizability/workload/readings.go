package workload

import (
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/account"
)

// updates are the functions that change the system. By default, their results are not examined.
var updates = []string{"add", "broadcast", "enqueue", "insert", "transfer", "write"}

// runReadings checks the default reading of h, and compares its outcome with those
// of the other readings that h supports.
func (c *check) runReadings(h *history.History, o Options) (Verdict, error) {
	if h.Anonymous && c == &kafka {
		return Verdict{}, account.NoClients(h, c.name)
	}
	if _, _, err := c.unknownOperations(h); err != nil {
		return Verdict{}, err
	}
	a, h, err := account.Of(h, account.Subject{Updates: updates, Counter: c.isCounter()})
	if err != nil {
		return Verdict{}, err
	}
	usual, examined := a.Read(h, a.Default()), make([]bool, len(h.Operations))
	v, err := c.runReading(a, usual, o, examined)
	if err != nil {
		return Verdict{}, err
	}
	for i := range examined {
		if !examined[i] {
			a.Unexamined(&usual.History.Operations[i])
		}
	}
	if c == &jepsenBank && o.Total == nil {
		a.Assume(0, "the first read shows the total; --total sets it")
	}
	shown := usual
	why := a.Compare(v.Outcome, func(answers account.Answers) (engine.Outcome, error) {
		reading := a.Read(h, answers)
		other, err := c.runReading(a, reading, o, examined)
		// The default reading blames the first reads of a used store, which may be right.
		if answers == usual.Answers.IfInUse() && other.Outcome == engine.Invalid {
			v, shown = other, reading
		}
		return other.Outcome, err
	})
	v.Assumptions = append(a.Assumptions(shown), v.Assumptions...)
	if why != "" {
		v.Outcome, v.Why, v.Findings, v.Omitted = engine.Undecided, why, nil, 0
	}
	return v, nil
}

// ignoreElement lists the first element of a read that the check cannot relate to
// an update.
func (r *run) ignoreElement(read int32, v history.Value) {
	if len(r.verdict.Assumptions) == 0 {
		text := "the check ignores elements that were never added, such as " + brief(v)
		r.verdict.Assumptions = []history.Assumption{{Text: text, Line: int(r.op(read).ReturnLine)}}
	}
}

// result returns the result of operation i for the check to examine. The verdict
// lists the results that no check has asked for.
func (r *run) result(i int32) history.Value {
	r.examined[i] = true
	return r.op(i).Output
}
