package contract

import (
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/tenet-go/tenet/internal/harness/service"
)

// Verdict is what is known about one promise of one service.
type Verdict string

// The verdicts.
const (
	Holds        Verdict = "ok"
	Violated     Verdict = "VIOLATED"
	DoesNotApply Verdict = "n/a"
	NotChecked   Verdict = "-"
)

// Row has the verdicts of one service.
type Row map[service.Promise]Verdict

// NewRow returns the verdicts after runs without a violation.
func NewRow(d *service.Description, demands map[service.Promise]int) Row {
	row := Row{}
	for _, promise := range service.Promises {
		switch {
		case d.Exempt[promise] != "":
			row[promise] = DoesNotApply
		case demands[promise] > 0:
			row[promise] = Holds
		default:
			row[promise] = NotChecked
		}
	}
	return row
}

// Table is the table of services by promises.
type Table struct {
	services []*service.Description
	rows     []Row
	notes    []string
}

// Add adds the row of a service.
func (t *Table) Add(d *service.Description, row Row) {
	t.services, t.rows = append(t.services, d), append(t.rows, row)
}

// Nested are the services in other modules, which only their own tests can run.
var Nested = []struct{ Name, Module string }{{"kv-server", "kv/server"}}

// AddNested adds a row for each of the services in other modules.
func (t *Table) AddNested() {
	for _, n := range Nested {
		d := &service.Description{Name: n.Name}
		t.Add(d, NewRow(d, nil))
		t.notes = append(t.notes, fmt.Sprintf("%s is in another module: TENET_FULL=1 go test -C %s -v -run InProcess ./...", n.Name, n.Module))
	}
}

func (t *Table) String() string {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprint(w, "service")
	for _, promise := range service.Promises {
		fmt.Fprintf(w, "\t%s", promise)
	}
	for i, d := range t.services {
		fmt.Fprintf(w, "\n%s", d.Name)
		for _, promise := range service.Promises {
			fmt.Fprintf(w, "\t%s", t.rows[i][promise])
		}
	}
	_ = w.Flush() // to memory
	text.WriteString("\n\nok: held in these runs, n/a: does not apply, -: not checked by these runs.\n")
	for _, line := range slices.Concat(t.notes, t.exemptions()) {
		text.WriteString(line + "\n")
	}
	return text.String()
}

func (t *Table) exemptions() (lines []string) {
	for _, d := range t.services {
		for _, promise := range service.Promises {
			if reason := d.Exempt[promise]; reason != "" {
				lines = append(lines, fmt.Sprintf("does not apply: %s (%s): %s", promise, d.Name, reason))
			}
		}
	}
	return lines
}
