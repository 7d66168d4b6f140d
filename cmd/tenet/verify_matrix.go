package main

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tenet-go/tenet/explore/evidence"
)

// verifyColumn is a kind of check. A cell shows the sum of one figure of the
// checks that hold, which the unit names.
type verifyColumn struct{ name, unit, figure string }

var verifyColumns = []verifyColumn{
	{"spec", "states", "distinct"}, {"proof", "lemmas", "lemmas"}, {"code", "states", "worlds"},
	{"refinement", "edges", "edges"}, {"rules", "steps", ""}, {codeProofName, "theorems", "theorems"},
	{"schedules", "runs", "schedules"}, {"simulation", "runs", "runs"}, {"processes", "", ""}, {"mutants", "caught", "bugs"},
}

// verifyLegend explains the matrix.
const verifyLegend = `ok: holds (with the amount checked)   ?: undecided   -: no such check, or not selected
spec, code   every state of the TLA+ spec, and of the Go code, within small bounds (see --details)
refinement   the code and the spec take the same steps in those states
proof, rules short TLA+ rules are safe for any size, and the code's checked steps follow them
code proof   the Go code follows those rules (lock, rsm, parts of counters by name: is safe), under assumptions
schedules, simulation, processes   random faults: in the models, in virtual time, and for real
mutants      bugs that we injected on purpose, to show that the checks can fail
`

// columnOf returns the name of a check's column.
func columnOf(r *evidence.Rung) string {
	if r.Rung <= 2 {
		return r.Name
	}
	return [...]string{3: "schedules", "simulation", "processes", "mutants"}[r.Rung]
}

// count returns the column's figure of a check, or 0 if it has none.
func (c verifyColumn) count(r *evidence.Rung) uint64 {
	if searched, ok := r.Figures["searched"].(evidence.Firings); ok {
		simulated, _ := r.Figures["simulated"].(evidence.Firings)
		return searched.Steps + simulated.Steps
	}
	if prover, ok := r.Figures["prover"]; ok && prover != "go" {
		return 0 // a solver proves the same lemmas again
	}
	n, _ := strconv.ParseUint(fmt.Sprint(r.Figures[c.figure]), 10, 64) // figures have several integer types
	return n
}

// cell summarizes a protocol's checks in the column.
func (c verifyColumn) cell(l *evidence.Ladder) string {
	seen, sum := map[evidence.Outcome]bool{}, uint64(0)
	for i := range l.Rungs {
		if r := &l.Rungs[i]; columnOf(r) == c.name {
			seen[r.Outcome], sum = true, sum+c.count(r)
		}
	}
	switch {
	case seen[evidence.Violated]:
		return "FAILED"
	case seen[evidence.Undecided]:
		return "?"
	case seen[evidence.NotRun] && seen[evidence.Holds]:
		return "partly"
	case seen[evidence.NotRun]:
		return "not run"
	case !seen[evidence.Holds]:
		return "-"
	case sum == 0:
		return "ok"
	}
	return "ok " + abbreviate(sum)
}

// abbreviate rounds n down to at most four characters, such as 987, 1.2k or 34M.
func abbreviate(n uint64) string {
	if n < 1000 {
		return fmt.Sprint(n)
	}
	tenths, prefixes := n/100, "kMGTPE"
	for ; tenths >= 10_000; tenths /= 1000 {
		prefixes = prefixes[1:]
	}
	if tenths < 100 {
		return fmt.Sprintf("%d.%d%c", tenths/10, tenths%10, prefixes[0])
	}
	return fmt.Sprintf("%d%c", tenths/10, prefixes[0])
}

// verifyMatrix prints the matrix of protocols by checks.
type verifyMatrix struct {
	out     io.Writer
	started bool
}

func (m *verifyMatrix) line(first string, cell func(verifyColumn) string) {
	text := fmt.Sprintf("%-13s", first)
	for _, c := range verifyColumns {
		text += fmt.Sprintf("%-*s ", max(len(c.name), len("ok 1.2M")+1), cell(c))
	}
	fmt.Fprintln(m.out, strings.TrimRight(text, " "))
}

// row prints a protocol's row, after the header if it is the first.
func (m *verifyMatrix) row(l *evidence.Ladder) {
	if !m.started {
		m.started = true
		m.line("", func(c verifyColumn) string { return c.name })
		m.line("", func(c verifyColumn) string { return c.unit })
	}
	m.line(l.Protocol, func(c verifyColumn) string { return c.cell(l) })
}

// summary prints the checks that did not hold, unless the details had them, and
// the overall result. total counts the protocols that were selected.
func (m *verifyMatrix) summary(ladders []*evidence.Ladder, total int, details bool, elapsed time.Duration) {
	fmt.Fprintf(m.out, "\n%s\n", verifyLegend)
	var unproved []string
	all := evidence.Ladder{Outcome: evidence.Holds}
	for _, l := range ladders {
		all.Outcome, all.Partial, all.Rungs = all.Outcome.Worse(l.Outcome), l.Partial, append(all.Rungs, l.Rungs...)
		var interrupted []string
		for i := range l.Rungs {
			switch r := &l.Rungs[i]; {
			case details || r.Outcome == evidence.Holds:
			case r.Outcome == evidence.Undecided && r.Result == "interrupted":
				interrupted = append(interrupted, columnOf(r))
			case r.Outcome == evidence.NotRun && r.Name == codeProofName && !l.Partial:
				unproved = append(unproved, l.Protocol)
			case r.Outcome == evidence.NotRun:
				fmt.Fprintf(m.out, "not run: %s %s: %s\n", l.Protocol, columnOf(r), r.Result)
			default:
				fmt.Fprintf(m.out, "%s:\n", l.Protocol)
				writeCheck(m.out, r, true)
			}
		}
		if interrupted != nil {
			fmt.Fprintf(m.out, "interrupted: %s: %s\n", l.Protocol, strings.Join(interrupted, ", "))
		} else if l.Outcome == evidence.Undecided && !slices.ContainsFunc(l.Rungs, func(r evidence.Rung) bool { return r.Outcome == evidence.Undecided }) {
			fmt.Fprintf(m.out, "interrupted: %s: its row has only the checks that finished\n", l.Protocol)
		}
	}
	if len(ladders) < total {
		all.Outcome = all.Outcome.Worse(evidence.Undecided)
		fmt.Fprintf(m.out, "interrupted: %d of %d protocols did not start\n", total-len(ladders), total)
	}
	if unproved != nil {
		fmt.Fprintf(m.out, "To prove the Go code of %s (in a checkout, with Z3): tenet verify --only %s\n",
			strings.Join(slices.Compact(unproved), ", "), codeProofCheck)
	}
	fmt.Fprintf(m.out, "Result: %s, %.0f s\n", all.Headline(), elapsed.Seconds())
}

// writeCheck prints a check with its details, optionally after its model's
// bounds.
func writeCheck(w io.Writer, r *evidence.Rung, withBounds bool) {
	name := "  " + r.Name
	if r.Name == evidence.RungName(6) {
		name = "  injected bugs"
	}
	if r.Model != "" {
		if name = "  " + name; withBounds {
			fmt.Fprintf(w, "  %s: %s\n", r.Model, r.Bounds)
		}
	}
	fmt.Fprintf(w, "%-17s %-9s %5.0f s  %s\n", name, r.Outcome, r.Seconds, r.Result)
	for line := range strings.Lines(r.Details) {
		fmt.Fprintf(w, "      %s\n", strings.TrimSuffix(line, "\n"))
	}
}
