package tradeoff

import (
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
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
	// Further cells are ignored, unless they may come from a decimal comma.
	rows.Ragged = rows.Separator == ',' && !slices.ContainsFunc(rows.Sample, func(r table.Row) bool {
		return isInteger(r.Cell(timeColumn)) && isInteger(r.Cell(timeColumn+1))
	})
	runs, previous := 0, "" // of consecutive rows with the same node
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
		if runs == 0 || node != previous {
			runs, previous = runs+1, node
		}
		if _, found := places[node]; !found {
			places[node], traces = len(traces), append(traces, Trace{Node: node})
		}
		t := &traces[places[node]]
		t.Arrivals = append(t.Arrivals, time.Duration(at.UnixNano()))
	}
	for i := range traces {
		slices.Sort(traces[i].Arrivals)
	}
	// Numbers may be node IDs, but also decimals, sequence numbers or the times.
	if len(traces) > 1 && f.NodeColumn == "" && table.IsNumber(traces[0].Node) && !isNodeName(headerOf(rows, nodeColumn)) {
		decimals := rows.Separator == ',' && !rows.HasHeader && isInteger(rows.Sample[0].Cell(timeColumn))
		if !areNodes(traces, runs, decimals) {
			return nil, fmt.Errorf(`%w: column %d has numbers such as %.40q: use --node-column %[2]d if they are node IDs, or --node-column none; `+
				`add the header "time" if the comma is a decimal mark`, ErrTrace, nodeColumn+1, traces[0].Node)
		}
	}
	if !slices.ContainsFunc(traces, func(t Trace) bool { return len(t.Arrivals) > 1 }) {
		return nil, fmt.Errorf("%w: no node has two heartbeats: expected lines such as 12.345 or 12.345,name", ErrTrace)
	}
	return traces, nil
}

// maxSeconds keeps the difference of two times within a time.Duration.
const maxSeconds = 4e9

var isNodeName = table.Named("node", "node_id", "name", "host", "peer", "sender", "from", "source", "member", "server", "replica", "instance", "pod")

func isTimeName(name string) bool {
	return table.Named("time", "timestamp", "@timestamp", "datetime", "arrival", "received", "at", "t", "ts")(name) || table.Unit(name) > 0
}

func headerOf(rows *table.Reader, column int) string {
	return table.Row{Cells: rows.Header}.Cell(column)
}

func isInteger(text string) bool {
	_, err := strconv.ParseUint(text, 10, 64)
	return err == nil
}

// areNodes reports whether traces with numeric names look like those of nodes:
// at least half of the heartbeats arrive about one interval after the previous
// one, and the names do not count up through the file. If the names may be
// decimals, nearly all heartbeats must be that regular.
func areNodes(traces []Trace, runs int, decimals bool) bool {
	interval, all, regular := Interval(traces), 0, 0
	for _, t := range traces {
		all += len(t.Arrivals)
		for i := 1; i < len(t.Arrivals); i++ {
			if (t.Arrivals[i] - t.Arrivals[i-1] - interval).Abs() < interval/2 {
				regular++
			}
		}
	}
	counts := runs == len(traces) && runs > all/runs
	return 2*regular >= all && !counts && (!decimals || 10*regular >= 9*(all-len(traces)))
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
	// Times in the first column take precedence over the name of a later one.
	if at > 0 && f.TimeColumn == "" && node != 0 && !table.Named("arrival", "received")(rows.Header[at]) && f.startsWithTimes(rows) {
		at = 0
	}
	if at < 0 {
		if at = 0; !isTime(0) && isTime(1) {
			at = 1
		}
	}
	if at == 0 && f.NodeColumn == "" && isNodeName(headerOf(rows, 1)) {
		node = 1
	}
	switch {
	case at == node, node < 0 && f.NodeColumn == "" && (at > 1 || at == 1 && rows.HasHeader && len(rows.Header) > 2):
		return 0, 0, fmt.Errorf(`the columns are %.40q: choose with --time-column and --node-column ("none" for a single node)`, rows.Header)
	case node >= 0 || f.NodeColumn == "none":
		return at, node, nil
	}
	return at, 1 - at, nil
}

// startsWithTimes reports whether the first column has times that mostly ascend,
// and that are not small integers such as sequence numbers.
func (f Format) startsWithTimes(rows *table.Reader) bool {
	times, falls, small := f.times(rows, 0), 0, true
	var before time.Time
	for _, row := range rows.Sample {
		at, err := times.Parse(row.Cell(0))
		if err != nil {
			return false
		} else if at.Before(before) {
			falls++
		}
		before, small = at, small && at.Nanosecond() == 0 && at.Unix() < 1e9
	}
	return !small && 4*falls < len(rows.Sample)
}

// times returns the parser of the time column.
func (f Format) times(rows *table.Reader, column int) *table.Times {
	t := table.Times{Format: f.TimeFormat, Numbers: table.Numbers{Decimal: f.Decimal}}
	if n := len(rows.Sample); n > 0 && t.Format == "" && table.Unit(headerOf(rows, column)) == 0 {
		// Spreadsheet dates are this large too, but they count days, so that
		// heartbeats are less than 0.001 apart.
		numbers := rows.Numbers(column, f.Decimal)
		first, _ := numbers.Parse(rows.Sample[0].Cell(column))
		if last, _ := numbers.Parse(rows.Sample[n-1].Cell(column)); first > 0 && first < 1e9 && math.Abs(last-first) >= 0.001*float64(n) {
			t.Format = "s"
		}
	}
	return rows.Times(column, t)
}
