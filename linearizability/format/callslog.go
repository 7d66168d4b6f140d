package format

import (
	"bytes"
	"errors"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/internal/table"
	"github.com/tenet-go/tenet/linearizability/history"
)

// logLine is the name under which a mapping gives patterns for whole lines.
const logLine = "line"

// logWord matches NAME=VALUE or VALUE. A value may be in quotes or brackets.
var logWord = regexp.MustCompile(`(?:([\pL_][\pL\d_.-]*)=)?("(?:[^"\\]|\\.)*"|\[[^\]]*\]|\S*)`)

// isCallsLog reports whether a line has NAME=VALUE for an operation and two more roles.
func isCallsLog(text []byte, chosen map[string]string) bool {
	line, _, _ := bytes.Cut(text, []byte("\n"))
	var found []role
	for _, word := range logWord.FindAllSubmatch(line, -1) {
		if r, _ := roleOf(string(word[1]), chosen); r != noRole {
			found = append(found, r)
		}
	}
	return len(found) >= 3 && slices.Contains(found, roleOp)
}

func (c *calls) readLog(r io.Reader) error {
	c.untyped, c.numbers = true, &table.Numbers{Decimal: "."}
	lines := table.NewLines(r)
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
		if err := c.addRow(lines.Number, c.logFields(line)); err != nil {
			return err
		}
	}
}

// logFields returns the groups of the mapping's pattern for lines. Without one, it
// returns the words: those without a name are numbered from 1, and a JSON object
// at the end has its own fields.
func (c *calls) logFields(line string) []field {
	var row []field
	add := func(name, text string) {
		col := c.columnOf(nil, history.String(name))
		row = c.expand(row, c.cellField(col, text))
	}
	if _, hasPattern := c.opts.Mapping.lookup(inPatterns, logLine); hasPattern {
		add(logLine, line)
		return row
	}
	position := 0
	for _, at := range logWord.FindAllStringSubmatchIndex(line, -1) {
		text := line[at[4]:at[5]]
		isNamed := at[2] >= 0
		if !isNamed && strings.HasPrefix(text, "{") {
			if object := valueCell(line[at[4]:]); object.Kind() == history.KindMap {
				return c.objectFields(row, object.Entries())
			}
		}
		if !isNamed && text == "" {
			continue
		}
		if unquoted, err := strconv.Unquote(text); err == nil && text[0] == '"' {
			text = unquoted
		}
		if isNamed {
			add(line[at[2]:at[3]], text)
		} else {
			position++
			add(strconv.Itoa(position), text)
		}
	}
	return row
}
