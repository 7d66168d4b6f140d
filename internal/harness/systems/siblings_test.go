package systems

import (
	"math"
	"math/big"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

// A blind write of unknown outcome may replace any write, but only until it is
// read or replaced itself.
func TestAnUnknownBlindWriteExcusesNoLaterLoss(t *testing.T) {
	var r siblingRun
	write := func(until int) {
		r.writes = append(r.writes, &siblingWrite{Write: kv.Write{Key: "a"}, past: new(big.Int), until: until})
	}
	read := func(value string, past int) error {
		_, err := r.explain("a", []string{value}, big.NewInt(1<<past))
		return err
	}
	write(math.MaxInt)
	write(2)
	write(0)
	require.ErrorContains(t, read("1", 2), "lacks 2")
	require.NoError(t, read("0", 2))
	write(0)
	require.ErrorContains(t, read("0", 3), "lacks 3")
}
