package applier

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/rsm"
)

func TestAStalledCommandDoesNotInflateBatches(t *testing.T) {
	for _, c := range []struct {
		fixed time.Duration // the cost of a batch, plus 1 ms for each entry
		fit   int
	}{{0, 50}, {100 * time.Millisecond, 104}} {
		b := batch{entries: make([]rsm.Logged, 1)}
		b.measure(5 * time.Second)
		for range 20 {
			b.entries = make([]rsm.Logged, b.fit)
			b.measure(c.fixed + time.Duration(b.fit)*time.Millisecond)
		}
		require.InDelta(t, c.fit, b.fit, 2)
	}
}
