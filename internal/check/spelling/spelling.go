// Package spelling suggests corrections for mistyped names, for Tenet's own
// tests and commands.
package spelling

import (
	"fmt"
	"strings"
)

// Hint returns the remedy for an unknown name: a question that suggests the
// closest known name, or else the list of known names.
func Hint(name string, known []string) string {
	if closest := Closest(name, known); closest != "" {
		return fmt.Sprintf("did you mean %q?", closest)
	}
	return "expected one of " + strings.Join(known, ", ")
}

// Closest returns the known name with the smallest edit distance to name,
// ignoring case. It returns "" if even that one differs by more than one edit
// per three letters, and name is not a prefix of it.
func Closest(name string, known []string) (closest string) {
	const minPrefix = 3
	name = strings.ToLower(name)
	limit := max(len(name)/3, 1)
	best := limit + 1
	for _, k := range known {
		d := distance(name, strings.ToLower(k))
		if len(name) >= minPrefix && strings.HasPrefix(strings.ToLower(k), name) {
			d = min(d, limit)
		}
		if d < best {
			closest, best = k, d
		}
	}
	return closest
}

// distance counts the insertions, deletions, substitutions and swaps of
// adjacent bytes that turn a into b.
func distance(a, b string) int {
	d := make([][]int, len(a)+1)
	for i := range d {
		d[i] = make([]int, len(b)+1)
		for j := range d[i] {
			switch {
			case i == 0 || j == 0:
				d[i][j] = i + j
			case a[i-1] == b[j-1]:
				d[i][j] = d[i-1][j-1]
			default:
				d[i][j] = 1 + min(d[i-1][j], d[i][j-1], d[i-1][j-1])
				if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
					d[i][j] = min(d[i][j], 1+d[i-2][j-2])
				}
			}
		}
	}
	return d[len(a)][len(b)]
}
