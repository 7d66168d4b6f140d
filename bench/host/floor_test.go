package bench

import (
	"fmt"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTheFloorStoresAndAppliesEachCommandThreeTimes(t *testing.T) {
	const commands, bytes = 500, 16
	c, err := startFloor(t.Context(), t.TempDir(), nil)
	require.NoError(t, err)
	results := make([]string, commands)
	_, err = run(16, commands, func(i int) error {
		result, err := c.Do(t.Context(), command(i, fmt.Sprintf("%0*d", bytes, i)))
		results[i] = result
		return err
	})
	require.NoError(t, err)
	require.NoError(t, c.Close())

	var want []string
	for i := range commands {
		want = append(want, fmt.Sprint(i+1))
	}
	require.ElementsMatch(t, want, results)
	f := c.(*floor)
	for i, file := range f.files {
		info, err := os.Stat(file.Name())
		require.NoError(t, err)
		require.EqualValues(t, commands*bytes, info.Size())
		require.EqualValues(t, commands, f.states[i].commands)
		require.Equal(t, "00000123", f.states[i].get(key(123)))
	}
}
