package transaction

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/account"
	"github.com/tenet-go/tenet/linearizability/transaction/certificate"
	"github.com/tenet-go/tenet/linearizability/transaction/dependency"
	"github.com/tenet-go/tenet/linearizability/transaction/execution"
	"github.com/tenet-go/tenet/linearizability/transaction/isolation"
	"github.com/tenet-go/tenet/linearizability/transaction/proof"
	"github.com/tenet-go/tenet/linearizability/transaction/saturate"
	"github.com/tenet-go/tenet/linearizability/transaction/solve"
	"github.com/tenet-go/tenet/linearizability/transaction/txn"
	"github.com/tenet-go/tenet/linearizability/transaction/version"
)

// Check decides which levels of isolation explain the history h. It returns an
// error if the options are wrong, or if an operation is not a transaction of
// the model (*history.Error). When the time or ctx ends, the verdict says what
// is known so far. A level is also undecided if the verdict is [Verdict.Vacuous], or if
// it depends on [Verdict.Questions], which [history.Readings] settles.
func Check(ctx context.Context, h *history.History, o Options) (*Verdict, error) {
	start := time.Now()
	level, err := o.level(!h.Untimed)
	if err != nil {
		return nil, err
	}
	if o.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, o.Timeout)
		defer cancel()
	}
	v, err := checkReadings(ctx, h, level, o)
	if err != nil {
		return nil, err
	}
	v.Elapsed = time.Since(start)
	return v, nil
}

// checkReading decides one reading of a history.
func checkReading(ctx context.Context, a *account.Account, r account.Reading, level isolation.Level, o Options) (*Verdict, error) {
	c := &check{options: o, table: newTable(o.Model.Levels(!r.History.Untimed))}
	c.doing("decoding")
	decoded, err := decode(a, r, txn.Options{Model: o.Model.decoded(), Init: o.Init, InitIfUnwritten: o.InitIfUnwritten})
	if err != nil {
		return nil, err
	}
	c.verdict = &Verdict{Model: o.Model, Level: level, History: decoded}
	c.run(ctx)
	c.conclude()
	c.verdict.missing = missingKind(decoded)
	if c.verdict.Vacuous() {
		for i := range c.verdict.Levels {
			c.verdict.doubt(i, account.NothingSucceeded(c.verdict.missing))
		}
	}
	return c.verdict, nil
}

// check is the state of one call of Check.
type check struct {
	options   Options
	verdict   *Verdict
	table     *table
	execution *execution.Execution
	orders    *version.Orders
	findings  *certificate.Findings // nil until there is a finding
	weak      *answer               // the one that decideWeak found
}

func (c *check) doing(what string) {
	if c.options.Progress != nil {
		c.options.Progress(what)
	}
}

// run decides the levels. It first uses single reads and the graph of
// dependencies, which cost little. Then it uses the engines for levels that are
// still undecided.
func (c *check) run(ctx context.Context) {
	c.doing("single reads")
	var found []proof.Finding
	c.execution, found = execution.New(c.verdict.History)
	c.refused(c.findAll("execution", found))
	c.orders, found = version.New(c.execution, c.options.Assume)
	c.refused(c.findAll("version", found))
	if c.decideWeak(ctx) {
		return
	}
	c.doing("dependencies")
	if ctx.Err() == nil {
		c.dependencies(ctx)
	}
	if c.decideAsked(ctx); c.options.OnlyLevel {
		return
	}
	for _, base := range []isolation.Base{isolation.Causal, isolation.ReadAtomic, isolation.MonotonicAtomicView} {
		c.decideBase(ctx, base, "saturate", c.saturate)
	}
	for _, base := range []isolation.Base{isolation.Serializable, isolation.SnapshotIsolation, isolation.ParallelSnapshotIsolation} {
		c.decideBase(ctx, base, "solve", c.solve)
	}
}

