package trace

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/table"
)

// sheet is a table whose sample has all rows.
type sheet struct {
	*table.Reader
	unit string // of Row.Line: "line" or "entry"
}

func (t *sheet) errorf(i int, format string, args ...any) error {
	return fmt.Errorf("%s %d: %s", t.unit, t.Sample[i].Line, fmt.Sprintf(format, args...))
}

var (
	isTimeName  = table.Named("time", "timestamp", "@timestamp", "_time", "date", "datetime", "at", "t", "ts")
	isLoadName  = table.Named("load", "value", "_value", "demand", "requests", "rps", "count", "sum", "average")
	isTimesName = table.Named("times", "timestamps")
	isLabelName = table.Named("pod", "instance", "host", "node", "container", "job", "service", "region", "series", "metric", "name", "label", "target", "_field")
	isUnknown   = table.Named("", "nan", "null", "none", "na", "n/a", "#n/a", "-")
)

// columns finds the columns by the options, or else by their names. In a table
// of two columns, one determines the other.
func (t *sheet) columns(o Options) (at, load int, err error) {
	at, timeErr := t.Column("--time-column", o.TimeColumn, func(name string) bool { return isTimeName(name) || table.Unit(name) > 0 })
	load, loadErr := t.Column("--load-column", o.LoadColumn, isLoadName)
	if err := errors.Join(timeErr, loadErr); err != nil {
		return 0, 0, err
	}
	if at < 0 && len(t.Header) > 2 && t.unit == "line" && isTimeName(t.Header[0]) && !slices.ContainsFunc(t.Header[1:], isTimeName) {
		at = 0 // the other candidates only have a unit in their names
	}
	// Plurals name the arrays of a JSON response. In CSV, "times" may be a count.
	times, _ := t.Column("", "", isTimesName)
	values, _ := t.Column("", "", table.Named("values"))
	if t.unit == "entry" || times >= 0 && values >= 0 {
		if at < 0 && times != load {
			at = times
		}
		if load < 0 && values != at {
			load = values
		}
	}
	var used []int
	for c := range t.Header {
		if slices.ContainsFunc(t.Sample, func(r table.Row) bool { return r.Cell(c) != "" }) {
			used = append(used, c)
		}
	}
	if len(used) < 2 {
		return 0, 0, errTooShort
	}
	named := at >= 0 || load >= 0
	if len(used) == 2 {
		other := func(c int) int { return used[slices.IndexFunc(used, func(u int) bool { return u != c })] }
		if at < 0 {
			at = other(load)
		}
		if load < 0 {
			load = other(at)
		}
	}
	if at < 0 || load < 0 || at == load {
		return 0, 0, fmt.Errorf("the columns are %.40q: choose two with --time-column and --load-column, by name or number", t.Header)
	}
	if o.TimeColumn != "" || o.LoadColumn != "" {
		return at, load, nil
	}
	switch first, second := t.profile(at), t.profile(load); {
	case first.absolute || !first.valid || !second.ordered || first.ordered && isTimeName(t.Header[at]):
	case !named && (second.dates || second.absolute && !first.ordered):
		return load, at, nil
	case second.absolute || !named && !first.ordered && len(t.Sample) > 2:
		return 0, 0, fmt.Errorf("column %d looks more like times than column %d: choose one with --time-column", load+1, at+1)
	}
	return at, load, nil
}

// profile describes how much a column looks like times.
type profile struct {
	valid    bool // dates or numbers
	dates    bool
	absolute bool // dates, or Unix times since 2001 that are within about 10 years
	ordered  bool // dates, or strictly ascending or descending numbers
}

func (t *sheet) profile(column int) profile {
	if text := t.Sample[0].Cell(column); !table.IsNumber(text) {
		_, err := new(table.Times).Parse(text)
		return profile{err == nil, err == nil, err == nil, err == nil}
	}
	p, numbers := profile{valid: true, absolute: true, ordered: true}, t.Numbers(column, "")
	start, _ := numbers.Parse(t.Sample[0].Cell(column))
	before, direction := 0.0, 0
	for i, r := range t.Sample {
		x, err := numbers.Parse(r.Cell(column))
		if i == 1 {
			direction = cmp.Compare(x, before)
		}
		p.valid = p.valid && (err == nil || i > 0 && isUnknown(r.Cell(column)))
		p.absolute = p.absolute && x >= 1e9 && math.Abs(x-start) < start/4
		p.ordered = p.ordered && err == nil && (i == 0 || direction != 0 && cmp.Compare(x, before) == direction)
		before = x
	}
	return p
}

