package proctree

import (
	"fmt"
	"slices"
	"strings"
)

// An excerpt of a log has at most this many lines, of this many characters.
const excerptLines, excerptWidth = 12, 1000

// Excerpt returns the last lines of a log, each after a newline. If the process
// has crashed, it returns the start of the runtime's report, which has the
// cause.
func Excerpt(log string) string {
	lines := strings.FieldsFunc(log, func(r rune) bool { return r == '\n' })
	from := slices.IndexFunc(lines, func(line string) bool {
		return strings.HasPrefix(line, "panic: ") || strings.HasPrefix(line, "fatal error: ")
	})
	if from < 0 {
		from = max(len(lines)-excerptLines, 0)
	}
	var b strings.Builder
	for _, line := range lines[from:min(from+excerptLines, len(lines))] {
		fmt.Fprintf(&b, "\n| %.*s", excerptWidth, line)
	}
	return b.String()
}