// decideWeak decides the level in the options if it is the only one wanted, is
// weak and holds. This needs no graph of dependencies. If the level does not
// hold, the dependencies explain it better.
func (c *check) decideWeak(ctx context.Context) bool {
	l := c.verdict.Level
	if !c.options.OnlyLevel || l.Base < isolation.MonotonicAtomicView || l.Base > isolation.Causal || !c.table.undecided(l) || ctx.Err() != nil {
		return false
	}
	c.doing(c.options.Model.LevelName(l))
	a := c.saturate(ctx, l)
	if a.outcome == engine.Valid {
		c.enter(l, "saturate", a)
	}
	c.weak = &a
	return a.outcome == engine.Valid
}

// decideAsked decides the level in the options. Unless only this level is
// wanted, it first decides levels that cost little, since this level may take
// all the time.
func (c *check) decideAsked(ctx context.Context) {
	l := c.verdict.Level
	switch {
	case l.Base >= isolation.ParallelSnapshotIsolation && c.options.OnlyLevel:
		c.decide(ctx, l, "solve", c.solve)
	case l.Base >= isolation.ParallelSnapshotIsolation:
		c.decideBase(ctx, isolation.Causal, "saturate", c.saturate)
		c.decide(ctx, l, "solve", c.solve)
	case c.options.OnlyLevel:
		c.decide(ctx, l, "saturate", c.saturate)
	}
}

// dependencies decides levels with the graph of dependencies.
func (c *check) dependencies(ctx context.Context) {
	a := dependency.Analyze(ctx, c.execution, c.orders, dependency.Options{})
	err := c.findAll("dependency", a.Findings)
	c.refused(err)
	for _, row := range slices.Backward(c.table.rows) {
		if !c.table.undecided(row.Level) {
			continue
		}
		l := row.Level
		switch holds := a.Holds(ctx, l); {
		case a.Outcome(l) == engine.Invalid && err != nil:
			c.table.why(l, err.Error())
		case a.Outcome(l) == engine.Invalid:
			c.enter(l, "dependency", answer{outcome: engine.Invalid})
		case holds != nil:
			c.enter(l, "dependency", answer{outcome: engine.Valid, holds: holds})
		case l.Base <= isolation.ReadCommitted || l.Base >= isolation.ParallelSnapshotIsolation:
			c.table.why(l, a.Why(l))
		}
	}
}

// decideBase decides the levels of one base, the strongest first.
func (c *check) decideBase(ctx context.Context, base isolation.Base, by string, decide decider) {
	for _, order := range []isolation.Order{isolation.RealTime, isolation.Session, isolation.Unordered} {
		c.decide(ctx, isolation.Level{Base: base, Order: order}, by, decide)
	}
}

// answer is the result of an engine for a level.
type answer struct {
	outcome  engine.Outcome
	holds    *proof.Holds
	findings []proof.Finding
	why      string
}

type decider func(context.Context, isolation.Level) answer

// decide lets an engine decide a level that is still undecided.
func (c *check) decide(ctx context.Context, l isolation.Level, by string, decide decider) {
	if !c.table.undecided(l) {
		return
	}
	if ctx.Err() != nil {
		c.table.why(l, "stopped: "+context.Cause(ctx).Error())
		return
	}
	c.doing(c.options.Model.LevelName(l))
	c.enter(l, by, decide(ctx, l))
}

// enter records an answer in the table, with its proof if that verifies.
func (c *check) enter(l isolation.Level, by string, a answer) {
	switch a.outcome {
	case engine.Valid:
		err := certificate.Holds(c.verdict.History, l, a.holds)
		if err != nil && !errors.Is(err, certificate.ErrTooLarge) {
			c.table.why(l, refusal(by, a.outcome, err).Error())
			return
		}
		c.table.holds(l, by, err == nil, a.holds)
		if err != nil && c.table.row(l).Outcome == engine.Valid {
			c.table.row(l).Why = "uncertified: " + err.Error()
		}
	case engine.Invalid:
		err := c.findAll(by, a.findings)
		switch {
		case !c.table.undecided(l):
		case err != nil:
			c.table.why(l, err.Error())
		default:
			c.table.violated(l, by, false)
			c.table.row(l).Why = a.why
		}
	default:
		c.table.why(l, a.why)
	}
}

