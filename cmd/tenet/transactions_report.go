package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/transaction"
	"github.com/tenet-go/tenet/linearizability/transaction/explain"
	"github.com/tenet-go/tenet/linearizability/transaction/isolation"
	"github.com/tenet-go/tenet/linearizability/transaction/page"
	"github.com/tenet-go/tenet/linearizability/transaction/proof"
	"github.com/tenet-go/tenet/linearizability/transaction/txn"
)

// transactionReport is the verdict on a history of transactions as this command
// prints it. Its JSON is an interface: fields may be added, but existing fields
// keep their meaning.
type transactionReport struct {
	File    string `json:"file"`
	Format  string `json:"format,omitempty"`
	Verdict string `json:"verdict"` // valid, invalid, unknown
	Model   string `json:"model"`
	// Consistency is the level that the verdict is about.
	Consistency string `json:"consistency"`
	// Asked is the name by which the user asked for that level, if it differs.
	Asked string `json:"asked,omitempty"`
	// Transactions counts the transactions that took effect.
	Transactions int `json:"transactions"`
	// Failed counts the transactions that failed. Unseen counts those with an
	// unknown outcome whose writes were not read.
	Failed    int  `json:"failed,omitempty"`
	Unseen    int  `json:"unseen,omitempty"`
	Sessions  int  `json:"sessions"`
	Ignored   int  `json:"ignored,omitempty"`
	Certified bool `json:"certified"`
	// Holds has the strongest levels that hold. Violated has the weakest levels
	// that do not hold.
	Holds       []string             `json:"holds,omitempty"`
	Violated    []string             `json:"violated,omitempty"`
	Undecided   []string             `json:"undecided,omitempty"`
	Levels      []levelReport        `json:"levels,omitempty"`
	Anomalies   []anomalyReport      `json:"anomalies,omitempty"`
	Omitted     int                  `json:"omitted,omitempty"`
	Why         string               `json:"why,omitempty"`
	Questions   []history.Question   `json:"questions,omitempty"`
	Note        string               `json:"note,omitempty"`
	Notes       []string             `json:"notes,omitempty"`
	Assumptions []history.Assumption `json:"assumptions,omitempty"`
	Page        string               `json:"page,omitempty"`
	Seconds     float64              `json:"seconds"`

	history  *txn.History
	findings []foundAnomaly
	lattice  []page.Level
	result   engine.Outcome
	command  string
}

// foundAnomaly is an anomaly that was found.
type foundAnomaly struct {
	proof.Finding
	// rulesOut is the name of the weakest level or guarantee that the anomaly
	// rules out.
	rulesOut string
	// asked is set if the anomaly rules out the level that the user asked for.
	asked bool
}

// levelReport is the outcome for one level.
type levelReport struct {
	Level     string `json:"level"`
	Verdict   string `json:"verdict"`
	Engine    string `json:"engine,omitempty"`
	Certified bool   `json:"certified"`
	Why       string `json:"why,omitempty"`
}

// anomalyReport is one anomaly.
type anomalyReport struct {
	Anomaly string `json:"anomaly"`
	// Elle is Elle's name for the anomaly, if it has one.
	Elle string `json:"elle,omitempty"`
	// RulesOut is the weakest level that the anomaly rules out.
	RulesOut string `json:"rulesOut"`
	Sentence string `json:"sentence"`
	// Transactions has the transactions of a cycle in the order of the cycle,
	// or those that the sentence mentions.
	Transactions []transactionOperation `json:"transactions,omitempty"`
	Cycle        []edgeReport           `json:"cycle,omitempty"`
	// Shortest says whether there is no shorter cycle of this anomaly.
	Shortest bool `json:"shortest,omitempty"`
	// Refutation distinguishes the possible orders of versions, if each order
	// has a cycle of its own.
	Refutation *refutationReport `json:"refutation,omitempty"`
}

// refutationReport distinguishes two cases: AFirst if A wrote Key before B, and
// BFirst if B wrote it before A. Or it is the cycle of a single case. A and B
// are places in the list of transactions.
type refutationReport struct {
	Cycle  []edgeReport      `json:"cycle,omitempty"`
	Key    string            `json:"key,omitempty"`
	A      int               `json:"a"`
	B      int               `json:"b"`
	AFirst *refutationReport `json:"aFirst,omitempty"`
	BFirst *refutationReport `json:"bFirst,omitempty"`
}

