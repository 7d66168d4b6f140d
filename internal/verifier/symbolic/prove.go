package symbolic

import (
	"context"
	"errors"
	"fmt"
	"go/token"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"golang.org/x/tools/go/ssa"

	"github.com/tenet-go/tenet/internal/verifier/smt"
	"github.com/tenet-go/tenet/internal/verifier/term"
)

// Options configure a proof.
type Options struct {
	// Run selects theorems and contracts by name, and Case their cases. If either is
	// set, the checks of the whole proof are left out.
	Run, Case *regexp.Regexp
	// Failures is the number of failures after which the proof stops.
	Failures int
	// Limit is the solver's limit for one obligation. See smt.Options.
	Limit int
	// Progress gets a line for each theorem, Details one for each case and each slow
	// obligation, and Script what the solver is asked. Each may be nil.
	Progress, Details, Script io.Writer
	// Examples asks for a counterexample with each failure.
	Examples bool
	// Cache may be nil.
	Cache *Cache
}

// DefaultLimit is about 20 seconds of work.
const DefaultLimit = 60_000_000

// The timeouts of an obligation's first and second attempt. A proof that needs the
// second may fail on a loaded machine; Details lists such obligations.
const (
	timeout      = 3 * time.Minute
	retryTimeout = 5 * time.Second
)

// pruneLimit is for questions whose answer only makes formulas smaller.
const pruneLimit = 500_000

func logf(w io.Writer, format string, args ...any) {
	if w != nil {
		fmt.Fprintf(w, format+"\n", args...)
	}
}

// prover proves the theorems of one package.
type prover struct {
	*Report
	Options
	ctx            context.Context
	pruner, solver *smt.Solver
}

// Prove proves the package's theorems and all contracts.
func (p *Program) Prove(ctx context.Context, o Options) (*Report, error) {
	pr := &prover{Report: newReport(p), Options: o, ctx: ctx}
	isWhole := o.Run == nil && o.Case == nil
	if isWhole && pr.closed {
		pr.live = map[liveBlock]*ssa.BasicBlock{}
	}
	for _, c := range p.claims() {
		if o.Run != nil && !o.Run.MatchString(c.name) {
			continue
		}
		if err := pr.theorem(c); err != nil || pr.enough() {
			return pr.Report, err
		}
	}
	if len(p.claims()) == 0 {
		return nil, fmt.Errorf("%s has no proof; see docs/check/code-proofs.md", p.source.Package)
	}
	if pr.Theorems == 0 {
		return nil, fmt.Errorf("%s has no such theorem; it has %s", p.source.Package, strings.Join(p.Theorems(), ", "))
	}
	if pr.Cases == 0 {
		return nil, fmt.Errorf("%s has no such case; -v lists the cases", p.source.Package)
	}
	if isWhole {
		pr.finish()
	}
	return pr.Report, nil
}

func (pr *prover) enough() bool { return len(pr.Report.Failures) >= max(pr.Options.Failures, 1) }

func (pr *prover) theorem(d claim) error {
	began, before, failures := time.Now(), pr.Counts, len(pr.Report.Failures)
	pr.Theorems++
	pr.Report.theorem, pr.name, pr.parameters = d.fn, d.name, d.body.Params
	if d.of != nil {
		pr.parameters = pr.parameters[1:] // the receiver is the declaration
	}
	end := site{d.fn.Pos(), "the end of " + d.name}
	pr.reached[end] = false
	for scripts := []script{nil}; len(scripts) > 0 && !pr.enough(); {
		others, err := pr.oneCase(d, scripts[len(scripts)-1], end)
		if err := errors.Join(pr.ctx.Err(), err); err != nil {
			return err
		}
		scripts = append(scripts[:len(scripts)-1], others...)
	}
	verdict := "ok  "
	switch {
	case pr.Cases == before.Cases:
		verdict = "skip" // no case matches
	case len(pr.Report.Failures) > failures:
		verdict = "FAIL"
	case !pr.reached[end] && pr.Case == nil:
		verdict = "FAIL"
		pr.Report.Failures = append(pr.Report.Failures, Failure{Theorem: d.name, Name: "the hypotheses contradict each other"})
	}
	logf(pr.Progress, "%s %-28s %3d cases %5d obligations %5d queries %6.1f s",
		verdict, d.name, pr.Cases-before.Cases, pr.Obligations-before.Obligations, pr.Queries-before.Queries, time.Since(began).Seconds())
	return nil
}

