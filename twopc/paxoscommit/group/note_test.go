package group

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/twopc"
)

// FuzzDecodeNote takes any bytes. Those that are accepted are the encoding of
// what they decode to.
func FuzzDecodeNote(f *testing.F) {
	f.Add(note{enlist, twopc.Txn{Coordinator: 1, Epoch: 2, Number: 300}, "work"}.AppendTo(nil))
	f.Add(note{kind: failed + 1}.AppendTo(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		if m, err := decodeNote(b); err != nil {
			require.ErrorIs(t, err, wire.ErrMalformed)
		} else {
			require.Equal(t, b, m.AppendTo(nil))
		}
	})
}