// transactionOperation is a transaction in a report.
type transactionOperation struct {
	Process int64 `json:"process"`
	// Client is the input's name for Process, if it differs.
	Client string `json:"client,omitempty"`
	// F and Key are set for single operations. A transaction has them in its
	// value.
	F          string         `json:"f,omitempty"`
	Key        *history.Value `json:"key,omitempty"`
	Value      history.Value  `json:"value"`
	Status     string         `json:"status"`
	CallLine   int32          `json:"callLine,omitempty"`
	ReturnLine int32          `json:"returnLine,omitempty"`
}

// edgeReport says why one transaction of a cycle comes before the next. From
// and To are places in the list of transactions, from 0.
type edgeReport struct {
	From   int    `json:"from"`
	To     int    `json:"to"`
	Reason string `json:"reason"`
	Key    string `json:"key,omitempty"`
	Why    string `json:"why"`
}

// newTransactionReport returns a report with the fields that all reports on
// transactions share.
func newTransactionReport(r *report, h *txn.History, outcome engine.Outcome, consistency string, findings []foundAnomaly) *transactionReport {
	t := &transactionReport{
		File: r.File, Format: r.Format, Model: r.Model, Verdict: outcome.String(), Consistency: consistency,
		Sessions: len(h.Sessions), Ignored: h.Source.Ignored, history: h, findings: findings, result: outcome, Notes: r.Notes, Assumptions: r.Assumptions, command: r.command,
	}
	for i := range h.Txns {
		switch txn := &h.Txns[i]; {
		case txn.Committed:
			t.Transactions++
		case txn.Status == history.Fail:
			t.Failed++
		default:
			t.Unseen++
		}
	}
	for i := range findings {
		t.Anomalies = append(t.Anomalies, newAnomalyReport(h, &findings[i]))
	}
	return t
}

// newLevelsReport returns the report for a verdict on isolation levels.
func newLevelsReport(r *report, v *transaction.Verdict) *transactionReport {
	var findings []foundAnomaly
	for i := range v.Findings {
		f := &v.Findings[i]
		findings = append(findings, foundAnomaly{f.Finding, v.Model.LevelName(f.RulesOut), v.Level.Implies(f.RulesOut)})
	}
	t := newTransactionReport(r, v.History, v.Outcome, v.Model.LevelName(v.Level), findings)
	t.Certified, t.Why, t.Omitted, t.Seconds = v.Certified, v.Why, v.Omitted, v.Elapsed.Seconds()
	t.Questions = v.Questions
	if v.Outcome == engine.Undecided {
		t.Why = whyOf(v.Why, v.Questions)
	}
	t.Holds, t.Violated, t.Undecided = names(v, v.Strongest()), names(v, v.Weakest()), names(v, v.Undecided())
	for i := range v.Levels {
		l := &v.Levels[i]
		t.Levels = append(t.Levels, levelReport{v.Model.LevelName(l.Level), l.Outcome.String(), l.Engine, l.Certified, l.Why})
		t.lattice = append(t.lattice, page.Level{Level: l.Level, Name: v.Model.LevelName(l.Level), Outcome: l.Outcome, Asked: l.Level == v.Level, Note: l.Why})
	}
	if v.Vacuous() {
		t.Undecided = nil
	}
	if slices.ContainsFunc(v.Findings, func(f transaction.Finding) bool { return f.Anomaly == isolation.GarbageRead }) && r.Format == string(format.AwditText) {
		t.Note = "as in AWDIT, keys in this format have no initial value; use --init 0 if they start as 0"
	}
	return t
}

// repeatableRead changes the report to one about DBCop's repeatable read.
func (t *transactionReport) repeatableRead(v *transaction.Verdict) {
	t.Consistency = transaction.RepeatableReadName
	if v.Outcome != engine.Valid || v.RepeatableRead() != engine.Invalid {
		return
	}
	t.result, t.Verdict = engine.Invalid, engine.Invalid.String()
	for i := range t.findings {
		t.findings[i].asked = t.findings[i].Anomaly == isolation.NonRepeatableRead
	}
}

