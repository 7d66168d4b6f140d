package tlc

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// Exit codes for an assumption, deadlock, safety, liveness or assertion that
// does not hold are in this range.
const (
	firstViolation = 10
	lastViolation  = 14
)

// specFailed is TLC's exit code for a specification that it cannot evaluate.
const specFailed = 75

// checksLiveness begins a line that TLC prints for a model with liveness properties.
const checksLiveness = "Implied-temporal checking"

var (
	statsLine  = regexp.MustCompile(`^([\d,]+) states generated, ([\d,]+) distinct states found, ([\d,]+) states left on queue\.`)
	depthLine  = regexp.MustCompile(`^The depth of the complete state graph search is ([\d,]+)\.`)
	brokenLine = regexp.MustCompile(`^Error: (?:(?:Invariant|Action property|Property) (\S+) is violated|(Deadlock) reached)`)
	// unevaluated matches the failure to evaluate an assumption or a postcondition.
	unevaluated = regexp.MustCompile(`^Error: Evaluating (?:assumption|post ?condition) `)
	// errorBegin matches the first line of an error, and errorEnd the first
	// line after it.
	errorBegin = regexp.MustCompile(`^(Error:|Lexical error|Semantic errors:|\*\*\*)`)
	errorEnd   = regexp.MustCompile(`^([\d,]+ states generated|Worker: |Finished in |Finished checking temporal|Starting\.\.\.)`)
)

// parse reads the whole output of TLC.
func parse(out string, exitCode int, module string) (*Result, error) {
	text := errorText(out)
	if exitCode == firstViolation && unevaluated.MatchString(text) && !strings.Contains(text, "Assert evaluated to FALSE") {
		exitCode = specFailed // TLC exits as if the formula were false
	}
	violated := exitCode >= firstViolation && exitCode <= lastViolation
	if exitCode != 0 && !violated {
		if text == "" {
			text = strings.TrimSpace(out)
		}
		return nil, &SpecError{Module: module, ExitCode: exitCode, Text: text}
	}
	r := &Result{Liveness: strings.Contains(out, checksLiveness)}
	counted, queued := false, int64(0)
	for line := range strings.Lines(out) {
		if m := statsLine.FindStringSubmatch(line); m != nil {
			r.Generated, r.Distinct, queued, counted = number(m[1]), number(m[2]), number(m[3]), true
		}
		if m := depthLine.FindStringSubmatch(line); m != nil {
			r.Depth = number(m[1])
		}
	}
	if violated {
		r.Violation = &Violation{Property: brokenProperty(text), Text: text, ExitCode: exitCode}
		return r, nil
	}
	if !counted || !strings.Contains(out, "No error has been found") {
		return nil, &SpecError{Module: module, Text: fmt.Sprintf("it ended without a verdict:\n%s", strings.TrimSpace(out))}
	}
	if queued > 0 { // TLC reports no error then, too
		text := fmt.Sprintf(`it stopped with %d of %d states unexplored: remove TLCSet("exit", TRUE) or the Java option tlc2.TLC.stopAfter`, queued, r.Distinct)
		return nil, &SpecError{Module: module, Text: text}
	}
	return r, nil
}

// errorText returns the lines of TLC's output that belong to errors.
func errorText(out string) string {
	var b strings.Builder
	inside := false
	for line := range strings.Lines(out) {
		switch {
		case errorBegin.MatchString(line):
			inside = true
		case errorEnd.MatchString(line):
			inside = false
		}
		if inside {
			b.WriteString(line)
		}
	}
	return strings.TrimSpace(b.String())
}

func brokenProperty(text string) string {
	for line := range strings.Lines(text) {
		if m := brokenLine.FindStringSubmatch(line); m != nil {
			return m[1] + m[2]
		}
	}
	return ""
}

// number reads digits with commas between them. The patterns ensure that there
// is nothing else.
func number(digits string) int64 {
	n, err := strconv.ParseInt(strings.ReplaceAll(digits, ",", ""), 10, 64)
	if err != nil {
		panic("tlc: " + err.Error())
	}
	return n
}
