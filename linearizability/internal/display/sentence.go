package display

import (
	"strconv"
	"strings"
)

// shownStates is the largest number of states that a sentence lists.
const shownStates = 5

// Unplaceable says that an operation fits none of the states, which the words
// of lead introduce. accepting is true if a state allows the operation itself.
func Unplaceable(operation, lead string, states []string, accepting bool) string {
	end := "."
	if accepting {
		end = ", and no order that goes on from there explains the other results."
	}
	return operation + " cannot be placed: " + lead + " " + alternatives(states) + end
}

// NoOrder says that n operations, which end with last, are not linearizable.
func NoOrder(last string, n int) string {
	return "No order of " + Those(n) + ", up to " + last + ", explains their results."
}

// Those refers to the n operations of a failing part.
func Those(n int) string {
	if n == 1 {
		return "the one operation that matters"
	}
	return "the " + strconv.Itoa(n) + " operations that matter"
}

// alternatives returns "a, b or c", or "a, b or 7 others" if there are many.
func alternatives(states []string) string {
	text := Shorten(states[0])
	for i := 1; i < len(states); i++ {
		switch i {
		case len(states) - 1:
			text += " or " + Shorten(states[i])
		case shownStates:
			return text + " or " + strconv.Itoa(len(states)-i) + " others"
		default:
			text += ", " + Shorten(states[i])
		}
	}
	return text
}

// longest is the most bytes of a value that a sentence shows in full.
const longest = 80

// Shorten keeps the two ends of a text of more than 80 bytes.
func Shorten(s string) string {
	if len(s) <= longest {
		return s
	}
	return strings.ToValidUTF8(s[:longest/2], "") + "..." + strings.ToValidUTF8(s[len(s)-longest/2:], "")
}
