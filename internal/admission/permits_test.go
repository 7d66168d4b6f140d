package admission

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestPermitsEqualThoseOfSingleCommands(t *testing.T) {
	size := func(i int) int { return 10 * i }
	config := Config{SlowStart: true}
	together, single := New(nil, config), New(nil, config)
	permits := together.PassAll(2*smallWindow, size)
	require.Equal(t, smallWindow, permits.Len())
	for i := range permits.Len() {
		want, ok := single.pass(size(i), time.Time{})
		require.True(t, ok)
		require.Equal(t, want.slot, permits.At(i, size(i)).slot)
		require.Equal(t, want.slot, permits.Part(i, i+1).At(0, size(i)).slot)
		require.Equal(t, want, want.Alone().At(0, size(i)))
	}
}
