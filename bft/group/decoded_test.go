package group

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/bft/group/internal/format"
	"github.com/tenet-go/tenet/internal/wire"
)

func TestDecodedAgreesWithAList(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		after := rapid.Uint64Range(0, 3).Draw(t, "after")
		record, decoded := format.Decoded{After: after, Through: after}, map[uint64]bool{}
		for i, isDecoded := range rapid.SliceOfN(rapid.Bool(), 0, 12).Draw(t, "commands") {
			index := after + 1 + uint64(i)
			decoded[index] = isDecoded
			if isDecoded {
				record.Through = index
			} else {
				record.Skip(index, "")
			}
		}
		record = format.ReadDecoded(wire.NewReader(record.AppendTo(nil)))
		for first := range uint64(17) {
			want := false
			for last := first; last < 17; last++ {
				want = want || decoded[last]
				if record.HasAny(first, last) != want {
					t.Fatalf("%+v: HasAny(%d, %d) is not %v", record, first, last, want)
				}
			}
		}
	})
}

func TestAForgottenRunDoesNotCountAsDecoded(t *testing.T) {
	var record format.Decoded
	for i := range uint64(format.MaxRuns + 1) {
		record.Skip(2*i+2, "")
	}
	require.Len(t, record.Skipped, format.MaxRuns)
	require.False(t, record.HasAny(1, 2))
	require.True(t, record.HasAny(3, 3))
	require.False(t, (&format.Decoded{After: math.MaxUint64, Through: 5}).HasAny(1, 5))
}
