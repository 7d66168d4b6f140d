package account

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
)

// topic identifies one of history.Questions.
type topic int

const (
	notFound topic = iota
	refusals
	errorFields
	errorTexts
	results
	addResults
	initial
	replies
	scopes
)

var topics = [...]string{"not-found", "refusals", "error-fields", "error-texts", "results", "add-results", "initial", "replies", "scopes"}

// Answers has the answer to each question.
type Answers [len(topics)]string

// meanings has a sentence for each answer.
var meanings = map[string]string{
	"not-found=ignored":    `an error that may mean "not found" says nothing about the object`,
	"not-found=absent":     `an error that may mean "not found" means that a call found nothing`,
	"refusals=ignored":     "a status, error or unused field does not say whether a condition held",
	"refusals=false":       "a status, error or unused field says that a condition did not hold",
	"error-fields=ignored": "a call's status holds although another field looks like an error",
	"error-fields=unknown": "an error in another field than the status means an unknown outcome",
	"error-texts=unknown":  "a call with an unfamiliar error text has an unknown outcome",
	"error-texts=ok":       "an error text that comes with a result, or with every write, means success",
	"results=ignored":      "an update took effect whatever it returned",
	"results=outcome":      "the result of an update says whether it took effect",
	"results=previous":     "a write, delete or compare-and-set returns the value that it found",
	"results=token":        "an acquisition returns a fencing token, which must grow",
	"add-results=new":      "an addition returns the new value",
	"add-results=old":      "an addition returns the old value",
	"add-results=ignored":  "the result of an addition is not the counter's value",
	"add-results=unit":     "the value of an addition is its result, and its amount is 1",
	"initial=inferred":     "the store was in use, and results show its initial state",
	"initial=default":      "a first result does not show the initial value",
	"initial=empty":        "the store was new, and a missing key reads as nil or as a blank value",
	"initial=distinct":     "the store was in use, and held no value that the history writes",
	"replies=literal":      "a result that looks like a printed reply is itself the value",
	"replies=decoded":      "a result that looks like a printed reply stands for a value, nil or an error",
	"scopes=ignored":       "an unused field or argument, such as a path or bucket, does not name the object",
	"scopes=keys":          "an unused field or argument, such as a path or bucket, is part of the key",
}

// question is a topic with the answers that a history supports.
type question struct {
	topic topic
	// example raised the question. It is nil if no operation did.
	example *history.Operation
	usual   string
	others  []offer
}

// offer is an answer other than the default.
type offer struct {
	answer string
	when   relevance
}

// relevance says which verdict an answer may overturn. An answer that only adds
// constraints cannot remove a violation. Other answers have no support but that
// the default reading fails.
type relevance uint8

const (
	always relevance = iota
	ifValid
	ifInvalid
)

func (r relevance) appliesTo(o engine.Outcome) bool {
	return r == always || (r == ifValid) == (o == engine.Valid)
}

func (q *question) offer(answer string, when relevance, supported bool) {
	if supported && q.example != nil && answer != q.usual {
		q.others = append(q.others, offer{answer, when})
	}
}

func (q *question) assumption(answer string) history.Assumption {
	reading, call := topics[q.topic]+"="+answer, q.example.F
	if q.example.Status == history.OK {
		call += fmt.Sprintf(" -> %.60s", q.example.Output)
	}
	return history.Assumption{Text: meanings[reading] + ", as for " + call, Line: int(q.example.ReturnLine), Reading: reading}
}

// questions returns each question, in the order of topics, with the user's answers.
func (a *Account) questions() []question {
	sums := a.settle(a.sumQuestion())
	return []question{
		a.settle(a.hintQuestion(notFound, history.HintAbsent, "ignored", "absent")),
		a.settle(a.hintQuestion(refusals, history.HintRefused, "ignored", "false")),
		a.settle(a.hintQuestion(errorFields, history.HintFailed, "ignored", "unknown")),
		a.settle(a.hintQuestion(errorTexts, history.HintAnswered, "unknown", "ok")),
		a.settle(a.resultQuestion()),
		sums,
		a.settle(a.initialQuestion(a.builtIn == "counter" && sums.usual != "ignored")),
		a.settle(a.replyQuestion()),
		a.settle(a.scopeQuestion()),
	}
}

func (a *Account) settle(q question) question {
	if answer, settled := a.chosen.Answer(topics[q.topic]); settled {
		q.usual, q.others = cmp.Or(answer, q.usual), nil
	}
	return q
}

// isChosen reports whether the user gave an answer.
func (a *Account) isChosen(t topic, answer string) bool {
	chosen, _ := a.chosen.Answer(topics[t])
	return chosen == answer
}

func (a *Account) hintQuestion(t topic, hint history.Hint, usual, other string) question {
	q, when := question{topic: t, example: a.hints[hint].open, usual: usual}, ifValid
	if a.isChosen(t, other) {
		q.example = a.hints[hint].first
	}
	if a.hints[hint].weakens {
		when = always
	}
	q.offer(other, when, true)
	return q
}

