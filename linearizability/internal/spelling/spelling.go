// Package spelling recognizes numbers that a history has as text.
package spelling

import (
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
)

// IsFraction reports whether v is a text such as "9.5" or "-0.25".
func IsFraction(v history.Value) bool {
	if v.Kind() != history.KindString {
		return false
	}
	text, _ := v.Text()
	whole, fraction, hasPoint := strings.Cut(strings.TrimPrefix(text, "-"), ".")
	return hasPoint && isDigits(whole) && isDigits(fraction)
}

func isDigits(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }
