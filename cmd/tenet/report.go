package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"golang.org/x/term"

	"github.com/tenet-go/tenet/internal/check/digits"
	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/page"
)

// report is the verdict on a history as this command prints it. Its JSON is an
// interface: fields may be added, but existing fields keep their meaning.
type report struct {
	File    string `json:"file"`
	Format  string `json:"format,omitempty"`
	Verdict string `json:"verdict"` // valid, invalid, unknown
	Model   string `json:"model"`
	// Consistency is the consistency that was checked: linearizable or
	// sequential. It is empty for workload checks.
	Consistency string `json:"consistency,omitempty"`
	Engine      string `json:"engine,omitempty"`
	Operations  int    `json:"operations"`
	Objects     int    `json:"objects,omitempty"`
	// Ignored counts events that do not belong to clients.
	Ignored   int  `json:"ignored,omitempty"`
	Certified bool `json:"certified"`
	// Init says why the initial value is not the default.
	Init string `json:"init,omitempty"`
	// Reason says why the history is in violation. Why explains the other
	// verdicts.
	Reason string `json:"reason,omitempty"`
	Why    string `json:"why,omitempty"`
	// Questions are what the user has to answer, if that is why there is no verdict.
	Questions []history.Question `json:"questions,omitempty"`
	// Anomaly names the known anomaly that explains the violation, if one does.
	Anomaly string `json:"anomaly,omitempty"`
	// Note qualifies the verdict: it names a flag with which the violation
	// disappears, or a difference from another checker.
	Note string `json:"note,omitempty"`
	// Notes lists what was skipped or ignored in the input.
	Notes []string `json:"notes,omitempty"`
	// Assumptions has the notes on which the verdict and its certificate rest.
	Assumptions []history.Assumption `json:"assumptions,omitempty"`
	// Key is the object that is in violation, if there are several objects.
	Key string `json:"key,omitempty"`
	// OtherKeys are the further objects for which --all has found no order. Only the
	// violation in Key is certified.
	OtherKeys []string `json:"otherKeys,omitempty"`
	// Earliest is the first operation after which no valid order exists.
	Earliest *operation `json:"earliest,omitempty"`
	// Witness lists the operations that prove the violation.
	Witness  []operation      `json:"witness,omitempty"`
	States   []string         `json:"states,omitempty"`
	Findings []finding        `json:"findings,omitempty"`
	Omitted  int              `json:"omitted,omitempty"`
	Stats    map[string]int64 `json:"stats,omitempty"`
	Page     string           `json:"page,omitempty"`
	Seconds  float64          `json:"seconds"`

	// timeScale is the history.History.TimeScale of a stream.
	timeScale int64

	history  *history.History
	verdict  *linearizability.Verdict
	stats    []stat
	evidence []int32
	pending  map[int32]bool
	earliest int32
	command  string
}

// operation is an operation in a report.
type operation struct {
	Process int64 `json:"process"`
	// Client and Word are the input's names for Process and F, if they differ.
	Client     string        `json:"client,omitempty"`
	Word       string        `json:"word,omitempty"`
	F          string        `json:"f"`
	Input      history.Value `json:"input"`
	Output     history.Value `json:"output"`
	Status     string        `json:"status"`
	CallLine   int32         `json:"callLine,omitempty"`
	ReturnLine int32         `json:"returnLine,omitempty"`
	// Pending is true if the operation is treated as one that has not returned.
	Pending bool `json:"pending,omitempty"`
}

// finding is an error that a workload check found.
type finding struct {
	Kind       string      `json:"kind"`
	Sentence   string      `json:"sentence"`
	Operations []operation `json:"operations,omitempty"`
}

type stat struct {
	name  string
	count int64
}

// note adds a note about the input, unless the report has it.
func (r *report) note(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(r.Notes, text) {
		r.Notes = append(r.Notes, text)
	}
}