// oneCase executes and proves a case, and returns the scripts of further ones.
func (pr *prover) oneCase(d claim, picks script, end site) (others []script, err error) {
	began := time.Now()
	term.Reset()
	if pr.pruner, err = smt.Start(pr.ctx, smt.Options{Quantifiers: smt.Ignore, Limit: pruneLimit}); err != nil {
		return nil, err
	}
	x := pr.newExecutor(picks)
	x.wanted = commonPrefix(pr.Case)
	args := x.theorem(d)
	if len(x.picked) < len(x.script) {
		panic(diverged)
	}
	if !x.dead() {
		x.events = append(x.events, &event{kind: witness, formula: term.True, name: end.name, stack: []token.Pos{end.position}})
	}
	label, executed := strings.Join(x.label, "; "), time.Since(began)
	if err := pr.pruner.Close(); err != nil || pr.Case != nil && !pr.Case.MatchString(label) {
		return x.others, err
	}
	pr.Cases++
	err = pr.discharge(x, label, args)
	pr.refuseInnerAliases(x, label)
	logf(pr.Details, "     case %q: %d events, executed in %.1f s, solved in %.1f s", label, len(x.events), executed.Seconds(), (time.Since(began) - executed).Seconds())
	return x.others, err
}

// refuseInnerAliases adds the failures of innerAliases. They are no obligations:
// the facts from which the solver would prove those may be false.
func (pr *prover) refuseInnerAliases(x *executor, label string) {
	for _, reason := range x.innerAliases() {
		if pr.enough() {
			return
		}
		pr.Report.Failures = append(pr.Report.Failures, Failure{
			Theorem: pr.name,
			Case:    label,
			Name:    "the verifier cannot execute this: " + reason,
			Stack:   pr.program.describe(pr.Report.theorem.Pos()),
		})
	}
}

// commonPrefix returns a text with which all that a pattern matches begins.
func commonPrefix(pattern *regexp.Regexp) string {
	if pattern == nil || strings.Contains(pattern.String(), "|") {
		return ""
	}
	rest, anchored := strings.CutPrefix(pattern.String(), "^")
	unanchored, err := regexp.Compile(rest)
	if !anchored || err != nil {
		return ""
	}
	prefix, _ := unanchored.LiteralPrefix()
	return prefix
}

func (pr *prover) newExecutor(picks script) *executor {
	return &executor{
		program: pr.program, report: pr.Report, pruner: pr.pruner, script: picks, next: power(64),
		start: map[*place]*history{}, globals: map[*ssa.Global]*place{}, origins: map[*term.Term][]*term.Term{}, possible: map[*term.Term]bool{},
		known: knowledge{map[*term.Term][]*event{}, map[*term.Term][]*term.Term{}}, searches: map[[3]*term.Term]*term.Term{},
	}
}

// theorem executes a theorem or a contract, and returns its arguments.
func (x *executor) theorem(d claim) (args tuple) {
	x.frame = &frame{fn: x.program.function(d.fn)}
	for _, p := range x.report.parameters {
		args = append(args, x.unknown(p.Type(), x.fresh(p.Name())))
	}
	x.standalone = d.kind == "theorem"
	if d.kind == "contract" {
		x.proving, x.assuming = &wrapping{directive: d.directive, args: args, start: x.mark()}, true
	}
	x.attempt(func() value {
		x.beginRules()
		if d.isStep() {
			x.induce(d.directive, args)
			return nil
		}
		if d.of == nil {
			return x.inline(d.fn, args, nil, x.proving)
		}
		declared := x.declare(d.of)
		if x.dead() {
			return nil
		}
		return x.inline(d.body, append(tuple{declared}, args...), nil, nil)
	})
	return args
}

