package history

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/internal/display"
)

// Assumption is something that a reader or a model dropped or guessed. A verdict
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

// Hint marks an operation whose record supports another reading than the default
// one. Checks try that reading too.
type Hint uint8

const (
	// NoHint means that the record has one reading.
	NoHint Hint = iota
	// HintAbsent marks a read or delete that may have found nothing, such as one
	// with the error "key not found".
	HintAbsent
	// HintRefused marks an update, such as a compare-and-set, that may have been refused.
	HintRefused
	// HintFailed marks an operation whose outcome may be unknown: a successful one
	// with an error in an unused field, or a failed one with a timeout.
	HintFailed
	// HintAnswered marks a read that has a result, which is in Output, although
	// an error text makes its outcome unknown. It also marks an update whose error
	// text may mean success.
	HintAnswered
	// HintResult marks an addition whose Output comes from a field for results.
	// Even if it equals the Input, it may be more than Jepsen's echo.
	HintResult
)

// Readings settles how an ambiguous history is read. It is a comma-separated
// list of QUESTION=ANSWER, such as "not-found=absent"; see [Questions]. The
// entry "defaults" gives each remaining question its default answer.
//
// For a question that is not settled, a check tries each answer that the history
// supports, and is undecided unless their verdicts agree.
type Readings string

// questions has the answers to each question.
var questions = []string{
	"not-found=ignored|absent",
	"refusals=ignored|false",
	"error-fields=ignored|unknown",
	"error-texts=unknown|ok",
	"results=ignored|outcome|previous|token",
	"add-results=new|old|ignored|unit",
	"initial=inferred|default|empty|distinct",
	"replies=literal|decoded",
	"scopes=ignored|keys",
}

// Questions returns what Readings can settle, as QUESTION=ANSWER|ANSWER....
// [docs/reference/history-formats.md] explains the answers.
//
// [docs/reference/history-formats.md]: https://github.com/tenet-go/tenet/blob/main/docs/reference/history-formats.md#readings
func Questions() []string { return slices.Clone(questions) }

// Answer returns the chosen answer to a question, or "". The entry "defaults"
// settles a question without an answer.
func (r Readings) Answer(question string) (answer string, settled bool) {
	for entry := range strings.SplitSeq(string(r), ",") {
		if name, answer, _ := strings.Cut(entry, "="); name == question {
			return answer, true
		}
		settled = settled || entry == "defaults"
	}
	return "", settled
}

// Validate returns an error for an unknown question or answer, and for two
// answers to one question.
func (r Readings) Validate() error {
	for entry := range strings.SplitSeq(string(r), ",") {
		if entry == "" || entry == "defaults" {
			continue
		}
		name, answer, _ := strings.Cut(entry, "=")
		offers := func(question string) bool {
			answers, found := strings.CutPrefix(question, name+"=")
			return found && slices.Contains(strings.Split(answers, "|"), answer)
		}
		if !slices.ContainsFunc(questions, offers) {
			return fmt.Errorf("--reading %q: expected one of %s", entry, strings.Join(questions, ", "))
		}
		if first, _ := r.Answer(name); first != answer {
			return fmt.Errorf("--reading %s is both %s and %s: expected one answer", name, first, answer)
		}
	}
	return nil
}