func (t *sheet) times(column int, o Options) ([]time.Time, error) {
	parser := t.Times(column, table.Times{Format: o.TimeFormat, Numbers: table.Numbers{Decimal: o.Decimal}, MixedZones: true})
	times := make([]time.Time, len(t.Sample))
	for i, r := range t.Sample {
		at, err := parser.Parse(r.Cell(column))
		if err != nil {
			return nil, t.errorf(i, "time %v", err)
		}
		times[i] = at.Round(time.Millisecond) // fractions of days are inexact
	}
	return times, nil
}

var (
	// formatted matches a number with a multiplier and a unit: "1.43K req/s".
	// Other letters directly after the digits, as in 500m, may be multipliers too.
	formatted   = regexp.MustCompile(`^(.*\d)(?:\s*(k|K|M|Mil|G|Bil|Tri))?((?:\s*[%/]|\s+\pL)[\pL%/ ]*)?$`)
	multipliers = map[string]float64{"": 1, "k": 1e3, "K": 1e3, "M": 1e6, "Mil": 1e6, "G": 1e9, "Bil": 1e9, "Tri": 1e12}
)

func (t *sheet) loads(column int, decimal string) ([]float64, error) {
	loads, digits := make([]float64, len(t.Sample)), make([]string, len(t.Sample))
	parser, firstUnit, known := t.Numbers(column, decimal), "", 0
	for i, r := range t.Sample {
		text, unit := r.Cell(column), ""
		if loads[i], digits[i] = 1, text; isUnknown(text) {
			loads[i], digits[i] = math.NaN(), "0"
			continue
		}
		if m := formatted.FindStringSubmatch(text); m != nil {
			digits[i], loads[i], unit = m[1], multipliers[m[2]], strings.TrimSpace(m[3])
		}
		if known++; known == 1 {
			firstUnit = unit
		} else if unit != firstUnit {
			return nil, t.errorf(i, `load %.40q: expected the same unit in all rows; in Grafana, export with "Formatted data" off`, text)
		}
		parser.Learn(digits[i])
	}
	for i := range loads {
		x, err := parser.Parse(digits[i])
		if loads[i] *= x; err != nil {
			return nil, t.errorf(i, "load %v", err)
		} else if x < 0 || math.IsInf(loads[i], 0) {
			return nil, t.errorf(i, "load %.40q: expected a finite number of at least 0", t.Sample[i].Cell(column))
		}
	}
	return loads, nil
}

const oneSeries = "expected the load of the whole service; aggregate the series first, as with sum(...) in PromQL"

// checkLabels returns an error if a column divides the rows into series that
// overlap in time: a value returns after a single row with another one. That
// must happen once if the column has the name of a label, and otherwise in most
// rows. order has the row indexes, sorted by time.
func (t *sheet) checkLabels(order []int, at, load int) error {
	for c, name := range t.Header {
		if c == at || c == load || !isLabelName(name) && table.IsNumber(t.Sample[0].Cell(c)) {
			continue
		}
		seen, returns, before, run := map[string]bool{}, 0, "", 0
		var example [2]string
		for _, i := range order {
			label := t.Sample[i].Cell(c)
			if label == "" || label == before {
				run += min(len(label), 1)
				continue
			}
			if seen[label] && run == 1 {
				returns, example = returns+1, [2]string{label, before}
			}
			seen[label], before, run = true, label, 1
		}
		if returns > 0 && (isLabelName(name) || 2*returns >= len(order)) {
			return fmt.Errorf("column %.40q has %d series, such as %.40q and %.40q: %s; remove the column if it is not a label", name, len(seen), example[0], example[1], oneSeries)
		}
	}
	return nil
}
