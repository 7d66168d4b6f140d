package format_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/transaction/txn"
)

// Reading a history packed gives the same history and the same transactions.
// Lines of different transactions are mixed, some transactions are aborted, and
// some values are large.
func TestPackedIsTheSame(t *testing.T) {
	for seed := range uint64(300) {
		rng := rand.New(rand.NewPCG(seed, 3))
		var b strings.Builder
		value := 0
		for range 3 + rng.IntN(60) {
			n := rng.IntN(12) - 1 // transactions of three sessions
			value += 1 + rng.IntN(2)*rng.IntN(5000)
			if rng.IntN(2) == 0 {
				fmt.Fprintf(&b, "w(%d,%d,%d,%d)\n", rng.IntN(4), value, max(n, 0)%3, n)
			} else {
				fmt.Fprintf(&b, "r(%d,%d,%d,%d)\n", rng.IntN(4), rng.IntN(value+1), max(n, 0)%3, n)
			}
		}
		read := func(packed bool) *history.History {
			h, info, err := format.Read(context.Background(), strings.NewReader(b.String()), "plume", format.Options{Format: format.PlumeText, Packed: packed})
			require.NoError(t, err)
			require.Equal(t, format.PlumeText, info.Format)
			require.Equal(t, packed, h.Packed != nil)
			return h
		}
		want, got := read(false), read(true)
		for i := range want.Operations {
			require.Equal(t, want.Operations[i], got.At(int32(i)))
		}
		o := txn.Options{Init: history.Int(0), InitIfUnwritten: true}
		whole, err := txn.Decode(want, o)
		packed, errPacked := txn.Decode(got, o)
		require.Equal(t, err, errPacked)
		if err == nil {
			require.Equal(t, whole.Txns, packed.Txns)
			require.Equal(t, whole.Versions, packed.Versions)
			require.Equal(t, whole.Keys, packed.Keys)
		}
		got.Unpack()
		require.Equal(t, want, got)
	}
}
