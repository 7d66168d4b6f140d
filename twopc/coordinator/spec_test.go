package coordinator

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/config"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/twopc/coordinator/internal/decision"
)

// TestEachStepIsOneOfTheSpec checks each change of a branch or of the log, and each
// result, against Recovery.tla. The owner's step and the surveys are hidden: the
// check keeps all states of the spec that explain the trace so far.
func TestEachStepIsOneOfTheSpec(t *testing.T) {
	specs := recoverySpecs{}
	transactions, steps := 0, 0
	eachTransaction(t, sample.Of(100), func(txn *tracedTxn, events []event) error {
		if txn.note == decision.Unchanged {
			return nil // the spec leaves these out
		}
		r := specs.begin(t, len(txn.branches), txn.note == decision.HasDeputy)
		err := r.follow(txn, events)
		transactions++
		steps += r.steps
		return err
	})
	require.Greater(t, steps, 3*transactions)
	t.Logf("%d transactions, %d steps", transactions, steps)
}

func TestTheSpecRefusesWrongSteps(t *testing.T) {
	specs := recoverySpecs{}
	for name, wrong := range map[string]func(*specRun) error{
		"a commit without a record": func(r *specRun) error { return r.setBranch(0, "committed") },
		"an abort of the evidence":  func(r *specRun) error { return r.setBranch(0, "aborted") },
		"an early success":          func(r *specRun) error { return r.returns("committed") },
	} {
		r := specs.begin(t, 2, false)
		require.NoError(t, errors.Join(r.setBranch(0, "prepared"), r.setBranch(1, "prepared")))
		require.Error(t, wrong(r), name)
	}
}

// recoverySpec is the part of the state graph of Recovery.tla that was needed so far.
type recoverySpec struct {
	t         *testing.T
	evaluator *eval.Evaluator
	view      *eval.Expression
	initial   *specState
	states    map[string]*specState
}

type specState struct {
	state eval.State
	visible
	result string
	next   []*specState // nil until it is needed
}

// visible is what a trace shows of a state.
type visible struct {
	branches   [3]string
	log, copy  logEntry
	isRestored bool
}

// recoverySpecs has a spec for each configuration.
type recoverySpecs map[string]*recoverySpec

func (all recoverySpecs) begin(t *testing.T, branches int, hasDeputy bool) *specRun {
	constants := fmt.Sprintf("CONSTANTS Resources = {%s} First = 0 Recoverers = {1} Restoring = TRUE Faults = {%s} SPECIFICATION Spec",
		strings.Join([]string{"0", "1", "2"}[:branches], ", "), map[bool]string{true: `"forget"`}[hasDeputy])
	if all[constants] == nil {
		all[constants] = loadRecovery(t, constants)
	}
	s := all[constants]
	return &specRun{spec: s, visible: s.initial.visible, possible: []*specState{s.initial}}
}

func loadRecovery(t *testing.T, constants string) *recoverySpec {
	module, err := tla.LoadModule(spec.Files, "twopc/Recovery.tla")
	require.NoError(t, err)
	cfg, err := config.Parse("the test", []byte(constants))
	require.NoError(t, err)
	model, err := tla.Compile(module, cfg)
	require.NoError(t, err)
	parsed, err := module.Expr(`LET at(r) == IF r \in Resources THEN branch[r] ELSE "" IN
		<<at(0), at(1), at(2), log.incarnation, log.decision, copy.incarnation, copy.decision, result, restored>>`)
	require.NoError(t, err)
	s := &recoverySpec{t: t, states: map[string]*specState{}}
	s.view, err = model.Program.Expression("view", parsed)
	require.NoError(t, err)
	s.evaluator = model.Program.Evaluator(eval.Host{})
	var initial eval.State
	require.NoError(t, s.evaluator.Initial(func(state eval.State) bool {
		initial = slices.Clone(state)
		return false
	}))
	s.initial = s.intern(initial)
	return s
}

