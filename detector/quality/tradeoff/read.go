package tradeoff

import (
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/table"
)

// ErrTrace matches the errors of [ReadCSV] that are about the input.
var ErrTrace = errors.New("invalid heartbeat trace")

// Format resolves ambiguous input. Errors refer to its fields by their flags in
// tenet detector plot.
type Format struct {
	// TimeColumn and NodeColumn are names, or numbers from 1. The NodeColumn
	// "none" means that all heartbeats are from one node.
	TimeColumn, NodeColumn string
	// TimeFormat is a layout of package time, or the unit of numeric times: ns,
	// us, ms, s, m, h or d.
	TimeFormat string
	// Decimal is the decimal mark, "." or ",".
	Decimal string
}

// ReadCSV reads the arrival times of heartbeats, and sorts them. Each row has a
// time, and the name of the node if there are several. Times are seconds, Unix
// times in s, ms, µs or ns, or ISO 8601 dates. The header is optional. Cells are
// separated by commas, semicolons, tabs or spaces.
//
//	time,node
//	0.000,a
//	0.012,b
//	1.001,a
func ReadCSV(r io.Reader) ([]Trace, error) { return Format{}.ReadCSV(r) }

// ReadCSV is like the function [ReadCSV], for input in this format.
func (f Format) ReadCSV(r io.Reader) (traces []Trace, err error) {
	defer func() {
		if _, is := errors.AsType[*table.Error](err); is {
			err = fmt.Errorf("%w: %w", ErrTrace, err)
		}
	}()
	if f.Decimal != "" && f.Decimal != "." && f.Decimal != "," {
		return nil, fmt.Errorf(`--decimal %q: expected "." or ","`, f.Decimal)
	}
	rows, err := table.NewReader(r, func(name string) bool { return isTimeName(name) || isNodeName(name) })
	if err != nil {
		return nil, err
	}
	timeColumn, nodeColumn, err := f.columns(rows)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrTrace, err)
	}
	times, places := f.times(rows, timeColumn), map[string]int{}
	for row, err := range rows.All() {
		if err != nil {
			return nil, err
		}
		at, err := times.Parse(row.Cell(timeColumn))
		if err != nil {
			return nil, table.Errorf(row.Line, "time %v", err)
		} else if at.Unix() < -maxSeconds || at.Unix() > maxSeconds {
			return nil, table.Errorf(row.Line, "time %.40q: expected at most 126 years before or after 1970", row.Cell(timeColumn))
		}
		node := row.Cell(nodeColumn)
		if _, found := places[node]; !found {
			places[node], traces = len(traces), append(traces, Trace{Node: node})
		}
		t := &traces[places[node]]
		t.Arrivals = append(t.Arrivals, time.Duration(at.UnixNano()))
	}
	if !slices.ContainsFunc(traces, func(t Trace) bool { return len(t.Arrivals) > 1 }) {
		return nil, fmt.Errorf("%w: no node has two heartbeats: expected lines such as 12.345 or 12.345,name", ErrTrace)
	}
	for i := range traces {
		slices.Sort(traces[i].Arrivals)
	}
	return traces, nil
}

// maxSeconds keeps the difference of two times within a time.Duration.
const maxSeconds = 4e9

var isNodeName = table.Named("node", "node_id", "name", "host", "peer", "sender", "from", "source", "member", "instance", "pod")

func isTimeName(name string) bool {
	return table.Named("time", "timestamp", "@timestamp", "datetime", "arrival", "received", "at", "t", "ts")(name) || table.Unit(name) > 0
}

// columns finds the columns by the format, by their names, or else by position.
// The node column is -1 if there is none.
func (f Format) columns(rows *table.Reader) (at, node int, err error) {
	if at, err = rows.Column("--time-column", f.TimeColumn, isTimeName); err != nil || len(rows.Sample) == 0 {
		return 0, -1, err
	}
	if node = -1; f.NodeColumn != "none" {
		if node, err = rows.Column("--node-column", f.NodeColumn, isNodeName); err != nil {
			return 0, 0, err
		}
	}
	first := rows.Sample[0]
	isTime := func(c int) bool {
		_, err := (&table.Times{Format: f.TimeFormat}).Parse(first.Cell(c))
		return c != node && (err == nil || table.IsNumber(first.Cell(c)))
	}
	if at < 0 {
		if at = 0; !isTime(0) && isTime(1) {
			at = 1
		}
	}
	switch {
	case at == node || node < 0 && f.NodeColumn == "" && (at > 1 || rows.HasHeader && len(rows.Header) > 2):
		return 0, 0, fmt.Errorf(`the columns are %.40q: choose with --time-column and --node-column ("none" for a single node)`, rows.Header)
	case node >= 0 || f.NodeColumn == "none":
		return at, node, nil
	}
	// Numbers may be node IDs, but also decimals, sequence numbers or the times.
	node = 1 - at
	if table.IsNumber(first.Cell(node)) && slices.ContainsFunc(rows.Sample, func(r table.Row) bool { return r.Cell(node) != first.Cell(node) }) {
		return 0, 0, fmt.Errorf(`column %d has numbers such as %.40q: use --node-column %[1]d if they are node IDs, or --node-column none; `+
			`add the header "time" if the comma is a decimal mark`, node+1, first.Cell(node))
	}
	return at, node, nil
}

// times returns the parser of the time column.
func (f Format) times(rows *table.Reader, column int) *table.Times {
	t := table.Times{Format: f.TimeFormat, Numbers: table.Numbers{Decimal: f.Decimal}}
	if n := len(rows.Sample); n > 0 && t.Format == "" && table.Unit(rows.Header[column]) == 0 {
		// Spreadsheet dates are this large too, but a sample spans less than a day.
		numbers := rows.Numbers(column, f.Decimal)
		first, _ := numbers.Parse(rows.Sample[0].Cell(column))
		if last, _ := numbers.Parse(rows.Sample[n-1].Cell(column)); first > 0 && first < 1e6 && math.Abs(last-first) >= 1 {
			t.Format = "s"
		}
	}
	return rows.Times(column, t)
}