// refusal returns the error for a proof that does not verify. The answer is
// then not used.
func refusal(by string, outcome engine.Outcome, err error) error {
	return fmt.Errorf("the result %q of package %s was refused (a bug in Tenet; please report it): %w", outcome, by, err)
}

// refused records the first refused finding in the verdict.
func (c *check) refused(err error) {
	if err != nil && c.verdict.Why == "" {
		c.verdict.Why = err.Error()
	}
}

func (c *check) saturate(ctx context.Context, l isolation.Level) answer {
	if c.weak != nil && l == c.verdict.Level {
		return *c.weak
	}
	r := saturate.Decide(ctx, c.execution, c.orders, l)
	return answer{r.Outcome, r.Holds, r.Findings, r.Why}
}

func (c *check) solve(ctx context.Context, l isolation.Level) answer {
	r := solve.Decide(ctx, c.execution, c.orders, l, solve.Options{})
	a := answer{outcome: r.Outcome, holds: r.Holds, why: r.Why}
	if r.Cycle != nil || r.Refutation != nil {
		a.findings = []proof.Finding{solved(l, &r)}
	}
	return a
}

// solved returns an anomaly whose proof is a solver's answer. The solver looked
// for an order of versions for one level, so its answer says nothing about
// weaker levels.
func solved(l isolation.Level, r *solve.Result) proof.Finding {
	anomaly := isolation.G2Item
	switch l.Base {
	case isolation.SnapshotIsolation:
		anomaly = isolation.GNonadjacent
	case isolation.ParallelSnapshotIsolation:
		anomaly = isolation.GSingle
	default:
	}
	f := proof.Finding{Anomaly: anomaly.Within(l.Order), Cycle: r.Cycle, Refutation: r.Refutation, Sentence: "whatever the order of versions is, dependencies are a cycle"}
	if r.Cycle != nil {
		f.Sentence = "dependencies are a cycle"
	}
	return f
}

// findAll records the anomalies whose proofs verify in the verdict, and the
// levels that they rule out in the table. The error is the first refusal.
func (c *check) findAll(by string, found []proof.Finding) (first error) {
	for i := range found {
		f := Finding{Finding: found[i]}
		level, known := isolation.RuledOut(f.Anomaly)
		err := fmt.Errorf("unknown anomaly %q", f.Anomaly)
		if known {
			if c.findings == nil {
				c.findings = certificate.NewFindings(c.verdict.History)
			}
			err = c.findings.Violated(level, &f.Finding, c.options.vouched()...)
		}
		if err != nil {
			first = cmp.Or(first, refusal(by, engine.Invalid, err))
			continue
		}
		f.RulesOut = c.named(level)
		c.verdict.Findings = append(c.verdict.Findings, f)
		c.verdict.Omitted += f.Omitted
		c.table.violated(level, by, true)
	}
	return first
}

// named returns the weakest level that has a name in the model and implies the
// given one.
func (c *check) named(l isolation.Level) isolation.Level {
	for _, row := range c.table.rows {
		if row.Level.Implies(l) {
			return row.Level
		}
	}
	return l
}

// conclude makes the verdict from the outcomes of the levels.
func (c *check) conclude() {
	v := c.verdict
	v.Levels = c.table.rows
	row := c.table.row(v.Level)
	v.Outcome, v.Certified = row.Outcome, row.Certified
	v.Why = cmp.Or(row.Why, v.Why)
	slices.SortStableFunc(v.Findings, func(a, b Finding) int {
		return cmp.Or(cmp.Compare(a.RulesOut.Base, b.RulesOut.Base), cmp.Compare(a.RulesOut.Order, b.RulesOut.Order), cmp.Compare(len(a.Cycle), len(b.Cycle)))
	})
	listed := map[isolation.Anomaly]int{}
	v.Findings = slices.DeleteFunc(v.Findings, func(f Finding) bool {
		listed[f.Anomaly]++
		return listed[f.Anomaly] > MaxFindings
	})
	for _, n := range listed {
		v.Omitted += max(0, n-MaxFindings)
	}
}
