package format

import (
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
)

// This file finds what error texts, status codes and unused fields suggest about
// an operation. A wrong hint can make a verdict undecided, but never wrong. The
// lists only confirm a meaning: doubtTexts and Review treat what they lack.

// signal is what the value of a field may say about a call.
type signal uint8

const (
	silent     signal = iota
	absent            // the key does not exist
	refused           // a condition did not hold
	failed            // the call ended with an error
	negative          // false: any of the three
	rolledBack        // an update was not committed
	vague             // what is absent or refuses may be a server
)

// Words are in canonical form.
var (
	noErrors     = strings.Fields("ok success succeeded none nil null noerror errnone na false 0 00000")
	falseWords   = strings.Fields("false f no n 0")
	absenceWords = strings.Fields("notfound nokey nosuch notexist doesntexist nonode noent norows nodocuments missing absent cachemiss redisnil nilreturned empty")
	refusalWords = strings.Fields("mismatch conflict condition compare casfail version already held locked busy")
	// interruptionWords confirm that a call got no response, and rejectionWords that
	// it never reached the object. A phrase comes before the words in it.
	interruptionWords = strings.Fields("timeout timedout deadline unavailable reset broken cancel eof closed indeterminate missingresponse missingreply")
	rejectionWords    = strings.Fields("nosuchhost hostnotfound leadernotfound noleaderfound regionnotfound shardnotfound " +
		"leader noroute unreachable connectionrefused econnrefused denied unauthorized forbidden abort rollback rolledback serializ deadlock")
	failureWords = strings.Fields("refused unknown fail error exception")
	serverWords  = strings.Fields("available node server quorum replica cluster connection pool")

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

// withoutKey returns an error in canonical form. It drops the key of the call, whose
// words say nothing about the error.
func withoutKey(failure, key history.Value) string {
	return canonical(replaceKey(textOf(failure), textOf(key), ""))
}

// replaceKey replaces the first occurrence of a key as a word of a longer text.
func replaceKey(text, key, with string) string {
	isInWord := func(at int) bool { return at >= 0 && at < len(text) && canonical(text[at:at+1]) != "" }
	for from := 0; key != "" && key != text; {
		at := strings.Index(text[from:], key)
		if at < 0 {
			break
		}
		if at += from; !isInWord(at-1) && !isInWord(at+len(key)) {
			return text[:at] + with + text[at+len(key):]
		}
		from = at + 1
	}
	return text
}

// isUnreached reports whether an error in canonical form confirms that a call has
// not seen the object.
func isUnreached(text string) bool {
	return containsAny(text, interruptionWords) || containsAny(text, rejectionWords)
}

// saysAbsent reports whether an error in canonical form misses something other than
// a server or a response.
func saysAbsent(text string) bool {
	if !containsAny(text, absenceWords) {
		return false
	}
	for _, phrase := range slices.Concat(interruptionWords, rejectionWords) {
		text = strings.ReplaceAll(text, phrase, " ")
	}
	return containsAny(text, absenceWords)
}

// signalOf interprets a status or an error of a call with the given key.
func signalOf(v, key history.Value) signal {
	if v == history.Bool(false) {
		return negative
	}
	status, isCode := httpStatus(v)
	if status == history.OK || isNoError(v) {
		return silent
	}
	switch text := withoutKey(v, key); {
	case text == "404" || text == "410" || saysAbsent(text):
		return absent
	case text == "409" || text == "412" || text == "423" || containsAny(text, refusalWords) && !containsAny(text, interruptionWords):
		return refused
	case text == "failed" || text == "failure" || text == "false":
		return negative
	case isCode || isUnreached(text) || containsAny(text, failureWords):
		return failed
	}
	return silent
}

// errorSignal interprets an error, which is a failure unless it says more.
func errorSignal(v, key history.Value) signal {
	if isNoError(v) {
		return silent
	}
	if s := signalOf(v, key); s != silent {
		return s
	}
	return failed
}

// interpreter returns what a value says about a call with the given key.
type interpreter func(v, key history.Value) signal

// interpreterOf returns the function that interprets an unused field. It returns
// nil if the user has excluded the field with --field ROLE=-.
func interpreterOf(name string, chosen map[string]string) interpreter {
	ifFalse := func(s signal) interpreter {
		return func(v, _ history.Value) signal {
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
		return func(v, key history.Value) signal {
			if v.Kind() == history.KindInt && !strings.HasPrefix(name, "err") { // such as timeout_ms
				return silent
			}
			return errorSignal(v, key)
		}
	}
	return func(v, _ history.Value) signal {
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

// addValue adds the signal that the value v has given.
func (s *signals) addValue(one signal, v, key history.Value) {
	s.add(one)
	if (one == absent || one == refused) && isVague(withoutKey(v, key)) {
		s.add(vague)
	}
}

// isVague reports whether an error in canonical form, such as nonodeavailable, says
// that a server is absent or busy. Such an error does not call Jepsen's :fail into
// question. ZooKeeper's plain NoNode is about the key.
func isVague(text string) bool {
	return containsAny(strings.ReplaceAll(text, "nonode", ""), serverWords) && !strings.Contains(text, "key")
}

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
	case status == history.Info && !reads && s.has(refused): // the input does not show its condition
		return history.HintRefused
	case status == history.OK && !reads && s.has(rolledBack) && output != history.Bool(false):
		return history.HintRefused
	case status == history.OK && !reads && (s.has(negative) || s.has(refused)):
		return history.HintFailed
	}
	return history.NoHint
}

// setHint sets the hint of one of Jepsen's completions.
func (s signals) setHint(e *history.Event) {
	statuses := [...]history.Status{history.EventOK: history.OK, history.EventFail: history.Fail, history.EventInfo: history.Info}
	e.Hint = s.hint(e.F, statuses[e.Type], e.Value)
	isDefined := e.Type == history.EventInfo || e.Type == history.EventFail && s.has(vague)
	e.Defined = e.Hint != history.NoHint && isDefined
}

func isConditional(f string) bool {
	return isCAS(f) || strings.HasPrefix(f, "put-if") || strings.Contains(f, "lock") || strings.Contains(f, "acquire")
}

// isAddition reports whether f may add to a counter.
func isAddition(f string) bool {
	return slices.Contains(additions, f)
}

var additions = strings.Fields("add inc incr increment dec decr decrement sub subtract")

// doubtField keeps a question open in a converted history. An error text would not,
// because Jepsen's format defines :info and :fail.
const doubtField = "may-be"

var doubtWords = map[history.Hint]string{history.HintAbsent: "not-found", history.HintRefused: "refused", history.HintFailed: "unknown"}

// takeDoubt sets the hint of e from the value of doubtField.
func takeDoubt(e *history.Event, v history.Value) {
	for hint, word := range doubtWords {
		if word == textOf(v) {
			e.Hint, e.Defined = hint, false
		}
	}
}

// hintField returns a field from which a reader gets the hint of an event again.
func hintField(e *history.Event) (name string, v history.Value) {
	isOpen := e.Type == history.EventInfo && !e.Defined || e.Type == history.EventFail && e.Hint == history.HintFailed
	if isOpen && doubtWords[e.Hint] != "" {
		return doubtField, history.String(doubtWords[e.Hint])
	}
	if e.Type == history.EventFail && e.Defined { // a plain error would raise a question; see isVague
		if e.Hint == history.HintAbsent {
			return "error", history.String("server not found")
		}
		return "error", history.String("server busy")
	}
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
