package pluscal

import (
	"slices"
	"strings"
)

// The translator copies the expressions of an algorithm. It only adds primes,
// parentheses and [self], and rearranges what stands around keywords and
// punctuation. So each phrase of the algorithm must occur in its translation. A
// phrase is a run of names, literals and operators, such as n + 1.

// keywords end a phrase. The translator drops them or replaces them.
var keywords = strings.Fields(`algorithm assert await begin call define do either else elsif end fair goto if macro or
	print procedure process return self skip then variable variables when while with TRUE`)

// punctuation ends a phrase too. It includes the = and \in of declarations.
var punctuation = strings.Fields(`; , : . := = == \in || ( ) [ ] { } << >> -> |-> ' ! @`)

// missingPhrase returns the first phrase of the algorithm that its translation
// lacks, or "".
func (m *Module) missingPhrase() string {
	translated := tokens(m.translation)
	// The translator says so if it renames something, as from x to x_P.
	renames := strings.Contains(m.translation, " changed to ")
	// It needs no labels for an algorithm that is one endless loop.
	hasLabels := slices.Contains(translated, "pc")

	text := plain(withoutAdditions(translated), renames)
	for _, phrase := range phrases(withoutMacros(withoutProse(tokens(m.algorithm))), hasLabels) {
		if !strings.Contains(text, plain(phrase, renames)) {
			return strings.Join(phrase, " ")
		}
	}
	return ""
}

// withoutProse returns the tokens up to the end of the algorithm.
func withoutProse(all []string) []string {
	if len(all) > 0 && all[0] == "{" {
		return all[:closing(all, 0, "{", "}")]
	}
	if end := slices.Index(all, "algorithm"); end >= 0 {
		return all[:end]
	}
	return all
}

// closing returns the position of the bracket that closes the first one at or
// after a position, or the last position if there is none.
func closing(all []string, from int, open, shut string) int {
	depth := 0
	for at := from; at < len(all); at++ {
		switch all[at] {
		case open:
			depth++
		case shut:
			if depth--; depth == 0 {
				return at
			}
		}
	}
	return len(all) - 1
}

// withoutMacros drops the definitions and calls of macros. An unused macro or
// argument does not reach the translation.
func withoutMacros(all []string) (rest []string) {
	var macros []string
	for at := 0; at < len(all); at++ {
		switch {
		case all[at] == "macro" && at+1 < len(all):
			macros = append(macros, all[at+1])
			at = endOfMacro(all, at)
			rest = append(rest, ";")
		case slices.Contains(macros, all[at]) && at+1 < len(all) && all[at+1] == "(":
			at = closing(all, at, "(", ")")
			rest = append(rest, ";")
		default:
			rest = append(rest, all[at])
		}
	}
	return rest
}

// endOfMacro returns the position of the last token of a macro's definition.
func endOfMacro(all []string, start int) int {
	if all[0] == "{" { // the syntax with braces
		return closing(all, start, "{", "}")
	}
	if length := slices.Index(all[start+1:], "macro"); length >= 0 { // end macro
		return start + 1 + length
	}
	return len(all) - 1
}

// phrases splits an algorithm at its keywords and punctuation.
func phrases(all []string, withLabels bool) (found [][]string) {
	start := 0
	for at, t := range all {
		if !slices.Contains(keywords, t) && !slices.Contains(punctuation, t) {
			continue
		}
		phrase := all[start:at]
		start = at + 1
		if t == ":" && !withLabels {
			continue
		}
		// The modifiers in fair+ and in label:- are no operators.
		if len(phrase) > 0 && (phrase[0] == "+" || phrase[0] == "-") {
			phrase = phrase[1:]
		}
		if len(phrase) > 0 {
			found = append(found, phrase)
		}
	}
	return found
}

// withoutAdditions drops what the translator adds inside a phrase.
func withoutAdditions(all []string) (rest []string) {
	for at := 0; at < len(all); at++ {
		switch {
		case all[at] == "'":
		case slices.Equal(all[at:min(at+3, len(all))], []string{"[", "self", "]"}):
			at += 2
		default:
			rest = append(rest, all[at])
		}
	}
	return rest
}

// plain returns tokens as a text in which a search finds only whole tokens. Quotes
// are dropped, since a label becomes a string.
func plain(all []string, renames bool) string {
	var b strings.Builder
	for _, t := range all {
		t = strings.Trim(t, `"`)
		if renames {
			t, _, _ = strings.Cut(t, "_")
		}
		b.WriteString("\n" + t)
	}
	return b.String() + "\n"
}
