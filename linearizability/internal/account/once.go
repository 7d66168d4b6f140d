package account

import (
	"regexp"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
)

// This file has the rule that one answer settles a question.

const flagPattern = `--(?:model [a-z-]+|reading [a-z=,-]*[a-z]|init (?:'[^']*'|[^\s,;]+))`

var (
	// answerFlags matches the flags of one answer in a question.
	answerFlags = regexp.MustCompile(flagPattern + `(?: ` + flagPattern + `)*`)
	twoReadings = regexp.MustCompile(`(--reading \S+) --reading `)
)

// IsQuestion reports whether the reason for an undecided verdict offers answers.
func IsQuestion(why string) bool { return answerFlags.MatchString(why) }

// AskAtOnce takes the reason why a history with the stated readings is undecided. If an
// answer would lead to a second question, the result has that question in its place.
// ask returns the reason why the history is undecided with other readings, or "".
func AskAtOnce(why string, stated history.Readings, ask func(history.Readings) string) string {
	if strings.Contains(why, tooManyReadings) {
		return why
	}
	for _, flag := range slices.Compact(answerFlags.FindAllString(why, -1)) {
		entries, isReading := strings.CutPrefix(flag, "--reading ")
		if flag == "--init nil" || strings.Contains(why, flag+ifEmpty) {
			entries, isReading = "initial=default", true
		}
		if !isReading || strings.Contains(entries, " ") {
			continue
		}
		if second := ask(history.Readings(entries+",") + stated); IsQuestion(second) {
			why = Nest(why, flag, second)
		}
	}
	return why
}

// Nest adds a second question, which follows from one answer to the first. It offers
// that answer only together with those to the second question.
func Nest(first, flag, second string) string {
	// Without its dashes, the answer is no longer offered.
	name := strings.TrimPrefix(strings.TrimPrefix(flag, "--"), "reading ")
	first = answerFlags.ReplaceAllStringFunc(first, func(other string) string {
		if other == flag {
			return name
		}
		return other
	})
	second = answerFlags.ReplaceAllStringFunc(second, func(more string) string {
		return twoReadings.ReplaceAllString(flag+" "+more, "$1,")
	})
	return first + ". With " + name + ", " + second
}

// DoubtModel returns the question for a history that has a violation under a guessed
// model, and none under another. why is the reason if it is undecided under that one.
func DoubtModel(guessed, other, why string) string {
	question := "the operations fit several models, and the history is invalid with --model " + guessed +
		", but not with --model " + other + "; choose with that flag (in Go, pass no OtherModels)"
	if !IsQuestion(why) {
		return question
	}
	return Nest(question, "--model "+other, why)
}
