package rsm_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/rsm"
)

func TestSessionsBetween(t *testing.T) {
	l := newLog(small)
	l.add(rsm.Register{})
	l.add(rsm.Register{})
	l.add(command(2, 21, 20, 1, "a"))
	l.add(command(1, 11, 10, 2, "b"))
	require.Equal(t, []uint64{2, 1}, l.SessionsBetween(10, 21), "the least recently used first")
	require.Equal(t, []uint64{1}, l.SessionsBetween(10, 20))
	require.Equal(t, []uint64{2}, l.SessionsBetween(11, 21))
	require.Empty(t, l.SessionsBetween(11, 20))
}
