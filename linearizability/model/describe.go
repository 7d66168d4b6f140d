package model

import (
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
)

// DescribeAs is like [Describe] for the action of op. For a built-in model it uses the
// word that the input has for op: "get -> 3" and not "dequeue -> 3".
func DescribeAs(m Model, a Action, op *history.Operation) string {
	text := Describe(m, a)
	meanings := verbsOf(m)
	meaning, err := meanings.find(op.F, "")
	if err != nil {
		return text
	}
	usual, rest, _ := strings.Cut(text, " ")
	if amount, isNegative := strings.CutPrefix(rest, "-"); usual == "add" && isNegative && isDecrement(op.F) {
		return op.Word() + " " + amount
	}
	// Some descriptions begin with another word, as "failed cas of 1" does.
	if meanings[usual] != meaning {
		return text
	}
	return op.Word() + strings.TrimPrefix(text, usual)
}

// isDecrement reports whether f subtracts from a counter. No other model has such a word.
func isDecrement(f string) bool { return counterVerbs[normalize(f)] == counterSub }

// verbsOf returns the words of a built-in model, or nil.
func verbsOf(m Model) verbs {
	switch m := m.(type) {
	case *register:
		return m.verbs
	case *kv:
		return kvVerbs
	case *container:
		return m.verbs
	case *unorderedQueue:
		return m.verbs
	case set:
		return setVerbs
	case list:
		return listVerbs
	case mutex, reentrantMutex:
		return lockVerbs
	case semaphore:
		return semaphoreVerbs
	case counter, *sumCounter, *growingCounter:
		return counterVerbs
	case *bank:
		return bankVerbs
	case product:
		return verbsOf(m.each)
	case *unknownInits:
		return verbsOf(m.Model)
	case unknownInit:
		return verbsOf(m.Model)
	}
	return nil
}
