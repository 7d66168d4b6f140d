//go:build extended

package steps

import (
	"flag"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyAWorkerDropsTheMeaningOfEarlierReleases(t *testing.T) {
	data := []byte("some saved input")
	both := []Input{Decode(data), Scramble(data)}
	var ordinary Reader
	for range 2 * startingInputs {
		require.Equal(t, both, ordinary.Inputs(data))
	}

	require.NoError(t, flag.Set("test.fuzzworker", "true"))
	t.Cleanup(func() { require.NoError(t, flag.Set("test.fuzzworker", "false")) })
	var worker Reader
	for range startingInputs {
		require.Equal(t, both, worker.Inputs(data))
	}
	require.Equal(t, both[1:], worker.Inputs(data))
}
