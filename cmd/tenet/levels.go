package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/transaction"
	"github.com/tenet-go/tenet/linearizability/transaction/causal"
	"github.com/tenet-go/tenet/linearizability/transaction/explain"
)

// allLevels stands for every consistency that a model has.
const allLevels = "all"

// severalLevels reports whether --consistency names more than one level.
func (f *checkFlags) severalLevels() bool {
	return f.consistency == allLevels || strings.Contains(f.consistency, ",")
}

// levelsReport is a table that says for several levels whether they hold.
type levelsReport struct {
	File   string `json:"file"`
	Format string `json:"format,omitempty"`
	Model  string `json:"model"`
	// Verdict is valid if all levels hold, and invalid if one does not.
	Verdict string     `json:"verdict"`
	Levels  []levelRow `json:"levels"`
	// The other fields are as in report.
	Questions   []history.Question   `json:"questions,omitempty"`
	Note        string               `json:"note,omitempty"`
	Notes       []string             `json:"notes,omitempty"`
	Assumptions []history.Assumption `json:"assumptions,omitempty"`
}

// levelRow is the verdict on one level.
type levelRow struct {
	Level     string `json:"level"`
	Verdict   string `json:"verdict"`
	Certified bool   `json:"certified"`
	// Anomaly is the anomaly that violates the level. Elle is Elle's name for
	// it.
	Anomaly string `json:"anomaly,omitempty"`
	Elle    string `json:"elle,omitempty"`
	// Why says why the level does not hold if no anomaly has a name, or why it
	// is undecided.
	Why string `json:"why,omitempty"`
}

// checkLevels checks several levels and returns the table of their verdicts.
func (f *checkFlags) checkLevels(ctx context.Context, command *cobra.Command, r *report, info format.Info) (printed, error) {
	if f.page != "" && f.page != "none" {
		return nil, fmt.Errorf("--page shows one verdict: expected one level for --consistency, got %s", f.consistency)
	}
	check := f.objectLevels
	if f.kind(r.Model) == kindTransactions {
		check = f.transactionLevels
	}
	t := &levelsReport{File: r.File, Format: r.Format, Model: r.Model}
	var err error
	if t.Levels, err = check(ctx, command, r, info); err != nil {
		return nil, err
	}
	if len(t.Levels) == 0 {
		return nil, fmt.Errorf("--consistency %q: expected at least one level", f.consistency)
	}
	t.Verdict, t.Note, t.Notes = engine.Valid.String(), r.Note, r.Notes
	t.Assumptions, t.Questions = r.Assumptions, r.Questions
	for _, worse := range []string{engine.Undecided.String(), engine.Invalid.String()} {
		if slices.ContainsFunc(t.Levels, func(l levelRow) bool { return l.Verdict == worse }) {
			t.Verdict = worse
		}
	}
	return t, nil
}

func (t *levelsReport) outcome() string { return t.Verdict }

func (t *levelsReport) questions() []history.Question { return t.Questions }

// writePage does nothing: a table of verdicts has no page.
func (*levelsReport) writePage(*checkFlags) error { return nil }

