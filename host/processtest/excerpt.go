package processtest

import (
	"fmt"
	"os"
	"slices"
	"strings"
)

// An excerpt of a log has at most this many lines, of this many characters.
const excerptLines, excerptWidth = 12, 1000

// blame reports a violation by the node. It quotes the node's log, which a CI
// system usually discards.
func (m *Member) blame(format string, args ...any) {
	log, err := os.ReadFile(m.settings.Folder + ".log")
	if err != nil {
		log = []byte(err.Error())
	}
	m.Violate("%s%s", fmt.Sprintf(format, args...), excerpt(string(log)))
}

// excerpt returns the last lines of a log, each after a newline. If the process
// has crashed, it returns the start of the runtime's report, which has the
// cause.
func excerpt(log string) string {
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
