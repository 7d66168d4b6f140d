package history

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/linearizability/internal/display"
)

// Assumption is something that a reader or a model dropped, or took as stated. A verdict
// and its certificate hold under the verdict's assumptions.
type Assumption struct {
	Text string `json:"text"`
	// Line is the first line that the assumption concerns, or 0.
	Line int `json:"line,omitempty"`
	// Reading is the answer that was used, as QUESTION=ANSWER, if [Readings] can
	// choose another.
	Reading string `json:"reading,omitempty"`
}

// String returns the text, with the line and the reading.
func (a Assumption) String() string {
	text := a.Text
	if a.Line > 0 {
		text += fmt.Sprintf(" on line %d", a.Line)
	}
	if a.Reading != "" {
		text += " (--reading " + a.Reading + ")"
	}
	return text
}

// maxAssumptions limits the assumptions that Assume lists.
const maxAssumptions = 64

// Assume adds an assumption, unless h has one with the same text. A last entry
// stands for all that follow the first 64.
func (h *History) Assume(line int, format string, args ...any) {
	a := Assumption{Text: display.Clean(fmt.Sprintf(format, args...)), Line: line}
	if len(h.Assumptions) >= maxAssumptions {
		a.Text = "further assumptions are not listed"
	}
	if !slices.ContainsFunc(h.Assumptions, func(b Assumption) bool { return b.Text == a.Text }) {
		h.Assumptions = append(h.Assumptions, a)
	}
}
