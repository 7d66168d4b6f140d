//go:build extended

package bugsearch

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/systems"
)

func TestTheTableHasAllSystemsAndNoStalePath(t *testing.T) {
	listed := map[string]bool{}
	for _, row := range byPath {
		for prefix := range strings.FieldsSeq(row.prefixes) {
			_, err := os.Stat("../../../" + prefix)
			require.NoError(t, err)
			require.Equal(t, strings.Fields(row.systems), Systems(prefix), "an earlier row hides %s", prefix)
		}
		for name := range strings.FieldsSeq(row.systems) {
			listed[name] = true
		}
	}
	var all []string
	for _, s := range systems.WithHost() {
		all = append(all, s.Name)
	}
	require.ElementsMatch(t, all, slices.Collect(maps.Keys(listed)))
}
