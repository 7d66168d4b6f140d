package table

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"
)

// splitter splits rows into cells with encoding/csv. It hands that package one line at a
// time, because the Reader decides between two rows whether a line is a comment.
type splitter struct {
	csv       *csv.Reader
	separator byte
	nextLine  func() (text string, number int, err error)
	// lines has those of the current row, which has several if a cell has a line break.
	lines []string
	size  int
	// unread is the rest of the latest line, and needsBreak is true until its end is read.
	unread     string
	needsBreak bool
	// cells is the result of the latest cut, if reusesCells lets the next one overwrite it.
	cells       []string
	reusesCells bool
}

// noSeparator stands in for the separator of a single column. It is no character.
const noSeparator = utf8.MaxRune

func newSplitter(separator byte, nextLine func() (string, int, error)) (*splitter, error) {
	if separator == '"' || separator >= utf8.RuneSelf {
		return nil, &Error{1, fmt.Errorf("the separator is %q: expected one such as a comma or a semicolon", separator)}
	}
	s := &splitter{separator: separator, nextLine: nextLine}
	s.csv = csv.NewReader(s)
	s.csv.Comma = cmp.Or(rune(separator), noSeparator)
	s.csv.FieldsPerRecord = -1
	s.csv.TrimLeadingSpace = separator != '\t' // that would also trim an empty cell
	return s, nil
}

// Read returns at most one line.
func (s *splitter) Read(p []byte) (int, error) {
	if s.unread == "" && !s.needsBreak { // a quote is open
		text, _, err := s.nextLine()
		if err != nil {
			return 0, err
		}
		if s.size > MaxLine {
			return 0, io.EOF
		}
		s.push(text)
	}
	n := copy(p, s.unread)
	s.unread = s.unread[n:]
	if n < len(p) {
		p[n] = '\n'
		s.needsBreak = false
		n++
	}
	return n, nil
}

func (s *splitter) push(line string) {
	s.lines = append(s.lines, line)
	s.size += len(line) + 1
	s.unread, s.needsBreak = line, true
}

// split splits a line into cells. It reads more lines while a quote is open.
func (s *splitter) split(text string, line int) ([]string, error) {
	if s.separator != 0 && s.separator != ' ' && !strings.Contains(text, `"`) {
		return s.cut(text, line)
	}
	s.lines, s.size = s.lines[:0], 0
	if strings.HasSuffix(text, " ") && strings.Count(text, `"`)%2 == 0 { // the space is outside of quotes
		text = strings.TrimRight(text, " ")
	}
	s.push(text)
	rows := s.csv
	cells, err := rows.Read()
	if errors.Is(err, csv.ErrBareQuote) {
		rows = s.withBareQuotes()
		cells, err = rows.Read()
	}
	if _, isFlaw := errors.AsType[*csv.ParseError](err); isFlaw || errors.Is(err, io.EOF) {
		return nil, Errorf(line, `a quote is not closed, or text follows a closing quote: write a quote inside quotes as ""`)
	}
	if err != nil {
		return nil, err
	}
	if len(cells) > MaxColumns {
		return nil, tooWide(line)
	}
	s.trim(rows, cells)
	if s.separator == ' ' {
		cells = joinTimes(cells)
	}
	return cells, nil
}

// cut splits a line without quotes. There is nothing to decode in it, and encoding/csv
// would take a tenth of the time of checking a large history.
func (s *splitter) cut(text string, line int) ([]string, error) {
	var cells []string
	if s.reusesCells {
		cells = s.cells[:0]
	}
	for cell := range strings.SplitSeq(text, string(rune(s.separator))) {
		if len(cells) == MaxColumns {
			return nil, tooWide(line)
		}
		cells = append(cells, strings.TrimSpace(cell))
	}
	if s.reusesCells {
		s.cells = cells
	}
	return cells, nil
}

func tooWide(line int) error {
	return Errorf(line, "more than %d columns: expected one record per line", MaxColumns)
}

// withBareQuotes returns a reader of the current row that accepts a quote inside a cell
// that does not begin with one, such as {"a":1} between tabs. It must not see further
// lines, since it would take an open quote for the rest of the file.
func (s *splitter) withBareQuotes() *csv.Reader {
	rows := csv.NewReader(strings.NewReader(strings.Join(s.lines, "\n")))
	rows.Comma = s.csv.Comma
	rows.TrimLeadingSpace = s.csv.TrimLeadingSpace
	rows.LazyQuotes = true
	return rows
}

// trim removes the white space around the cells that have no quotes.
func (s *splitter) trim(rows *csv.Reader, cells []string) {
	firstLine, _ := rows.FieldPos(0)
	for i, cell := range cells {
		trimmed := strings.TrimSpace(cell)
		if len(trimmed) == len(cell) {
			continue
		}
		line, column := rows.FieldPos(i)
		if !strings.HasPrefix(s.lines[line-firstLine][column-1:], `"`) {
			cells[i] = trimmed
		}
	}
}

// joinTimes makes one cell of a date and the time after it, if spaces separate the cells.
func joinTimes(cells []string) []string {
	joined := cells[:0]
	inTime := false
	for _, cell := range cells {
		if inTime && afterDate.MatchString(cell) {
			joined[len(joined)-1] += " " + cell
			continue
		}
		joined = append(joined, cell)
		inTime = date.MatchString(cell)
	}
	return joined
}
