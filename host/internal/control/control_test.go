package control

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEncodings(t *testing.T) {
	m := Message{Poll: &Poll{ID: 1, Group: 2}, Seen: Progress{DirectoryID: "a", End: 3}}
	require.JSONEq(t, `{"poll": {"id": 1, "group": 2}, "seen": {"folder": "a", "incarnation": 0, "begin": 0, "end": 3}}`,
		m.String())

	p := Progress{Incarnation: 1, Begin: 2, End: 3}
	decoded, ok := DecodeProgress(append(p.AppendTo(nil), "of a later release"...))
	require.True(t, ok)
	require.Equal(t, p, decoded)
	_, ok = DecodeProgress(p.AppendTo(nil)[1:])
	require.False(t, ok)
}

func TestNoGroupHasAChannelOfTheHost(t *testing.T) {
	require.Equal(t, ProgressChannel-1, ApplicationChannel(MaxGroup))
}
