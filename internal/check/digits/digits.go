// Package digits formats numbers for Tenet's own commands and reports.
package digits

import (
	"fmt"
	"strings"
)

// Grouped returns a number with a comma between groups of three digits.
func Grouped[T ~int | ~int64 | ~uint64](n T) string {
	digits := fmt.Sprint(n)
	sign := ""
	if digits[0] == '-' {
		sign, digits = "-", digits[1:]
	}
	var b strings.Builder
	for i, d := range digits {
		if i > 0 && (len(digits)-i)%3 == 0 {
			b.WriteByte(',')
		}
		b.WriteRune(d)
	}
	return sign + b.String()
}