// names returns the model's names for the levels.
func names(v *transaction.Verdict, levels []isolation.Level) []string {
	list := []string{}
	for _, l := range levels {
		list = append(list, v.Model.LevelName(l))
	}
	return list
}

func newAnomalyReport(h *txn.History, f *foundAnomaly) anomalyReport {
	a := anomalyReport{Anomaly: string(f.Anomaly), Elle: explain.Elle(&f.Finding), RulesOut: f.rulesOut, Sentence: f.Sentence, Shortest: f.Shortest}
	l := &anomalyList{history: h, report: &a}
	if story, err := explain.New(h, &f.Finding); err == nil {
		l.story = story
		for _, t := range story.Transactions() {
			l.place(t) // so that T1 in the sentences is the first one
		}
	}
	a.Cycle = l.edges(f.Cycle)
	a.Refutation = l.refutation(f.Refutation)
	for _, o := range f.Ops {
		l.place(o.Txn)
	}
	return a
}

// anomalyList numbers the transactions of an anomaly in the order in which they
// are added.
type anomalyList struct {
	history *txn.History
	report  *anomalyReport
	story   *explain.Story // nil if the anomaly cannot be explained
	txns    []int32
}

// place returns the place of a transaction in the report's list. It adds the
// transaction if needed.
func (l *anomalyList) place(t int32) int {
	if i := slices.Index(l.txns, t); i >= 0 {
		return i
	}
	l.txns = append(l.txns, t)
	source := l.history.Source.At(l.history.Txns[t].Source)
	o := transactionOperation{
		Process: source.Process, Value: source.Input, Status: source.Status.String(), CallLine: source.CallLine, ReturnLine: source.ReturnLine,
	}
	if source.Terms != nil {
		o.Client = source.Terms.Client
	}
	if source.Status == history.OK && !source.Output.IsNil() {
		o.Value = source.Output
	}
	if source.Input.Kind() != history.KindList || !source.Key.IsNil() {
		o.F, o.Key = source.F, &source.Key
	}
	l.report.Transactions = append(l.report.Transactions, o)
	return len(l.txns) - 1
}

func (l *anomalyList) edges(c proof.Cycle) []edgeReport {
	var edges []edgeReport
	for i := range c {
		e := &c[i]
		from := l.place(e.From)
		r := edgeReport{From: from, To: l.place(e.To), Reason: e.Reason.String()}
		if l.story != nil {
			r.Why = l.story.Sentence(e)
		}
		if e.FromOp != proof.None {
			r.Key = l.history.Keys[e.Key].String()
		}
		edges = append(edges, r)
	}
	return edges
}

func (l *anomalyList) refutation(r *proof.Refutation) *refutationReport {
	switch {
	case r == nil:
		return nil
	case r.Cycle != nil:
		return &refutationReport{Cycle: l.edges(r.Cycle)}
	}
	a := l.place(r.A)
	return &refutationReport{
		Key: l.history.Keys[r.Key].String(), A: a, B: l.place(r.B), AFirst: l.refutation(r.AFirst), BFirst: l.refutation(r.BFirst),
	}
}

func (t *transactionReport) headline() string {
	level := t.Consistency
	if t.Asked != "" {
		level = t.Asked + " = " + level
	}
	switch t.Verdict {
	case engine.Valid.String():
		return fmt.Sprintf("valid: %s holds (%s)", level, t.Model)
	case engine.Invalid.String():
		return fmt.Sprintf("VIOLATION: %s does not hold (%s)", level, t.Model)
	}
	return fmt.Sprintf("unknown: %s is undecided (%s)", level, t.Model)
}

// certification says how the verdict was certified.
func (t *transactionReport) certification() string {
	switch {
	case t.Verdict == engine.Undecided.String():
		return ""
	case !t.Certified:
		return "uncertified"
	case t.Verdict == engine.Valid.String():
		return "certified: an order was verified"
	}
	return "certified: an anomaly was verified"
}

