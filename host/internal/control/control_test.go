package control

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEncodings(t *testing.T) {
	m := Message{Poll: &Poll{ID: 1, Group: 2}, Seen: Progress{DirectoryID: "a", End: 3}}
	require.JSONEq(t, `{"poll": {"id": 1, "group": 2}, "seen": {"folder": "a", "incarnation": 0, "begin": 0, "end": 3}}`,
		m.String())

	p := Progress{Incarnation: 1, Begin: 2, End: 3, Repair: 4}
	decoded, ok := DecodeProgress(append(p.AppendTo(nil), "of a later release"...))
	require.True(t, ok)
	require.Equal(t, p, decoded)
	_, ok = DecodeProgress(p.AppendTo(nil)[:23])
	require.False(t, ok)
}

func TestNoGroupHasAChannelOfTheHost(t *testing.T) {
	require.Equal(t, ProgressChannel-1, ApplicationChannel(MaxGroup))
}

func TestARepairBeginsANewLog(t *testing.T) {
	for name, c := range map[string]struct {
		repair, seenRepair uint64
		lacks              bool
	}{
		"no repair":              {lacks: true},
		"the first repair":       {repair: 5},
		"another repair":         {repair: 3, seenRepair: 5},
		"a copy from after it":   {repair: 5, seenRepair: 5, lacks: true},
		"a copy from before any": {seenRepair: 5, lacks: true},
	} {
		sent := Progress{Incarnation: 1, End: 100, Repair: c.seenRepair}
		seen, ok := DecodeProgress(sent.AppendTo(nil))
		require.True(t, ok)
		require.Equal(t, c.lacks, Progress{Incarnation: 2, Begin: 10, Repair: c.repair}.Lacks(seen), name)
	}
}
