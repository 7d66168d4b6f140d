package main

import (
	"strings"
	"unicode/utf8"
)

// wrap breaks a text between words into lines of at most 100 columns. The first
// line begins with first, and the others with indent.
func wrap(text, first, indent string) string {
	const width = 100
	var lines []string
	line := first
	separator := ""
	for word := range strings.FieldsSeq(text) {
		longer := line + separator + word
		if separator != "" && utf8.RuneCountInString(longer) > width {
			lines = append(lines, line)
			longer = indent + word
		}
		line = longer
		separator = " "
	}
	return strings.Join(append(lines, line), "\n")
}