// assume adds the assumptions of a verdict. They keep their order, and come before
// the notes that only describe the input.
func (r *report) assume(assumptions []history.Assumption) {
	for _, a := range assumptions {
		if !slices.Contains(r.Assumptions, a) {
			r.Assumptions = append(r.Assumptions, a)
		}
		if a.Text != r.Init { // which has a line of its own
			r.note("%s", a)
		}
	}
	rank := func(note string) int {
		if at := slices.IndexFunc(r.Assumptions, func(a history.Assumption) bool { return a.String() == note }); at >= 0 {
			return at
		}
		return len(r.Assumptions)
	}
	r.Notes = slices.Clone(r.Notes) // the reports of several levels share them
	slices.SortStableFunc(r.Notes, func(a, b string) int { return rank(a) - rank(b) })
}

// noteLabel returns the label of a note in the text of a report.
func noteLabel(note string, assumptions []history.Assumption) string {
	if slices.ContainsFunc(assumptions, func(a history.Assumption) bool { return a.String() == note }) {
		return "assumes"
	}
	return "input"
}

// notesOf splits format.Info.Notes.
func notesOf(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == '\n' })
}

func (r *report) operation(i int32) operation {
	op := &r.history.Operations[i]
	terms := cmp.Or(op.Terms, &history.Terms{})
	return operation{
		Client: terms.Client, Word: terms.Word,
		Process: op.Process, F: op.F, Input: op.Input, Output: op.Output, Status: op.Status.String(),
		CallLine: op.CallLine, ReturnLine: op.ReturnLine, Pending: r.pending[i],
	}
}

func (r *report) operations(ops []int32) []operation {
	var list []operation
	for _, i := range ops {
		list = append(list, r.operation(i))
	}
	return list
}

// fill sets the fields of the report from the verdict of linearizability.Check.
func (r *report) fill(v *linearizability.Verdict) {
	r.verdict, r.history = v, cmp.Or(v.History, r.history)
	r.Verdict, r.Engine, r.Operations, r.Objects = v.Outcome.String(), v.EnginesUsed(), v.Operations, len(v.Parts)
	r.Consistency = v.Consistency.String()
	r.Ignored, r.Certified, r.Init, r.Why, r.Seconds = r.history.Ignored, v.Certified, v.InitWhy, whyOf(v.Why, v.Questions), v.Elapsed.Seconds()
	r.Questions = v.Questions
	r.earliest = -1
	r.assume(v.Assumptions)
	if v.Failed == nil {
		return
	}
	r.Engine = v.Failed.Engine
	if v.Failed.Key != history.Nil {
		r.Key = v.Failed.Key.String()
	}
	r.Reason = "no order of the operations explains their results"
	if e := v.Explanation; e != nil {
		r.Reason, r.States, r.earliest = e.Sentence, e.StatesBefore, e.Earliest
		earliest := r.operation(e.Earliest)
		r.Earliest = &earliest
		if e.Anomaly != nil {
			r.Anomaly = e.Anomaly.Name
		}
		r.noteFailedWriter(&r.history.Operations[e.Earliest])
	}
	if w := v.Failed.Witness; w != nil {
		r.evidence, r.pending = w.Ops, map[int32]bool{}
		for _, i := range w.Ops {
			r.pending[i] = r.history.Operations[i].Return > w.Cut
		}
		r.Witness = r.operations(w.Ops)
	}
}

// width returns the number of columns if w is a terminal, otherwise 0.
func width(w io.Writer) int {
	if f := asTerminal(w); f != nil {
		if columns, _, err := term.GetSize(int(f.Fd())); err == nil {
			return columns
		}
	}
	return 0
}

