//go:build extended

package display_test

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/linearizability/internal/display"
)

func TestContrastKeepsTheDifference(t *testing.T) {
	part := rapid.StringOfN(rapid.RuneFrom([]rune("ab é漢")), 0, 120, -1)
	rapid.Check(t, func(t *rapid.T) {
		before, after := part.Draw(t, "before"), part.Draw(t, "after")
		a, b := display.Contrast(before+"X"+after, before+"Y"+after)
		require.Equal(t, a, strings.Replace(b, "Y", "X", 1))
		require.Contains(t, a, "X")
		require.True(t, utf8.ValidString(a))
		require.LessOrEqual(t, len(a), 80)
	})
}