func (a *Account) resultQuestion() question {
	var telling, expected, swaps, existed, token *history.Operation
	for _, f := range a.functions {
		telling, expected = cmp.Or(telling, f.telling), cmp.Or(expected, f.expected)
		swaps, existed = cmp.Or(swaps, f.swaps), cmp.Or(existed, f.existed)
		if f.tokens.likely() || a.isChosen(results, "token") {
			token = cmp.Or(token, f.tokens.first)
		}
		if a.zeroRefuses(f) {
			telling = cmp.Or(telling, f.zero)
		}
		if f.nilRefuses() {
			telling = cmp.Or(telling, f.empty)
		}
	}
	q := question{topic: results, example: cmp.Or(telling, swaps, existed, token), usual: "ignored"}
	q.offer("outcome", always, telling != nil)
	q.offer("outcome", ifValid, telling == nil && existed != nil)
	q.offer("token", ifValid, token != nil)
	q.offer("previous", always, cmp.Or(expected, swaps) != nil)
	return q
}

func (a *Account) initialQuestion(checksSums bool) question {
	if checksSums {
		q := question{topic: initial, example: a.counter.first, usual: "default"}
		if a.counter.inUse {
			q.usual = "inferred"
		}
		q.offer("inferred", ifInvalid, !a.counter.confirmed)
		return q
	}
	if !a.subject.Infer {
		q := question{topic: initial, usual: "default"}
		if a.foundOld != nil {
			q.example = &a.foundOld.Read
		}
		// No format says whether a missing key reads as nil or as 0.
		q.offer("inferred", ifInvalid, !a.subject.StartsEmpty || a.foundOld != nil && a.foundOld.IsBlank())
		return q
	}
	return question{topic: initial, usual: "inferred"} // Start and DoubtViolation raise it
}

// Default returns the user's answers, and the default for the other questions.
func (a *Account) Default() Answers {
	var answers Answers
	for _, q := range a.questions() {
		answers[q.topic] = q.usual
	}
	return answers
}

// maxReadings limits the combinations of answers that are checked, including the
// default one.
const maxReadings = 16

// tooManyReadings is in the reason why a history with more is undecided.
const tooManyReadings = "readings, and at most"

// Compare takes the outcome of the default reading, and calls check for each other
// combination of supported answers. It returns "" if all agree, and otherwise the
// reason why the history is undecided. An error of check means that the model
// rejects the reading, which then does not count. A valid history is also undecided
// if all its reads, or all its writes, have failed.
func (a *Account) Compare(outcome engine.Outcome, check func(Answers) (engine.Outcome, error)) string {
	if outcome == engine.Undecided {
		return ""
	}
	all := a.combinations(outcome)
	usual := all[0]
	if len(all) > maxReadings {
		return fmt.Sprintf("the history has %d %s %d are checked: it is %s with %s; %s",
			len(all), tooManyReadings, maxReadings, outcome, usual.flag(all[len(all)-1]), remedy)
	}
	for _, answers := range all[1:] {
		if other, err := check(answers); err == nil && other != outcome {
			return fmt.Sprintf("the history is %s with %s, but %s with %s (%s); %s",
				outcome, usual.flag(answers), other, answers.flag(usual), answers.meaning(usual), a.remedyFor(answers))
		}
	}
	if outcome == engine.Valid {
		return a.unobserved()
	}
	return a.doubtOfKeys()
}

// combinations returns the default answers, followed by the others that could
// overturn an outcome.
func (a *Account) combinations(outcome engine.Outcome) []Answers {
	all := []Answers{a.Default()}
	for _, q := range a.questions() {
		before := all
		for _, o := range q.others {
			if !o.when.appliesTo(outcome) {
				continue
			}
			for _, answers := range before {
				answers[q.topic] = o.answer
				all = append(all, answers)
			}
		}
	}
	return all
}

const remedy = "choose with that flag (in Go, history.Readings)"

// remedyFor is the remedy if the answers have another outcome than the default ones.
func (a *Account) remedyFor(answers Answers) string {
	switch old := a.foundOld; {
	case old == nil || !answers.InUse():
		return remedy
	case old.Repeats:
		return remedy + ifDistinct(answers.beyond(a.Default().IfInUse()))
	case !old.Common.IsNil():
		return remedy + ", or pass --init " + shellWord(old.Common) + " if all keys start so"
	}
	return remedy
}

// beyond returns the entries of history.Readings in which the answers differ from others.
func (answers Answers) beyond(others Answers) []string {
	var entries []string
	for t, answer := range answers {
		if answer != others[t] {
			entries = append(entries, topics[t]+"="+answer)
		}
	}
	return entries
}

func (answers Answers) flag(others Answers) string {
	return "--reading " + strings.Join(answers.beyond(others), ",")
}

func (answers Answers) meaning(others Answers) string {
	entries := answers.beyond(others)
	for i, entry := range entries {
		entries[i] = meanings[entry]
	}
	return strings.Join(entries, "; ")
}
