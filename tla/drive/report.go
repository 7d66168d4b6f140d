package drive

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/step"
	"github.com/tenet-go/tenet/tla/value"
)

// Result describes a test in which no path failed.
type Result struct {
	// Random reports that the model has more than MaxStates states. States,
	// Edges, Covered and Ambiguous are then 0.
	Random bool
	// States and Edges are the size of the model, without excluded actions. An
	// edge is a state, an action with its arguments, and a successor. Outcomes
	// that the projection does not distinguish count as one.
	States, Edges int
	// Covered counts the edges that the system took. It is below Edges only if
	// the spec has nondeterministic outcomes or initial states that the system
	// did not produce, or not often enough.
	Covered int
	// Ambiguous counts the calls that were not made because the projection does
	// not show whether they are enabled.
	Ambiguous int
	// Paths counts the systems that were created, and Steps the calls.
	Paths, Steps int
	// Calls counts the calls of each action.
	Calls map[string]int
	// Unreached are the actions whose function was never called, Unmapped those
	// that are not in Actions, and Excluded those that are mapped to nil.
	Unreached, Unmapped, Excluded []string
	// Omitted are the variables that State omits, which were not compared.
	Omitted []string
}

// String returns a summary on one line.
func (r *Result) String() string {
	text := fmt.Sprintf("covered %d of %d edges (%d states) in %d paths with %d steps", r.Covered, r.Edges, r.States, r.Paths, r.Steps)
	if r.Random {
		text = fmt.Sprintf("the model exceeds MaxStates: ran %d random paths with %d steps", r.Paths, r.Steps)
	}
	if r.Covered < r.Edges {
		text += "; the rest depend on nondeterministic outcomes that the system did not produce"
	}
	if r.Ambiguous > 0 {
		text += fmt.Sprintf("; skipped %d calls whose guards depend on variables that State omits", r.Ambiguous)
	}
	if len(r.Omitted) > 0 {
		text += "; did not compare " + strings.Join(r.Omitted, ", ")
	}
	if len(r.Excluded) > 0 {
		text += "; excluded " + strings.Join(r.Excluded, ", ")
	}
	return text
}

// Err returns an error if an action is unmapped or was never reached.
func (r *Result) Err() error {
	var errs []error
	if len(r.Unmapped) > 0 {
		errs = append(errs, fmt.Errorf("no function for %s: add one to Actions, or nil to exclude the action; "+
			"if it contains mapped actions, give its other branches their own definitions and map those", strings.Join(r.Unmapped, ", ")))
	}
	if len(r.Unreached) > 0 {
		errs = append(errs, fmt.Errorf("never reached %s: check the guards, constants and limits, "+
			"and that no enclosing definition is in Actions; or map the action to nil", strings.Join(r.Unreached, ", ")))
	}
	return errors.Join(errs...)
}

// Failure is a path on which the system does not conform to the spec.
type Failure struct {
	// Path has the steps, such as Put("a", 1). The failure occurred in or after
	// the last one.
	Path []string
	// Original is the length of the path before shrinking.
	Original int
	// Flaky reports that the path did not fail in the same way when run again.
	Flaky bool

	// Function is the action, or "New", "State" or "Close", whose function
	// returned Err or panicked at Stack. It is "" if the states differ.
	Function string
	Err      error
	Stack    string

	// Variables are those that differ from the closest state that the spec
	// allows. Differences describes their parts, one in each line.
	Variables, Differences []string

	calls    []*call
	outcomes int
	quotes   bool // a variable differs only in strings and model values
}

// compare finds the outcome with the fewest differences from the state.
func (f *Failure) compare(state value.State, outcomes []*outcome) {
	f.outcomes = len(outcomes)
	unquoted := func(v value.Value) string { return strings.ReplaceAll(v.String(), `"`, "") }
	for _, o := range outcomes {
		var variables, differences []string
		quotes := false
		for i, want := range o.view.Elements() {
			if name, got := state.Names()[i], state.Values()[i]; got != want {
				variables, quotes = append(variables, name), quotes || unquoted(got) == unquoted(want)
				differences = append(differences, step.Differences(name, datum.FromValue(got), datum.FromValue(want), "the spec has")...)
			}
		}
		if f.Variables == nil || len(differences) < len(f.Differences) {
			f.Variables, f.Differences, f.quotes = variables, differences, quotes
		}
	}
}

// Unwrap returns Err.
func (f *Failure) Unwrap() error { return f.Err }

// Error returns the report: the cause, the path, and how to replay it.
func (f *Failure) Error() string {
	where := "in the initial state"
	if n := len(f.Path); n > 0 {
		where = fmt.Sprintf("at step %d, %s", n, f.Path[n-1])
	}
	var lines []string
	add := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	if f.Err != nil {
		add("%s failed %s: %v", f.Function, where, f.Err)
	} else {
		add("the system differs from the spec %s:\n  %s", where, strings.Join(f.Differences, "\n  "))
	}
	if f.outcomes > 1 {
		add("  (compared with the closest of %d states that the spec allows)", f.outcomes)
	}
	if f.quotes {
		add("  (a string is not a model value: use value.ModelName or the tag option model)")
	}
	if f.Stack != "" {
		add("%s", f.Stack)
	}
	if f.Original > len(f.Path) {
		add("path, shrunk from %d steps:", f.Original)
	} else if len(f.Path) > 0 {
		add("path:")
	}
	replay := "t"
	for i, label := range f.Path {
		add("%3d. %s", i+1, label)
		if strings.Contains(label, `"`) && strconv.CanBackquote(label) {
			replay += ", `" + label + "`"
		} else {
			replay += ", " + strconv.Quote(label)
		}
	}
	if f.Flaky {
		add("this path did not fail in the same way when run again")
	}
	add("replay: driver.Replay(%s)", replay)
	return strings.Join(lines, "\n")
}
