package workload

import (
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/account"
)

// updates are the functions that change the system. By default, their results are not examined.
var updates = []string{"add", "broadcast", "enqueue", "insert", "transfer", "write"}

// runReadings checks h as the user has stated it. It asks if a question is open, or if only
// a used store explains a violation.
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
	usual, examined := a.Read(h), make([]bool, len(h.Operations))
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
	open := a.Questions()
	if open == nil && v.Outcome == engine.Invalid && a.DoubtsStart() {
		// The empty store blames the first reads of a used one, which may be right.
		if v, err = c.runReading(a, usual.IfInUse(), o, examined); err != nil {
			return Verdict{}, err
		}
		if v.Outcome != engine.Invalid {
			open = a.AskAboutOld()
		}
	}
	v.Assumptions = append(a.Assumptions(""), v.Assumptions...)
	if open != nil {
		return Verdict{Outcome: engine.Undecided, Why: account.Why(open), Questions: open, Assumptions: v.Assumptions}, nil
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