func (s *recoverySpec) intern(state eval.State) *specState {
	key := datum.Tuple(state).String()
	if s.states[key] == nil {
		view, err := s.evaluator.Value(s.view, state, nil)
		require.NoError(s.t, err)
		parts := datum.Values(view)
		text := func(i int) string { return parts[i].Text() }
		v := visible{[3]string{text(0), text(1), text(2)}, logEntry{text(3), text(4)}, logEntry{text(5), text(6)}, parts[8].Bool()}
		s.states[key] = &specState{state: state, visible: v, result: text(7)}
	}
	return s.states[key]
}

func (s *recoverySpec) successors(from *specState) []*specState {
	if from.next == nil {
		var states []eval.State
		require.NoError(s.t, s.evaluator.Next(from.state, func(_ int, state eval.State) bool {
			states = append(states, slices.Clone(state))
			return true
		}))
		for _, state := range states {
			from.next = append(from.next, s.intern(state))
		}
	}
	return from.next
}

// specRun follows one transaction.
type specRun struct {
	spec *recoverySpec
	visible
	possible []*specState // after the last visible step
	steps    int
}

// afterHiddenSteps returns the states that are possible now.
func (r *specRun) afterHiddenSteps() []*specState {
	all := slices.Clone(r.possible)
	known := map[*specState]bool{}
	for i := 0; i < len(all); i++ {
		for _, next := range r.spec.successors(all[i]) {
			if next.visible == r.visible && !known[next] {
				known[next] = true
				all = append(all, next)
			}
		}
	}
	return all
}

// show takes one step of the spec that leads to what is visible now, unless nothing
// has changed.
func (r *specRun) show(now visible) error {
	if now == r.visible {
		return nil
	}
	possible := map[*specState]bool{}
	for _, from := range r.afterHiddenSteps() {
		for _, next := range r.spec.successors(from) {
			if next.visible == now {
				possible[next] = true
			}
		}
	}
	if len(possible) == 0 {
		return fmt.Errorf("the spec has no step from %v to %v", r.visible, now)
	}
	r.visible, r.possible = now, slices.Collect(maps.Keys(possible))
	r.steps++
	return nil
}

func (r *specRun) setBranch(index int, state string) error {
	now := r.visible
	now.branches[index] = state
	return r.show(now)
}

func (r *specRun) setLog(entry logEntry) error {
	for _, step := range r.log.stepsTo(entry) {
		now := r.visible
		now.log = step
		if err := r.show(now); err != nil {
			return err
		}
	}
	return nil
}

func (r *specRun) returns(result string) error {
	r.possible = slices.DeleteFunc(r.afterHiddenSteps(), func(s *specState) bool { return s.result != result })
	if len(r.possible) == 0 {
		return fmt.Errorf("the spec does not allow the result %q in %v", result, r.visible)
	}
	r.steps++
	return nil
}

func (r *specRun) follow(txn *tracedTxn, events []event) error {
	// The spec begins when the incarnation is open.
	begins := slices.IndexFunc(events, func(e event) bool { return txn.entryIn(e.ledger).incarnation != "unknown" })
	isReplaced := false
	for _, e := range events[begins:] {
		// After a restore, events have the old log until the next process starts.
		if _, ok := e.what.(started); ok || !isReplaced {
			isReplaced = false
			if err := r.setLog(txn.entryIn(e.ledger)); err != nil {
				return err
			}
		}
		var err error
		switch now := r.visible; what := e.what.(type) {
		case backedUp:
			now.copy = now.log
			err = r.show(now)
		case restored:
			now.log, now.isRestored, isReplaced = now.copy, true, true
			err = r.show(now)
		case executed:
			if what.branch.txn == txn {
				err = r.setBranch(what.branch.index(), what.state)
			}
		case returned:
			if what.txn == txn.id && what.err == nil {
				err = r.returns("committed")
			} else if what.txn == txn.id && errors.Is(what.err, ErrAborted) {
				err = r.returns("aborted")
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}
