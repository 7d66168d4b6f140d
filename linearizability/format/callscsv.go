package format

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/internal/table"
	"github.com/tenet-go/tenet/linearizability/format/edn"
	"github.com/tenet-go/tenet/linearizability/format/internal/json"
	"github.com/tenet-go/tenet/linearizability/format/internal/opfield"
	"github.com/tenet-go/tenet/linearizability/format/internal/scan"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/display"
)

func hasRole(chosen map[string]string) func(string) bool {
	return func(name string) bool {
		r, _ := roleOf(name, chosen)
		return r != noRole
	}
}

// isCallsCSV reports whether a text has a header with at least three known
// columns, or its file is named like a table.
func isCallsCSV(text []byte, name string, chosen map[string]string) bool {
	if ext := strings.ToLower(filepath.Ext(strings.TrimSuffix(name, ".gz"))); ext == ".csv" || ext == ".tsv" {
		return true
	}
	const enough = 4 << 10
	text = text[:min(len(text), enough)]
	t, err := table.NewReader(bytes.NewReader(text[:bytes.LastIndexAny(text, "\r\n")+1]), hasRole(chosen))
	return err == nil && len(slices.DeleteFunc(t.Header, func(name string) bool { return !hasRole(chosen)(name) })) >= 3
}

func (c *calls) readCSV(r io.Reader) error {
	err := c.readTable(r)
	var flaw *table.Error
	switch {
	case errors.As(err, &flaw):
		return fail(c.name, flaw.Line, flaw.Err.Error())
	case err != nil:
		return readError(c.name, err)
	}
	return nil
}

func (c *calls) readTable(r io.Reader) error {
	t, err := table.NewReader(r, hasRole(c.opts.Fields))
	if err != nil {
		return err
	}
	columns, err := c.columns(t)
	if err != nil {
		return err
	}
	numbers := t.Numbers(slices.Index(columns, roleStart), "")
	for _, row := range t.Sample {
		numbers.Learn(row.Cell(slices.Index(columns, roleEnd)))
	}
	keys := make([]history.Value, len(columns)) // the name of each column, or else its number
	for at, name := range t.Header {
		if keys[at] = history.String(name); name == "" {
			keys[at] = history.Int(int64(at + 1))
		}
	}
	for row, err := range t.All() {
		if err != nil {
			return err
		}
		rec := record{line: row.Line}
		for at, r := range columns {
			switch text := row.Cell(at); {
			case isNull(text):
			case r == noRole:
				c.ignore(&rec, keys[at], valueCell(text))
			case r == roleStart || r == roleEnd:
				if rec.cells[r], err = timeCell(text, numbers, c.opts.TimeFormat); err != nil {
					return table.Errorf(row.Line, "%q: %w", t.Header[at], err)
				}
			case r == roleKey: // 1 and 1.0 are different keys
				rec.cells[r] = keyCell(text)
			case r >= roleValue && r <= roleNew: // see typeValues
				rec.cells[r] = history.String(text)
			default:
				rec.cells[r] = valueCell(text)
			}
		}
		if n := len(row.Cells); n < len(columns) && (!rec.cells[roleEnd].IsNil() || c.usesDuration() && !rec.duration.IsNil()) && slices.Min(columns[n:]) != noRole {
			return table.Errorf(row.Line, "%d columns, expected %d", n, len(columns))
		}
		if err := c.add(rec); err != nil {
			return err
		}
	}
	if t.Doubtful > 0 {
		return table.Errorf(t.Doubtful, `the line is above the last header or begins with #, but looks like data: expected one header, "# " before a comment, and quotes around a cell that begins with #`)
	}
	if t.Skipped > 0 {
		c.info.note(fmt.Sprintf("skipped %s with a title or a comment", display.Plural(t.Skipped, "line")))
	}
	c.typeValues()
	return nil
}

