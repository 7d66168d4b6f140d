package table

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
)

// Numbers parses the numbers of one column. Digits may be grouped in threes.
type Numbers struct {
	// Decimal is the decimal mark, "." or ",". If it is empty, the first number
	// that is valid with only one of the marks sets it.
	Decimal string
	// Regional reports that the file may come from a locale in which 1.200 means
	// 1200. Otherwise only numbers with a comma can be ambiguous.
	Regional bool
}

// Numbers returns a parser for a column that has learned from the sample. The
// decimal mark may be empty.
func (r *Reader) Numbers(column int, decimal string) *Numbers {
	n := &Numbers{decimal, r.Separator == ';' || r.Separator == '\t'}
	for _, row := range r.Sample {
		n.Learn(row.Cell(column))
	}
	return n
}

// Learn sets the decimal mark if it is unknown and the text determines it.
func (n *Numbers) Learn(text string) {
	if n.Decimal != "" || !strings.ContainsAny(text, ".,") {
		return
	}
	_, point := plain(text, ".")
	if _, comma := plain(text, ","); point && !comma {
		n.Decimal = "."
	} else if comma && !point {
		n.Decimal = ","
	}
}

// Parse parses a finite number. An error begins with the quoted text.
func (n *Numbers) Parse(text string) (float64, error) {
	text, err := n.normalize(text)
	if err != nil {
		return 0, err
	}
	return strconv.ParseFloat(text, 64)
}

// ErrDecimalMark ends the error for a number whose value depends on the decimal
// mark. A command without that flag gives its own remedy.
var ErrDecimalMark = errors.New(`use --decimal "." or --decimal ","`)

// normalize returns a number in Go's syntax.
func (n *Numbers) normalize(text string) (string, error) {
	n.Learn(text)
	s, ok := plain(text, n.Decimal)
	if !ok {
		return "", fmt.Errorf("%.40q: expected a number without a unit, written like the others", text)
	}
	if n.Decimal == "" && (n.Regional || strings.Contains(text, ",")) {
		if other, _ := plain(text, ","); other != s {
			x, _ := strconv.ParseFloat(s, 64)
			y, _ := strconv.ParseFloat(other, 64)
			return "", fmt.Errorf("%q may be %v or %v: %w", text, x, y, ErrDecimalMark)
		}
	}
	return s, nil
}

// IsNumber reports whether the text is a number with either decimal mark.
func IsNumber(text string) bool {
	_, point := plain(text, ".")
	_, comma := plain(text, ",")
	return point || comma
}

var (
	grouped    = regexp.MustCompile(`^[1-9]\d{0,2}([, '’\x{a0}\x{202f}]\d{3})+(\.\d*)?$`)
	groupMarks = regexp.MustCompile(`[^\d.]`)
	swapMarks  = strings.NewReplacer(".", ",", ",", ".")
)

// plain returns a number with a decimal point and without group marks.
func plain(text, decimal string) (string, bool) {
	if decimal == "," {
		text = swapMarks.Replace(text)
	}
	x, err := strconv.ParseFloat(text, 64)
	if err != nil && grouped.MatchString(text) {
		text = groupMarks.ReplaceAllString(text, "")
		x, err = strconv.ParseFloat(text, 64)
	}
	return text, err == nil && !math.IsNaN(x) && !math.IsInf(x, 0)
}