// anomalyCounts returns the names of the anomalies that were found, each one
// once.
func (t *transactionReport) anomalyCounts() string {
	var order []string
	count := map[string]int{}
	elle := map[string]string{}
	for _, a := range t.Anomalies {
		if count[a.Anomaly]++; count[a.Anomaly] == 1 {
			order = append(order, a.Anomaly)
			if a.Elle != a.Anomaly {
				elle[a.Anomaly] = a.Elle
			}
		}
	}
	for i, name := range order {
		var more []string
		if n := count[name]; n > 1 {
			more = append(more, fmt.Sprint(n))
		}
		if elle[name] != "" {
			more = append(more, "Elle: "+elle[name])
		}
		if len(more) > 0 {
			order[i] = fmt.Sprintf("%s (%s)", name, strings.Join(more, ", "))
		}
	}
	if t.Omitted > 0 {
		order = append(order, fmt.Sprintf("and %d more", t.Omitted))
	}
	if len(order) > 0 && t.Verdict == engine.Valid.String() {
		order = append(order, "all allowed at this level")
	}
	return strings.Join(order, ", ")
}

// writeText prints the report as text.
func (t *transactionReport) writeText(w io.Writer, columns int) error {
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s\n", t.File, t.headline())
	line := func(name, text string) {
		if text != "" {
			fmt.Fprintf(&b, "  %-10s %s\n", name, text)
		}
	}
	line("anomalies", t.anomalyCounts())
	if len(t.Levels) > 0 && len(t.Violated) > 0 && len(t.Holds) == 0 && len(t.Undecided) == 0 {
		line("holds", "no level")
	}
	line("holds", strings.Join(t.Holds, ", "))
	line("violated", strings.Join(t.Violated, ", "))
	line("undecided", strings.Join(t.Undecided, ", "))
	line("why", t.Why)
	line("note", t.Note)
	for _, note := range t.Notes {
		line(noteLabel(note, t.Assumptions), note)
	}
	parts := []string{counted(t.Transactions, "transaction"), counted(t.Sessions, "session")}
	if t.Failed > 0 {
		parts = append(parts, fmt.Sprintf("%d failed", t.Failed))
	}
	if t.Unseen > 0 {
		parts = append(parts, fmt.Sprintf("%d of unknown outcome that no read observed", t.Unseen))
	}
	if t.Ignored > 0 {
		parts = append(parts, fmt.Sprintf("skipped %d non-client events", t.Ignored))
	}
	parts = append(parts, t.certification(), fmt.Sprintf("%.3f s", t.Seconds))
	line("checked", strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), ", "))
	line("page", t.Page)
	if _, err := io.WriteString(w, b.String()); err != nil {
		return err
	}
	return t.explain(w, columns)
}

// textFindings is the largest number of anomalies that are explained on a
// terminal. The page has more.
const textFindings = 5

// explain explains the anomalies that rule out the level that the user asked
// for, one of each name.
func (t *transactionReport) explain(w io.Writer, columns int) error {
	told := t.toTell(true)
	if len(told) == 0 {
		return nil
	}
	if _, err := io.WriteString(w, "\n"); err != nil {
		return err
	}
	return explain.Text(w, t.history, told, columns)
}

func (t *transactionReport) toTell(asked bool) []proof.Finding {
	var told []proof.Finding
	seen := map[isolation.Anomaly]bool{}
	for i := range t.findings {
		f := &t.findings[i]
		if len(told) < textFindings && !seen[f.Anomaly] && f.asked == asked {
			seen[f.Anomaly] = true
			told = append(told, f.Finding)
		}
	}
	return told
}

// page returns the content of the HTML page.
func (t *transactionReport) page() page.Page {
	p := page.Page{
		File: t.File, Model: t.Model, Asked: t.Consistency, Outcome: t.result, Reason: t.Why, Certified: t.certification(),
		History: t.history, Levels: t.lattice, Omitted: t.Omitted, Command: t.command,
	}
	p.Summary = []page.Field{{Name: "transactions", Value: fmt.Sprint(t.Transactions)}, {Name: "sessions", Value: fmt.Sprint(t.Sessions)}}
	for _, note := range notesOf(strings.Join(append([]string{t.Note}, t.Notes...), "\n")) {
		p.Summary = append(p.Summary, page.Field{Name: "note", Value: note})
	}
	if len(t.lattice) == 0 {
		p.Others = []page.Other{{Name: t.Consistency, Outcome: t.result, Note: t.Why}}
	}
	for i := range t.findings {
		f := &t.findings[i]
		p.Findings = append(p.Findings, page.Finding{Finding: f.Finding, RulesOut: f.rulesOut, Certified: "certified"})
	}
	return p
}