// writeText prints the report as text.
func (r *report) writeText(w io.Writer, columns int) error {
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s\n", r.File, r.headline())
	line := func(name, text string) {
		if text != "" {
			fmt.Fprintf(&b, "  %-10s %s\n", name, text)
		}
	}
	if len(r.Findings) == 0 {
		line("reason", r.Reason)
	}
	for _, f := range r.Findings {
		line(f.Kind, f.Sentence)
	}
	if r.Omitted > 0 {
		line("", fmt.Sprintf("and %d more", r.Omitted))
	}
	line("also", describeOtherKeys(r.OtherKeys))
	line("why", r.Why)
	line("initial", r.Init)
	line("note", r.Note)
	for _, note := range r.Notes {
		line(noteLabel(note, r.Assumptions), note)
	}
	line("checked", r.checked())
	for _, s := range r.stats {
		line("", fmt.Sprintf("%d %s", s.count, s.name))
	}
	if r.Page != "" {
		line("page", r.Page)
	}
	if r.Verdict == "invalid" && len(r.evidence) > 0 {
		b.WriteByte('\n')
		p := r.page()
		p.Columns = max(columns, 0)
		if p.Columns < 60 {
			p.Columns = 100
		}
		if err := page.Text(&b, p); err != nil {
			return err
		}
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func (r *report) headline() string {
	what, broken := "the "+r.Model+" check passed", "the "+r.Model+" check failed"
	if r.Consistency != "" {
		what = fmt.Sprintf("%s (%s)", strings.Replace(r.Consistency, "sequential", "sequentially consistent", 1), r.Model)
		broken = "not " + what
	}
	switch r.Verdict {
	case "valid":
		return "valid: " + what
	case "invalid":
		if r.Key != "" {
			return fmt.Sprintf("VIOLATION: %s, key %s", broken, r.Key)
		}
		return "VIOLATION: " + broken
	}
	return "unknown: undecided"
}

func (r *report) checked() string {
	if r.Engine == "" {
		return ""
	}
	parts := []string{counted(r.Operations, "operation")}
	if r.Objects > 1 {
		parts = append(parts, fmt.Sprintf("%d objects", r.Objects))
	}
	if r.Ignored > 0 {
		parts = append(parts, fmt.Sprintf("skipped %d non-client events", r.Ignored))
	}
	if r.Engine != "" {
		parts = append(parts, "engine "+r.Engine)
	}
	parts = append(parts, r.certification(), fmt.Sprintf("%.3f s", r.Seconds))
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), ", ")
}

// certification says how the verdict was certified.
func (r *report) certification() string {
	switch {
	case r.Verdict == "unknown", r.verdict == nil && r.Engine != streamEngine:
		return ""
	case !r.Certified:
		return "uncertified"
	case r.Verdict == "valid":
		return "certified: an order was verified"
	}
	return "certified by brute force on " + counted(len(r.Witness), "operation")
}

// operationCounts relates the number of operations in the page's history to the
// number that was checked. With --follow, the page has only recent operations.
func operationCounts(held, checked int) string {
	switch {
	case checked < held:
		return fmt.Sprintf("%s (%s checked; the rest cannot affect the verdict)", digits.Grouped(held), digits.Grouped(checked))
	case checked > held:
		return fmt.Sprintf("%s on this page (%s checked)", digits.Grouped(held), digits.Grouped(checked))
	}
	return digits.Grouped(held)
}

// page returns the content of the HTML page.
func (r *report) page() page.Page {
	p := page.Page{
		File: r.File, Model: r.Model, Engine: r.Engine, Verdict: r.Verdict, Reason: r.Reason,
		Sequential: r.Consistency == linearizability.Sequential.String(), Certified: r.certification(),
		History: r.history, Witness: r.evidence, Pending: r.pending, Earliest: r.earliest, States: r.States, Command: r.command,
	}
	if r.verdict != nil && r.verdict.Explanation != nil {
		p.Anomaly = (*page.Anomaly)(r.verdict.Explanation.Anomaly)
	}
	if p.Reason == "" {
		p.Reason = r.Why
	}
	if r.Key != "" {
		p.Reason = fmt.Sprintf("Key %s: %s", r.Key, p.Reason)
	}
	p.Summary = append(p.Summary, page.Field{Name: "operations", Value: operationCounts(len(r.history.Operations), r.Operations)})
	if r.Objects > 1 {
		p.Summary = append(p.Summary, page.Field{Name: "objects", Value: fmt.Sprint(r.Objects)})
	}
	for _, note := range notesOf(strings.Join(append([]string{r.Note}, r.Notes...), "\n")) {
		p.Summary = append(p.Summary, page.Field{Name: "note", Value: note})
	}
	if r.verdict != nil && r.Verdict == "valid" {
		for i := range r.verdict.Parts {
			p.Order = append(p.Order, r.verdict.Parts[i].Order...)
		}
	}
	return p
}
