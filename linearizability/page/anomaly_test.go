package page

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// withAnomaly has a failing part of four operations, of which two are an anomaly.
func withAnomaly() Page {
	p := stale()
	p.Witness = []int32{0, 1, 2, 6}
	p.Earliest = 6
	p.States = []string{"some state"}
	p.Anomaly = &Anomaly{Name: "lost update", Ops: []int32{2, 6}, Labels: []string{"first steps", "second steps"}}
	return p
}

func TestTextShowsOnlyTheAnomaly(t *testing.T) {
	for earliest, marks := range map[int32]int{6: 1, 1: 0} {
		p := withAnomaly()
		p.Earliest = earliest
		var b strings.Builder
		require.NoError(t, Text(&b, p))

		lines := strings.Split(strings.TrimSpace(b.String()), "\n")
		require.Len(t, lines, 2)
		require.Contains(t, lines[0], "first steps")
		require.Contains(t, lines[1], "second steps")
		require.Equal(t, marks, strings.Count(b.String(), "✗"))
	}
}

func TestPageShowsOnlyTheAnomaly(t *testing.T) {
	var b strings.Builder
	require.NoError(t, Write(&b, withAnomaly()))
	html := b.String()

	require.Contains(t, html, "The lost update is 2 operations")
	require.NotContains(t, html, "some state")
	require.NotContains(t, html, "fails on its own", "the certificate is for the larger part")
	_, table, found := strings.Cut(html, "The operations of the lost update")
	require.True(t, found)
	table, _, _ = strings.Cut(table, "</table>")
	require.Equal(t, 2, strings.Count(table, "<tr class="))
}

func TestInconsistentAnomaly(t *testing.T) {
	p := withAnomaly()
	p.Anomaly.Ops[1] = 99
	require.ErrorContains(t, Write(io.Discard, p), "Anomaly has operation 99")
	p.Anomaly.Labels = nil
	require.ErrorContains(t, Text(io.Discard, p), "expected a label for each")
}
