//go:build extended

package released

// These tests open what a node has stored about the results of its commands.

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/replicated"
)

func TestSameBuildRepeatsTheStoredResults(t *testing.T) {
	forEachDirectory(t, "results", func(e *env) {
		require.Equal(e, "1;3;", must(runAccount(e, describeDeposit)))
	})
}

func TestChangedResultIsNoticed(t *testing.T) {
	forEachDirectory(t, "results", func(e *env) {
		_, err := runAccount(e, func(d deposit) string { return fmt.Sprint(-d.Amount) })
		require.ErrorIs(e, err, replicated.ErrReplayDiffers)
	})
}

func TestExecutedCommandIsNotSkipped(t *testing.T) {
	type renamed struct{ Cents int }
	forEachDirectory(t, "results", func(e *env) {
		_, err := runAccount(e, func(r renamed) string { return fmt.Sprint(r.Cents) })
		var undecodable *replicated.UndecodableError
		require.ErrorAs(e, err, &undecodable)
	})
}

func TestSkippedCommandStaysSkipped(t *testing.T) {
	type extended struct {
		Amount   int
		Currency string
	}
	describe := func(d extended) string { return fmt.Sprint(d.Amount, d.Currency) }
	forEachDirectory(t, "results", func(e *env) {
		require.Equal(e, "1;3;", must(runAccount(e, describe)))

		// Only the stored results keep the command from taking effect.
		files := must(filepath.Glob(filepath.Join(e.config(1).Dir, "*", datadir.ResultsFile)))
		require.Len(e, files, 1)
		require.NoError(e, os.Remove(files[0]))
		require.Equal(e, "1;2EUR;3;", must(runAccount(e, describe)))
	})
}
