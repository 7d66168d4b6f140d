package certificate

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestCheckerIsSmall limits the lines of code of the checker, without comments
// and blank lines, so that it can be read in one sitting.
func TestCheckerIsSmall(t *testing.T) {
	for file, limit := range map[string]int{"checker.go": 150, "bruteforce.go": 100, "partition.go": 60} {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		lines := 0
		for line := range strings.Lines(string(text)) {
			if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "//") {
				lines++
			}
		}
		require.Less(t, lines, limit, file)
	}
}