// discharge asks the solver about the events in order.
func (pr *prover) discharge(x *executor, label string, args tuple) (err error) {
	if pr.solver, err = smt.Start(pr.ctx, smt.Options{Quantifiers: smt.Triggers, Limit: pr.Limit, Timeout: timeout, Log: pr.Script}); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, pr.solver.Close()) }()
	known, told := pr.Cache.recall(), 0
	tell := func(until int) {
		assertFacts(pr.solver, x.events[told:until])
		told = until
	}
	for i, e := range x.events {
		switch {
		case pr.enough() || err != nil:
			return err
		case e.kind == iterationBegins:
			tell(i)
			e.iteration.scope = pr.solver.Push()
		case e.kind == iterationEnds:
			e.iteration.retire(pr.solver)
			told = e.iteration.begin // its other facts are told again
		case e.kind == fact:
			known.learn(e.formula)
		case e.kind == witness:
			if s := (site{e.stack[0], e.name}); !pr.reached[s] {
				pr.reached[s] = known.reachable(e.formula, func() bool {
					tell(i)
					return check(pr.solver, withAsides(x.events[:i], e.formula)) != smt.Unsat
				})
			}
		case e.kind != goal || i < x.proved && pr.Case == nil:
		case known.has(e.formula):
			pr.Cached++
		default:
			failures := len(pr.Report.Failures)
			tell(i)
			if err = pr.goal(x, i, label, args); err == nil && len(pr.Report.Failures) == failures {
				known.note(e.formula)
			}
		}
	}
	return err
}

func assertFacts(s *smt.Solver, events []*event) {
	for _, e := range events {
		switch {
		case e.kind != fact || e.retired:
		case e.hidden:
			s.AssertOpaque(e.formula)
		default:
			s.Assert(e.formula)
		}
	}
}

func check(s *smt.Solver, formula *term.Term) smt.Answer {
	defer s.PopTo(s.Push())
	s.Assert(formula)
	return s.Check()
}

// goal proves event i. If the triggers do not suffice, a new solver tries harder.
func (pr *prover) goal(x *executor, i int, label string, args tuple) (err error) {
	e, began := x.events[i], time.Now()
	pr.Queries++
	denial := term.Not(e.formula)
	if e.aside {
		denial = withAsides(x.events[:i], denial)
	}
	first := check(pr.solver, denial)
	answer := first
	if answer != smt.Unsat && answer != smt.Sat {
		s, err := pr.restart(x.events[:i], smt.Models)
		if err != nil {
			return err
		}
		answer = check(s, denial)
		if err := s.Close(); err != nil {
			return err
		}
	}
	if took := time.Since(began); took > time.Second/2 || first != answer {
		logf(pr.Details, "     %.1f s, %s, then %s: %s at %s", took.Seconds(), first, answer, e.name, pr.program.position(e.stack[0]))
	}
	if answer == smt.Unsat {
		return nil
	}
	f := Failure{Theorem: pr.name, Case: label, Name: e.name, Stack: slices.Compact(pr.program.describe(e.stack...)), Hints: pr.hints()}
	f.Answer = map[bool]string{true: "refuted", false: "not proved: " + string(first)}[answer == smt.Sat]
	if first != smt.Unknown && pr.Examples {
		f.Example = x.example(pr.solver, x.events[:i+1], args)
	}
	pr.Report.Failures = append(pr.Report.Failures, f)
	return nil
}

func (pr *prover) restart(events []*event, q smt.Quantifiers) (*smt.Solver, error) {
	s, err := smt.Start(pr.ctx, smt.Options{Quantifiers: q, Limit: pr.Limit, Timeout: retryTimeout, Seed: 1})
	if err != nil {
		return nil, err
	}
	assertFacts(s, events)
	return s, nil
}
