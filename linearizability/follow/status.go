package follow

import (
	"fmt"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// Status is what a Checker knows.
type Status struct {
	// Outcome is Invalid if there is a violation; Valid if an order exists of
	// all that was checked; and otherwise Undecided: then Why says what is
	// missing.
	Outcome engine.Outcome
	Why     string
	// Questions are what the user has to answer, if that is why it is Undecided.
	Questions []history.Question
	// Model is the model that is checked, with its initial state. InitWhy
	// describes that state if it is not the one of the caller's model.
	Model   model.Model
	InitWhy string
	// Assumptions lists what the reader and the model dropped, and the stated answers. The
	// outcome holds under these assumptions.
	Assumptions []history.Assumption
	// Events counts the events of clients so far, and Ignored the others.
	Events, Ignored int64
	// Judged counts the events that were checked. After a violation, no more
	// events of its object are checked.
	Judged int64
	// Waiting is the number of events that wait to be checked: for operations to
	// complete, or for the next batch.
	Waiting int
	// Operations counts the operations invoked, and Open is the number of those
	// not completed.
	Operations int64
	Open       int
	// Succeeded counts the operations that returned ok.
	Succeeded int64
	// Unknown counts the operations whose completion says that their outcome is
	// unknown (:info).
	Unknown int64
	// GivenUp counts the operations whose outcomes count as unknown because too
	// many events waited for them, or too many operations were open at once.
	// Late counts those of them that completed nevertheless, so that a known
	// outcome does not count. Each of these may hide a violation.
	GivenUp, Late int64
	// Objects is the number of independent objects, and Configurations the
	// number of configurations that the searches hold.
	Objects, Configurations int
	// Violations are the violations found, at most one for each object: an
	// object is not checked beyond its first.
	Violations []*Violation
	// Doubts are like Violations, but of objects whose search did not keep all
	// configurations, so that the violation is likely, but not proven, or of
	// objects whose initial state may explain it.
	Doubts []*Violation

	vacuous bool
}

// Vacuous is like linearizability.Verdict.Vacuous.
func (s *Status) Vacuous() bool { return s.vacuous }

// Status returns what is known so far. It takes time in proportion to the
// number of objects.
func (c *Checker) Status() Status {
	s := c.status
	s.Open, s.Objects = len(c.pairing.open), len(c.objects)
	s.Waiting = len(c.toBeJudged)
	s.Outcome = engine.Valid
	for _, o := range c.objects {
		s.Waiting += len(o.queue) - o.head
		if o.stream == nil {
			continue
		}
		s.Configurations += o.stream.Configurations()
		if o.stream.Misses() {
			s.doubt("%sfrom event %d on, violations may be missed: the search needs more than %d configurations, "+
				"so operations of unknown outcome count as if they could happen any number of times", of(o.key), o.lostAt, c.options.Configurations)
		}
	}
	if len(s.Doubts) > 0 {
		s.doubt("%s", s.Doubts[0].Sentence)
	}
	if s.Late > 0 {
		s.doubt("%d operations count as of unknown outcome because they completed too late, after more than %d events of their object, "+
			"or were too many at once: violations may be missed", s.Late, c.options.Window)
	}
	if why := c.whyVacuous(); why != "" && s.Outcome == engine.Valid && len(s.Violations) == 0 {
		s.doubt("%s", why)
		s.vacuous = true
	}
	if len(s.Violations) > 0 {
		s.Outcome, s.Why = engine.Invalid, ""
	}
	c.qualify(&s)
	return s
}

// whyVacuous returns why the events so far show nothing about the system, or "".
func (c *Checker) whyVacuous() string {
	if !c.anyKnown {
		return c.account.NothingKnown()
	}
	return c.account.Unobserved()
}

func (s *Status) doubt(format string, args ...any) {
	if s.Outcome == engine.Valid {
		s.Outcome, s.Why = engine.Undecided, fmt.Sprintf(format, args...)
	}
}

// of names an object at the beginning of a sentence, if there are several.
func of(key history.Value) string {
	if key.IsNil() {
		return ""
	}
	return "key " + key.String() + ": "
}
