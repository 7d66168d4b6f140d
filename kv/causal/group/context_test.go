package group

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/clock"
)

// FuzzContext takes any text as the context of a key.
func FuzzContext(f *testing.F) {
	var v clock.Vector
	v.Next(3)
	f.Add("k", encodeContext("k", v))
	f.Add("other", encodeContext("k", v))
	f.Fuzz(func(t *testing.T, key, text string) {
		v, err := decodeContext(key, text)
		if err != nil {
			require.ErrorIs(t, err, ErrContext)
			return
		}
		again, err := decodeContext(key, encodeContext(key, v))
		require.NoError(t, err)
		require.Equal(t, v, again)
	})
}