// asked returns the levels that --consistency asks for. there has all levels of
// the model.
func (f *checkFlags) asked(there []string) []string {
	if f.consistency == allLevels {
		return there
	}
	var names []string
	for name := range strings.SplitSeq(f.consistency, ",") {
		if name = strings.TrimSpace(name); name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// transactionLevels checks all levels of a model of transactions at once, and
// returns a row for each level that was asked for.
func (f *checkFlags) transactionLevels(ctx context.Context, command *cobra.Command, r *report, info format.Info) ([]levelRow, error) {
	m, err := transaction.ParseModel(r.Model)
	if err != nil {
		return nil, err
	}
	var there []string
	for _, l := range m.Levels(!r.history.Untimed) {
		there = append(there, m.LevelName(l))
	}
	if err := f.flagsApply(command, r.Model); err != nil {
		return nil, err
	}
	if f.onlyLevel {
		f.warn(command, "--only-level has no effect with several levels (--consistency %s)", f.consistency)
	}
	one := *f
	one.consistency, one.onlyLevel = "", false
	v, err := one.checkTransactions(ctx, command, r, info)
	if err != nil {
		return nil, err
	}
	var rows []levelRow
	for _, name := range f.asked(there) {
		one.consistency = name
		row, err := one.transactionLevel(v, name)
		if err != nil {
			return nil, err
		}
		one.noteLevel(r, m)
		rows = append(rows, row)
	}
	return rows, nil
}

// forLevel prefixes a note with the level that it is about.
func forLevel(name, note string) string {
	if note == "" {
		return ""
	}
	return name + ": " + note
}

func (f *checkFlags) transactionLevel(v *transaction.Verdict, name string) (levelRow, error) {
	repeatable := f.isRepeatableRead(v.Model)
	of := name
	if repeatable {
		of = "read-committed"
	}
	level, err := v.Model.ParseLevel(of)
	if err != nil {
		return levelRow{}, fmt.Errorf("--consistency: %w", err)
	}
	at := slices.IndexFunc(v.Levels, func(l transaction.LevelVerdict) bool { return l.Level == level })
	if at < 0 {
		return levelRow{}, fmt.Errorf("--consistency %s: the history has no times; choose a level that does not need real-time order", name)
	}
	known := &v.Levels[at]
	row := levelRow{Level: name, Verdict: known.Outcome.String(), Certified: known.Certified, Why: known.Why}
	breaks := func(i int) bool { return level.Implies(v.Findings[i].RulesOut) }
	switch {
	case repeatable && known.Outcome == engine.Valid && v.RepeatableRead() == engine.Invalid:
		row.Verdict = engine.Invalid.String()
		breaks = func(i int) bool { return v.Findings[i].Anomaly == "non-repeatable-read" }
	case known.Outcome != engine.Invalid:
		return row, nil
	}
	for i := range v.Findings { // of the anomalies that violate the level, the fewest weaker levels forbid the last one
		if breaks(i) {
			row.Anomaly, row.Elle = string(v.Findings[i].Anomaly), explain.Elle(&v.Findings[i].Finding)
		}
	}
	return row, nil
}

// objectLevels checks each consistency that was asked for. They share the time
// limit, so the cheap ones go first.
func (f *checkFlags) objectLevels(ctx context.Context, command *cobra.Command, r *report, info format.Info) ([]levelRow, error) {
	there := searchedLevels
	if slices.Contains(causalModels, r.Model) {
		there = objectConsistencies()
	}
	// The flags must apply to the first level, and to every causal one.
	for i, name := range f.asked(there) {
		one := *f
		if one.consistency = name; i == 0 || one.kind(r.Model) == kindCausal {
			if err := one.flagsApply(command, r.Model); err != nil {
				return nil, err
			}
		}
	}
	names := f.asked(there)
	rows, notes := make([]levelRow, len(names)), make([]string, len(names))
	sameStart := false // the model begins as the causal checks assume: nothing is inferred
	for _, name := range slices.SortedStableFunc(slices.Values(names), byCost) {
		one, of, at := *f, *r, slices.Index(names, name)
		one.consistency, of.Note = name, ""
		if row, ok := impliedViolation(name, rows); ok && sameStart {
			rows[at] = row
			continue
		}
		v, err := one.decideSoundly(ctx, command, &of, info)
		if err != nil {
			return nil, err
		}
		row, note := levelRow{Level: name, Verdict: of.Verdict, Certified: of.Certified, Why: cmp.Or(of.Reason, of.Why)}, of.Note
		if t, ok := v.(*transactionReport); ok {
			row, note = levelRow{Level: name, Verdict: t.Verdict, Certified: t.Certified, Why: t.Why}, t.Note
			if len(t.Anomalies) > 0 {
				row.Anomaly = t.Anomalies[0].Anomaly
			}
		}
		r.Questions = withQuestions(r.Questions, v.questions())
		r.Assumptions, sameStart = of.Assumptions, of.verdict != nil && of.Init == ""
		rows[at], notes[at], r.Notes = row, forLevel(name, note), of.Notes
	}
	r.Note = cmp.Or(r.Note, cmp.Or(notes...))
	return rows, nil
}

// searchedLevels are the consistencies that may take exponential time, the
// cheaper one first. The causal ones take polynomial time.
var searchedLevels = []string{linearizability.Linearizable.String(), linearizability.Sequential.String()}

func byCost(a, b string) int {
	return slices.Index(searchedLevels, a) - slices.Index(searchedLevels, b)
}

// impliedViolation returns the row for sequential consistency if a causal level,
// which it implies, is violated. A read of an unwritten value does not count:
// that value may be the model's initial one.
func impliedViolation(name string, rows []levelRow) (levelRow, bool) {
	weaker := slices.IndexFunc(rows, func(l levelRow) bool {
		return l.Verdict == engine.Invalid.String() && l.Anomaly != "" && l.Anomaly != string(causal.ThinAirRead)
	})
	if weaker < 0 || name != linearizability.Sequential.String() {
		return levelRow{}, false
	}
	why := fmt.Sprintf("it implies %s, which is violated", rows[weaker].Level)
	return levelRow{Level: name, Verdict: engine.Invalid.String(), Certified: rows[weaker].Certified, Why: why}, true
}

// verdictWords has the words for verdicts in the table.
var verdictWords = map[string]string{"valid": "holds", "invalid": "VIOLATED", "unknown": "undecided"}

func (t *levelsReport) writeText(w io.Writer, _ int) error {
	if _, err := fmt.Fprintf(w, "%s (%s):\n", t.File, t.Model); err != nil {
		return err
	}
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, l := range t.Levels {
		what := l.Anomaly
		if l.Elle != "" && l.Elle != l.Anomaly {
			what += " (Elle: " + l.Elle + ")"
		}
		if what == "" {
			what = l.Why
		}
		if _, err := fmt.Fprintln(table, strings.TrimRight(fmt.Sprintf("  %s\t%s\t%s", l.Level, verdictWords[l.Verdict], what), "\t")); err != nil {
			return err
		}
	}
	if err := table.Flush(); err != nil {
		return err
	}
	for _, note := range notesOf(strings.Join(append([]string{t.Note}, t.Notes...), "\n")) {
		if _, err := fmt.Fprintf(w, "  note: %s\n", note); err != nil {
			return err
		}
	}
	return nil
}
