//go:build extended

package diagram

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLastKeepsStateArrowsAndLoop(t *testing.T) {
	d := &Diagram{Loop: 4, Arrows: []Arrow{{Sent: 1, Ended: 2}, {Sent: 1, Ended: 4}, {Sent: 2}, {Sent: 5}}}
	for i := range 6 {
		d.Steps = append(d.Steps, Step{Label: strconv.Itoa(i), States: []State{{strconv.Itoa(i % 2), []string{strconv.Itoa(i)}}}})
	}
	short := d.last(2)
	require.Equal(t, []State{{"0", []string{"2"}}, {"1", []string{"3"}}}, short.Steps[0].States)
	require.Equal(t, d.Steps[4:], short.Steps[1:])
	require.Equal(t, []Arrow{{Sent: 0, Ended: 1}, {Sent: 2}}, short.Arrows)
	require.Equal(t, 1, short.Loop)
	require.Equal(t, []string{"Only the last 2 of 5 steps are shown."}, short.Notes)
	require.Contains(t, d.last(1).Notes[1], "loop begins before")
}

func TestLongTextsStayDifferent(t *testing.T) {
	long := strings.Repeat("€", MaxText)
	require.NotEqual(t, text(long+"a"), text(long+"b"))
	require.Less(t, len(text(long)), MaxText+50)
	many := slices.Repeat([]string{"x"}, MaxLines)
	require.NotEqual(t, lines(append(slices.Clip(many), "a")), lines(append(slices.Clip(many), "b")))
	require.Len(t, lines(slices.Repeat(many, 2)), MaxLines+1)
	require.Equal(t, `a\u202eb\x9b`, text("a\u202eb\x9b"))
}
