//go:build extended

package evidence

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
)

// The operations of each run count once, however often properties are checked.
func TestOperationsAreCounted(t *testing.T) {
	asked := &tally{operations: func(explore.Ghost) (asked, answered int) { return 0, 0 }}
	asked.counting(func() *explore.System { return &explore.System{} })()
	counter := asked.counters[0]
	for _, n := range [][2]int{{0, 0}, {5, 3}, {5, 3}, {9, 7}, {0, 0}, {2, 1}, {0, 0}, {0, 0}, {40, 30}, {41, 30}} {
		counter.note(n[0], n[1])
	}
	require.Equal(t, &Operations{Asked: 9 + 2 + 41, Answered: 7 + 1 + 30}, asked.total())
	require.Nil(t, (&tally{}).total())
}