// columns returns the role of each column. The user may choose one by number.
func (c *calls) columns(t *table.Reader) ([]role, error) {
	columns, units := make([]role, len(t.Header)), make([]int64, len(t.Header))
	for at, name := range t.Header {
		columns[at], units[at] = roleOf(name, c.opts.Fields)
		if r, _ := roleOf(strconv.Itoa(at+1), c.opts.Fields); r != noRole {
			columns[at] = r
		}
	}
	for at, name := range t.Header {
		if columns[at] == noRole && len(t.Sample) > 0 {
			columns[at] = typeRole(name, slices.Contains(columns, roleOp), history.String(t.Sample[0].Cell(at)), c.opts.Fields)
		}
		switch r := columns[at]; {
		case r == noRole && name == "":
			if slices.ContainsFunc(t.Sample, func(row table.Row) bool { return row.Cell(at) != "" }) {
				c.ignored.add(history.Int(int64(at + 1)))
			}
		case r == noRole:
			c.ignored.add(history.String(name))
		case c.column[r] == name && name != "":
			return nil, fail(c.name, 0, fmt.Sprintf("two columns are named %q: expected one; choose by number with --field %s=N", name, roles[r].name))
		default:
			if err := c.claim(r, name, units[at], 0); err != nil {
				return nil, err
			}
		}
	}
	return columns, c.requireColumns()
}

func isNull(text string) bool {
	switch text {
	case "", "nil", "<nil>", "null", "NULL", "None":
		return true
	}
	return false
}

// timeCell returns a number, or a string for a date.
func timeCell(text string, numbers *table.Numbers, layout string) (history.Value, error) {
	n, err := strconv.ParseInt(text, 10, 64)
	switch {
	case layout != "" || err != nil && !table.IsNumber(text):
		return history.String(text), nil
	case err == nil:
		return history.Int(n), nil
	case lacksDigits(text):
		return history.Nil, fmt.Errorf("%.40q looks rounded by a spreadsheet: expected a time with all its digits", text)
	}
	x, err := numbers.Parse(text)
	return history.Float(x), err
}

// lacksDigits reports whether a number such as 1.77236E+12 has lost digits before
// its decimal point.
func lacksDigits(text string) bool {
	mantissa, exponent, _ := strings.Cut(text, "E+")
	n, err := strconv.Atoi(exponent)
	return err == nil && n > len(mantissa)-2
}

func keyCell(text string) history.Value {
	if n, ok := opfield.Decimal(text); ok {
		return history.Int(n)
	}
	return history.String(text)
}

// valueCell returns an integer, a boolean, a collection in JSON or EDN, or else
// a string. Data frames write the integer 1 as 1.0 if its column has gaps.
func valueCell(text string) history.Value {
	if n, ok := opfield.Decimal(strings.TrimSuffix(text, ".0")); ok {
		return history.Int(n)
	}
	if lower := strings.ToLower(text); lower == "true" || lower == "false" {
		return history.Bool(lower == "true")
	}
	if text[0] == '[' || text[0] == '{' || strings.HasPrefix(text, "#{") {
		d := json.NewDecoder(strings.NewReader(text), scan.Limits{})
		if v, err := d.Decode(); err == nil {
			if _, err := d.Decode(); errors.Is(err, io.EOF) {
				return v
			}
		}
		if v, err := edn.Decode([]byte(text)); err == nil {
			return v
		}
	}
	return history.String(text)
}

// typeValues gives the values of a table their types. They remain text if the
// calls append to text, because a table cannot distinguish 12 from "12". For
// several files, [OpenAll] decides this.
func (c *calls) typeValues() {
	appends, lists := false, false
	for i := range c.records {
		f, _ := c.records[i].cells[roleOp].Text()
		appends = appends || isAppend(f)
		for _, v := range c.records[i].cells[roleValue : roleNew+1] {
			text, _ := v.Text()
			lists = lists || strings.HasPrefix(text, "[") && valueCell(text).Kind() == history.KindList
		}
	}
	if c.opts.text || c.opts.file == "" && appends && !lists {
		for i := range c.records { // a compare-and-set still returns a boolean
			cells := &c.records[i].cells
			f, _ := cells[roleOp].Text()
			if text, ok := cells[roleOutput].Text(); ok && isCAS(strings.ToLower(f)) {
				cells[roleOutput] = valueCell(text)
			}
		}
		return
	}
	for i := range c.records {
		for r := roleValue; r <= roleNew; r++ {
			if text, ok := c.records[i].cells[r].Text(); ok {
				c.records[i].cells[r] = valueCell(text)
			}
		}
	}
}

func isAppend(f string) bool { return strings.EqualFold(f, "append") || strings.EqualFold(f, "concat") }
