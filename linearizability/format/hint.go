package format

import (
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
)

// This file finds what error texts, status codes and unused fields suggest about
// an operation. A wrong hint can make a verdict undecided, but never wrong.

// signal is what the value of a field may say about a call.
type signal uint8

const (
	silent     signal = iota
	absent            // the key does not exist
	refused           // a condition did not hold
	failed            // the call ended with an error
	negative          // false: any of the three
	rolledBack        // an update was not committed
)

// Words are in canonical form.
var (
	noErrors     = strings.Fields("ok success succeeded none nil null noerror errnone na false 0 00000")
	falseWords   = strings.Fields("false f no n 0")
	absenceWords = strings.Fields("notfound nokey nosuch notexist doesntexist nonode noent norows nodocuments missing absent cachemiss redisnil nilreturned empty")
	// otherSubjects are things other than a key that an error may miss.
	otherSubjects = strings.Fields("host leader route session lease region shard response reply")
	refusalWords  = strings.Fields("mismatch conflict condition compare casfail version already held locked busy")
	failureWords  = strings.Fields("timeout timedout deadline unavailable refused reset broken cancel abort unknown fail error exception eof leader")

	errorNames     = strings.Fields("err exception failure failed timeout timedout")
	statusNames    = strings.Fields("status code outcome")
	codeNames      = strings.Fields("sqlstate pgcode rc exitcode exitstatus returncode grpccode grpcstatus")
	presenceNames  = strings.Fields("found exists present hit")
	conditionNames = strings.Fields("swapped applied acquired granted obtained matched updated modified rows affected rowsaffected rowcount")
	successNames   = strings.Fields("ok success succeeded acked acknowledged")
)

func containsAny(text string, words []string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(text, word) })
}

// isNoError reports whether the value of an error field means success.
func isNoError(v history.Value) bool {
	text, isText := v.Text()
	return isUnset(v) || isText && (text == "-" || slices.Contains(noErrors, canonical(text)))
}

// httpStatus returns the outcome of a call with an HTTP status code.
func httpStatus(v history.Value) (status history.Status, isCode bool) {
	code, _ := spelledInteger(v)
	if code >= 200 && code < 300 && code != 202 { // 202 only accepts the request
		return history.OK, true
	}
	return history.Info, code >= 200 && code < 600
}

// signalOf interprets a status or an error.
func signalOf(v history.Value) signal {
	if v == history.Bool(false) {
		return negative
	}
	if status, _ := httpStatus(v); status == history.OK || isNoError(v) {
		return silent
	}
	_, isCode := httpStatus(v)
	switch text := canonical(v.String()); {
	case text == "404" || containsAny(text, absenceWords) && !containsAny(text, otherSubjects):
		return absent
	case text == "409" || text == "412" || containsAny(text, refusalWords):
		return refused
	case text == "failed" || text == "failure" || text == "false":
		return negative
	case isCode || containsAny(text, failureWords):
		return failed
	}
	return silent
}

// errorSignal interprets an error, which is a failure unless it says more.
func errorSignal(v history.Value) signal {
	if isNoError(v) {
		return silent
	}
	if s := signalOf(v); s != silent {
		return s
	}
	return failed
}

// interpreterOf returns the function that interprets an unused field. It returns
// nil if the user has excluded the field with --field ROLE=-.
func interpreterOf(name string, chosen map[string]string) func(history.Value) signal {
	ifFalse := func(s signal) func(history.Value) signal {
		return func(v history.Value) signal {
			if slices.Contains(falseWords, canonical(v.String())) {
				return s
			}
			return silent
		}
	}
	name = canonical(name)
	switch r, _ := usualRole(name); {
	case r != noRole && chosen[roles[r].name] == "-":
		return nil
	case slices.Contains(presenceNames, name):
		return ifFalse(absent)
	case slices.Contains(conditionNames, name):
		return ifFalse(refused)
	case name == "committed":
		return ifFalse(rolledBack)
	case slices.Contains(successNames, name):
		return ifFalse(negative)
	case slices.Contains(codeNames, name):
		return errorSignal
	case containsAny(name, statusNames) || r == roleOutput:
		return signalOf
	case containsAny(name, errorNames):
		return func(v history.Value) signal {
			if v.Kind() == history.KindInt && !strings.HasPrefix(name, "err") { // such as timeout_ms
				return silent
			}
			return errorSignal(v)
		}
	}
	return func(v history.Value) signal {
		word, _ := v.Text()
		if status, known := statuses[strings.ToLower(word)]; known && status != history.OK && word != "info" && word != "INFO" { // not a log level
			return failed
		}
		return silent
	}
}

// signals is the set of the signals of a call.
type signals uint8

func (s *signals) add(one signal) { *s |= 1 << one }

func (s signals) has(one signal) bool { return s&(1<<one) != 0 }

// hint returns the other reading that the signals support for a completed call.
func (s signals) hint(f string, status history.Status, output history.Value) history.Hint {
	if s <= 1<<silent {
		return history.NoHint
	}
	reads := slices.Contains(readers, f)
	switch {
	case status == history.OK && s.has(failed):
		return history.HintFailed
	case s.has(failed):
	case reads && (s.has(absent) || s.has(negative)):
		if status != history.OK || !output.IsNil() {
			return history.HintAbsent
		}
	case isConditional(f) && (s.has(refused) || s.has(negative)):
		if status != history.Fail && output != history.Bool(false) {
			return history.HintRefused
		}
	case strings.HasPrefix(f, "del") && s.has(absent) && status != history.OK: // a struct may have found=false in every update
		return history.HintAbsent
	case status == history.OK && !reads && s.has(rolledBack) && output != history.Bool(false):
		return history.HintRefused
	case status == history.OK && !reads && (s.has(negative) || s.has(refused)):
		return history.HintFailed
	}
	return history.NoHint
}

func (s signals) hintOfEvent(e *history.Event) history.Hint {
	statuses := [...]history.Status{history.EventOK: history.OK, history.EventFail: history.Fail, history.EventInfo: history.Info}
	return s.hint(e.F, statuses[e.Type], e.Value)
}

func isConditional(f string) bool {
	return isCAS(f) || strings.Contains(f, "lock") || strings.Contains(f, "acquire")
}

// isAddition reports whether f may add to a counter.
func isAddition(f string) bool {
	return slices.Contains(additions, f)
}

var additions = strings.Fields("add inc incr increment dec decr decrement sub subtract")

// hintField returns a field from which a reader gets the hint of an event again.
func hintField(e *history.Event) (name string, v history.Value) {
	switch e.Hint {
	case history.HintAbsent:
		return "error", history.String("not found")
	case history.HintRefused:
		if !isConditional(e.F) {
			return "committed", history.Bool(false)
		}
		return "error", history.String("condition not met")
	case history.HintFailed:
		return "error", history.String("unknown")
	case history.HintResult:
		return "result", e.Value
	}
	return "", history.Nil
}
