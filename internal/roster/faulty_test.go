//go:build extended

package roster_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestANodeThatCannotApplyGetsNoVote(t *testing.T) {
	withEachLog(t, func(t *testing.T, f *fleet) {
		f.start("abc")
		f.settle()
		f.faulty = true
		f.start("d")
		f.await("d stops", time.Minute, func() bool { return f.nodes['d'].Err() != nil })
		time.Sleep(10 * time.Second) // virtual: the coordinator goes on trying
		require.Len(t, f.voters('a'), 3)

		f.stop("d")
		f.faulty = false
		f.start("d")
		f.settle()
	})
}
