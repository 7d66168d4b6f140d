package check

import (
	"encoding/json"
	"time"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/syntax"
)

// Result is the result of a check.
type Result struct {
	Verdict Verdict `json:"verdict"`
	// Complete reports whether all reachable states were visited. If they were
	// not, and no error was found, Limit says why. A simulation that took all
	// its walks has no Limit.
	Complete bool   `json:"complete"`
	Limit    string `json:"limit,omitempty"`
	// Checkpoint is the directory from which the search can be resumed, if it
	// has a checkpoint.
	Checkpoint string `json:"checkpoint,omitempty"`
	// Property is the name of the invariant, property, assumption or constraint
	// that is violated or cannot be evaluated. File and Span are its place.
	Property string      `json:"property,omitempty"`
	File     string      `json:"-"`
	Span     syntax.Span `json:"-"`
	// Err is the error of the evaluation, if the evaluation failed.
	Err error `json:"-"`
	// Trace leads from an initial state to the error that was found. TraceNote
	// says what is wrong with the trace itself, if anything is.
	Trace     []Step `json:"trace,omitempty"`
	TraceNote string `json:"traceNote,omitempty"`
	// Loop is set for TemporalViolated: the last state of Trace is also its state
	// number Loop, counted from 1, and the steps between them repeat forever. If
	// there are none, the behavior stutters.
	Loop int `json:"loop,omitempty"`

	Stats   Stats         `json:"stats"`
	Actions []ActionStats `json:"actions,omitempty"`
	// Unchecked describes what the model asks for and the run has not checked,
	// each with a remedy. It is set only if the run has found no error, and would
	// have passed otherwise. The verdict is then Undecided.
	Unchecked []string `json:"unchecked,omitempty"`
	// Warnings name the parts of the model that a complete search checked in
	// vain, and the parts that were left out on request.
	Warnings []string `json:"warnings,omitempty"`
	// Collision is set for complete searches.
	Collision *Collision `json:"collision,omitempty"`
	// Simulation is set by Simulate.
	Simulation *SimulationStats `json:"simulation,omitempty"`

	variables []string
}

// MarshalJSON adds the text of the error and the text of the place.
func (r *Result) MarshalJSON() ([]byte, error) {
	type plain Result
	out := struct {
		*plain
		ExitCode int    `json:"exitCode"`
		Error    string `json:"error,omitempty"`
		Place    string `json:"place,omitempty"`
	}{plain: (*plain)(r), ExitCode: r.Verdict.ExitCode()}
	if r.Err != nil {
		out.Error = r.Err.Error()
	}
	out.Place = where(r.File, r.Span)
	return json.Marshal(out)
}

// Stats are the numbers of a search, counted as in TLC.
type Stats struct {
	Initial   int64         `json:"initial"`   // states that Init yielded
	Generated int64         `json:"generated"` // states that Init and Next yielded
	Distinct  int64         `json:"distinct"`
	Queue     int64         `json:"queue"`             // distinct states that were not expanded
	Depth     int           `json:"depth"`             // length in states of the longest of all shortest behaviors to a state, at least 1
	Spilled   int64         `json:"spilled,omitempty"` // queued states that were written to disk
	Duration  time.Duration `json:"-"`                 // in seconds in JSON
}

// MarshalJSON writes the duration in seconds.
func (s Stats) MarshalJSON() ([]byte, error) {
	type plain Stats
	return json.Marshal(struct {
		plain
		Seconds float64 `json:"seconds"`
	}{plain(s), s.Duration.Seconds()})
}

// ActionStats counts the states that an action yielded.
type ActionStats struct {
	Name      string      `json:"name"`
	File      string      `json:"-"`
	Span      syntax.Span `json:"-"`
	Generated int64       `json:"generated"`
	Distinct  int64       `json:"distinct"` // the states that were new
}

// Step is a state of a behavior.
type Step struct {
	// Action is the name of the action that led here, "" for an initial state.
	Action string
	File   string
	Span   syntax.Span
	State  eval.State
	// Alias is the value of ALIAS in this state, or zero.
	Alias datum.Datum

	variables []string
}

// stepJSON is the JSON form of a Step. Values are written as TLA+ expressions.
type stepJSON struct {
	Action string            `json:"action,omitempty"`
	Place  string            `json:"place,omitempty"`
	State  map[string]string `json:"state"`
	Alias  string            `json:"alias,omitempty"`
}

// MarshalJSON writes the state as an object of TLA+ expressions.
func (s Step) MarshalJSON() ([]byte, error) {
	out := stepJSON{Action: s.Action, State: map[string]string{}}
	if s.Action != "" {
		out.Place = where(s.File, s.Span)
	}
	for i, v := range s.State {
		out.State[s.variables[i]] = v.String()
	}
	if !s.Alias.IsZero() {
		out.Alias = s.Alias.String()
	}
	return json.Marshal(out)
}

// Collision estimates the probability that two states were confused because
// they have the same fingerprint.
type Collision struct {
	// Optimistic is calculated from the numbers of states, as if fingerprints
	// were random.
	Optimistic float64 `json:"optimistic"`
	// Actual is the inverse of the least distance between two fingerprints. As
	// in TLC, it is not computed, and is 0, if Optimistic is below 1e-10.
	Actual float64 `json:"actual,omitempty"`
}

func collision(generated, distinct int64, fps *seen) (*Collision, error) {
	c := &Collision{Optimistic: float64(distinct) * float64(generated-distinct) / (1 << 64)}
	if c.Optimistic < 1e-10 {
		return c, nil
	}
	least, err := fps.closest()
	if least > 0 {
		c.Actual = 1 / float64(least)
	}
	return c, err
}
