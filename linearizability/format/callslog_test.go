package format

import (
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func TestCutLogWordAgreesWithItsExpression(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		line := rapid.StringOf(rapid.RuneFrom([]rune("aaé_1.== \t\"[]\\"))).Draw(t, "line")
		want := logWord.FindStringSubmatch(line)
		name, text, rest := cutLogWord(line)
		require.Equal(t, []string{want[1], want[2], line[len(want[0]):]}, []string{name, text, rest})
	})
}
