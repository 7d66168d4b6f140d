package check

// Verdict is the outcome of a check.
type Verdict uint8

// Verdicts. Their exit codes are those of TLC, except for Undecided, which
// TLC does not have.
const (
	// OK says that the check covered all that the model and the options ask for,
	// and found no error.
	OK Verdict = iota
	// AssumptionFalse says that an ASSUME is false, or an Assert in it fails.
	AssumptionFalse
	// Deadlock says that a state has no successor.
	Deadlock
	// InvariantViolated says that a state violates an invariant, or P of a
	// property []P.
	InvariantViolated
	// PropertyViolated says that a step violates [][A]_v, or an initial state a
	// property that is a state formula.
	PropertyViolated
	// AssertFailed says that an Assert failed in the next-state relation, in a
	// constraint, or in [][A]_v.
	AssertFailed
	// SpecFailed says that the specification cannot be evaluated: Init, Next, a
	// constraint, [][A]_v, or any formula in an initial state. It is also the
	// verdict if an ASSUME or a POSTCONDITION cannot be evaluated.
	SpecFailed
	// InvariantFailed says that an invariant cannot be evaluated in a state
	// that is not initial. This includes an Assert in it that fails.
	InvariantFailed
	// PostconditionFalse says that a POSTCONDITION is false, or an Assert in it
	// fails. Like TLC, it has the exit code of assumptions.
	PostconditionFalse
	// Undecided says that the check found no error, but is not whole. Either it
	// ended early, as Result.Limit says, or it has left Result.Unchecked.
	Undecided
	// TemporalViolated says that an infinite behavior violates a property.
	TemporalViolated
)

var verdicts = [...]struct {
	name string
	code int
}{
	OK:                 {"ok", 0},
	AssumptionFalse:    {"assumption false", 10},
	Deadlock:           {"deadlock", 11},
	InvariantViolated:  {"invariant violated", 12},
	PropertyViolated:   {"property violated", 13},
	AssertFailed:       {"assertion failed", 14},
	SpecFailed:         {"evaluation failed", 75},
	InvariantFailed:    {"evaluation of an invariant failed", 76},
	PostconditionFalse: {"postcondition false", 10},
	Undecided:          {"undecided", 16},
	TemporalViolated:   {"temporal property violated", 13},
}

// ExitCode returns the exit code for a command whose check ends with this verdict.
//
// Among the errors of the command tenet, 75 includes a missing next-state
// relation. 76 is for an invariant that cannot be evaluated in a non-initial
// state, or is not a state predicate. 150 includes syntax, name and level
// errors, and 151 a constant without a value or an undefined name. 255 includes
// a configuration that cannot be read, and a model that only one of two engines
// can check. A search that TLCSet("exit", TRUE) ends has 16.
func (v Verdict) ExitCode() int { return verdicts[v].code }

func (v Verdict) String() string { return verdicts[v].name }

// MarshalText returns the same text as String.
func (v Verdict) MarshalText() ([]byte, error) { return []byte(v.String()), nil }
