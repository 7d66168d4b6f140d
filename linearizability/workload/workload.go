package workload

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/account"
)

// Check verifies histories of one workload. Checks are stateless and safe for
// concurrent use.
type Check interface {
	// Name returns the name of the check on the command line.
	Name() string
	// Description returns the requirement of the check in one sentence.
	Description() string
	// Run checks h. It returns a *history.Error for an operation that it does
	// not understand, and another error for an invalid option.
	Run(h *history.History, o Options) (Verdict, error)
}

// Options change what checks require. The zero value has the defaults.
type Options struct {
	// Total is what the accounts of jepsen-bank must sum to. If nil, it is the
	// sum of the first read.
	Total *int64
	// NegativeBalances lets accounts of jepsen-bank be overdrawn.
	NegativeBalances bool
	// GroupSize is the number of keys that each read of long-fork reads. If 0
	// it is DefaultGroupSize.
	GroupSize int
	// AllowStale lets reads of set-full miss an element for a while after it
	// was added. If false, the set must be linearizable: Jepsen's option
	// :linearizable? true.
	AllowStale bool
}

// DefaultGroupSize is the group size of Jepsen's long-fork workload.
const DefaultGroupSize = 2

// MaxFindings is the maximum number of findings in a Verdict.
const MaxFindings = 32

// Verdict is what a check found.
type Verdict struct {
	// Outcome is Undecided if the history does not show enough for a verdict.
	// Why then gives the reason.
	Outcome engine.Outcome
	Why     string
	// Questions are what the user has to answer, if that is why it is Undecided.
	Questions []history.Question
	// Findings are the violations, at most MaxFindings, and Omitted counts the
	// rest. There are findings if and only if the Outcome is Invalid.
	Findings []Finding
	Omitted  int
	// Notes are sentences about observations that are not violations, at most
	// MaxFindings.
	Notes []string
	// Assumptions lists what the reader and the model dropped or guessed. The
	// outcome holds under these assumptions.
	Assumptions []history.Assumption
	// Stats count what the check has seen.
	Stats []Stat
}

// Finding is one violation.
type Finding struct {
	// Kind names the anomaly, such as "lost".
	Kind string
	// Sentence describes it, and names the operations by process and line.
	Sentence string
	// Ops are the operations that show it, as indices of History.Operations in
	// increasing order. In a store that starts empty, a history of these
	// operations alone has this violation too.
	Ops []int32
}

// Stat is a number with a name.
type Stat struct {
	Name  string
	Count int64
}

// check implements Check by the functions that it understands and by a function
// that judges the operations of one key.
type check struct {
	name        string
	description string
	functions   []string // nil if operations are known by their values
	untimed     bool     // the check does not depend on real time
	judge       func(*run) error
}

// checks are in alphabetical order.
var checks = []*check{
	&adyaG2, &broadcast, &causalReverse, &echo, &gCounter, &gSet, &jepsenBank, &jepsenCounter, &jepsenQueue, &jepsenSet, &kafka,
	&longFork, &pnCounter, &setFull, &totalQueue, &uniqueIDs,
}

// New returns the check of the given name. The error lists all names.
func New(name string) (Check, error) {
	for _, c := range checks {
		if c.name == name {
			return c, nil
		}
	}
	if name == "bank" {
		return nil, errors.New(`unknown workload check "bank": use "jepsen-bank" to check only totals, or model.New("bank", ...) to check each transfer too`)
	}
	return nil, fmt.Errorf("unknown workload check %q: expected one of %s", name, strings.Join(Names(), ", "))
}

// Names returns the names of all checks in alphabetical order.
func Names() []string {
	names := make([]string, len(checks))
	for i, c := range checks {
		names[i] = c.name
	}
	return names
}

func (c *check) Name() string        { return c.name }
func (c *check) Description() string { return c.description }

// Run checks each key separately. The outcome is Invalid if any key has a
// violation, and otherwise Undecided if any key is undecided.
func (c *check) Run(h *history.History, o Options) (Verdict, error) {
	if o.GroupSize < 0 {
		return Verdict{}, fmt.Errorf("group size %d: expected 1 or more, or 0 for the default of %d", o.GroupSize, DefaultGroupSize)
	}
	if o.GroupSize == 0 {
		o.GroupSize = DefaultGroupSize
	}
	if h.Untimed && !c.untimed {
		return Verdict{}, &history.Error{Name: h.Name, Msg: fmt.Sprintf("the history has no real-time order, which the check %s needs: expected invocations and completions", c.name)}
	}
	return c.runReadings(h, o)
}

// runReading checks one reading of a history, and marks the results that it examines.
func (c *check) runReading(a *account.Account, reading account.Reading, o Options, examined []bool) (Verdict, error) {
	h := reading.History
	clear(examined)
	skipped, doubtful, err := c.unknownOperations(h)
	if err != nil {
		return Verdict{}, err
	}
	keys, parts := c.split(h)
	var total Verdict
	if len(skipped) > 0 {
		total.Notes = []string{fmt.Sprintf("warning: skipped the operations %.40q, which this check does not know", skipped)}
	}
	total.Outcome = engine.Valid
	succeeded := false
	for i, key := range keys {
		r := &run{history: h, options: o, key: key, ops: parts[i], verdict: &total, account: a, answers: reading.Answers, examined: examined}
		succeeded = succeeded || slices.ContainsFunc(parts[i], func(i int32) bool { return r.op(i).Status == history.OK })
		if err := c.judge(r); err != nil {
			return Verdict{}, err
		}
		if slices.Contains(c.functions, "read") && len(r.completed("read")) == 0 {
			r.note("no read succeeded, so the history cannot show a violation")
		}
	}
	if len(total.Findings) > 0 && doubtful != nil {
		return Verdict{}, c.errUnknown(h, doubtful)
	}
	if len(total.Findings) > 0 {
		total.Outcome, total.Why = engine.Invalid, ""
	}
	if total.Outcome == engine.Valid && !succeeded {
		total.Outcome, total.Why = engine.Undecided, account.NothingSucceeded("operation")
	}
	if total.Outcome == engine.Valid && !slices.Contains(examined, true) && c.needsRead(h) {
		total.Outcome, total.Why = engine.Undecided, account.NothingSucceeded("read")
	}
	if why := c.unobserved(h); total.Outcome == engine.Valid && why != "" {
		total.Outcome, total.Why = engine.Undecided, why
	}
	return total, nil
}

// needsRead reports whether h is undecided without a successful read. A counter
// that no client tried to read passes, as elle-cli's tests expect.
func (c *check) needsRead(h *history.History) bool {
	if c == &jepsenCounter {
		return slices.ContainsFunc(h.Operations, func(op history.Operation) bool { return op.F == "read" })
	}
	return slices.Contains(c.functions, "read") || slices.Contains(c.functions, "dequeue")
}

// split returns the operations of each key, in the order in which the keys
// appear. It omits operations with an unknown function.
func (c *check) split(h *history.History) ([]history.Value, [][]int32) {
	var keys []history.Value
	var parts [][]int32
	index := map[history.Value]int{}
	for i := range h.Operations {
		op := &h.Operations[i]
		if !c.knows(op.F) {
			continue
		}
		at, seen := index[op.Key]
		if !seen {
			at = len(keys)
			index[op.Key] = at
			keys, parts = append(keys, op.Key), append(parts, nil)
		}
		parts[at] = append(parts[at], int32(i))
	}
	if len(keys) == 0 {
		keys, parts = []history.Value{history.Nil}, [][]int32{nil} // so that an empty history gets its verdict too
	}
	return keys, parts
}
