package value_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/value"
)

func TestRecordOf(t *testing.T) {
	type id uint32
	require.Equal(t, "[from |-> 3, votes |-> {1, 2}]", value.RecordOf("votes", value.Numbers([]id{2, 1, 2}), "from", value.Number(id(3))).String())
	require.Panics(t, func() { value.RecordOf("votes") })
}
