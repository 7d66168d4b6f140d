package format

import (
	"bytes"
	"errors"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/tenet-go/tenet/internal/table"
	"github.com/tenet-go/tenet/linearizability/history"
)

// logLine is the name under which a mapping gives patterns for whole lines.
const logLine = "line"

// logWord matches NAME=VALUE or VALUE. A value may be in quotes or brackets.
var logWord = regexp.MustCompile(`(?:([\pL_][\pL\d_.-]*)=)?("(?:[^"\\]|\\.)*"|\[[^\]]*\]|\S*)`)

// isCallsLog reports whether a line has NAME=VALUE for an operation, and for a client or two more roles.
func isCallsLog(text []byte, chosen map[string]string) bool {
	line, _, _ := bytes.Cut(text, []byte("\n"))
	var found []role
	for _, word := range logWord.FindAllSubmatch(line, -1) {
		if r, _ := roleOf(string(word[1]), chosen); r != noRole {
			found = append(found, r)
		}
	}
	return slices.Contains(found, roleOp) && (len(found) >= 3 || slices.Contains(found, roleClient))
}

func (c *calls) readLog(r io.Reader) error {
	c.untyped, c.numbers = true, &table.Numbers{Decimal: "."}
	lines := table.NewLines(r)
	var row []field
	for {
		line, err := lines.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return c.tableError(err)
		}
		if line = strings.TrimSpace(line); line == "" || strings.HasPrefix(line, "# ") {
			continue
		}
		row = c.logFields(row[:0], line)
		if err := c.addRow(lines.Number, row); err != nil {
			return err
		}
	}
}

// logFields appends the groups of the mapping's pattern for lines to row. Without one, it
// appends the words: those without a name are numbered from 1, and a JSON object
// at the end has its own fields.
func (c *calls) logFields(row []field, line string) []field {
	add := func(name, text string) {
		col := c.columnOf(nil, history.String(name))
		row = c.expand(row, c.cellField(col, text))
	}
	if _, hasPattern := c.opts.Mapping.lookup(inPatterns, logLine); hasPattern {
		add(logLine, line)
		return row
	}
	position := 0
	for line != "" {
		name, text, rest := cutLogWord(line)
		if name == "" && strings.HasPrefix(text, "{") {
			if object := valueCell(line); object.Kind() == history.KindMap {
				return c.objectFields(row, object.Entries())
			}
		}
		line = strings.TrimLeft(rest, logSpaces)
		if strings.HasPrefix(text, `"`) {
			if unquoted, err := strconv.Unquote(text); err == nil {
				text = unquoted
			}
		}
		if name == "" {
			position++
			name = strconv.Itoa(position)
		}
		add(name, text)
	}
	return row
}

// logSpaces are the characters that \S does not match.
const logSpaces = " \t\n\f\r"

// cutLogWord returns the match of logWord at the start of a line, and the rest of the
// line. The expression is slow, so it only gets the unusual words.
func cutLogWord(line string) (name, text, rest string) {
	end := strings.IndexAny(line, logSpaces)
	if end < 0 {
		end = len(line)
	}
	name, text, isNamed := strings.Cut(line[:end], "=")
	isUnusual := func(r rune) bool { return r != '_' && !unicode.IsLetter(r) }
	if isNamed && name != "" && !strings.ContainsFunc(name, isUnusual) && !strings.ContainsAny(text, `"[`) {
		return name, text, line[end:]
	}
	word := logWord.FindStringSubmatch(line)
	return word[1], word[2], line[len(word[0]):]
}
