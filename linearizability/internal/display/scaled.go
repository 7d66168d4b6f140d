package display

import (
	"strconv"
	"strings"
)

// Scaled returns n divided by scale, a power of ten, without rounding. It is for
// times whose unit is not specified.
func Scaled(n, scale int64) string {
	digits, isNegative := strings.CutPrefix(strconv.FormatInt(n, 10), "-")
	decimals := len(strconv.FormatInt(scale, 10)) - 1
	digits = strings.Repeat("0", max(0, decimals+1-len(digits))) + digits
	text := digits[:len(digits)-decimals]
	if fraction := strings.TrimRight(digits[len(text):], "0"); fraction != "" {
		text += "." + fraction
	}
	if isNegative {
		return "-" + text
	}
	return text
}
