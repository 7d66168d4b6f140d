//go:build extended

package proctree

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestExcerpt(t *testing.T) {
	for log, want := range map[string]string{
		"":                                   "",
		strings.Repeat("a\n", 50) + "last\n": strings.Repeat("\n| a", excerptLines-1) + "\n| last",
		strings.Repeat("a", 5000):            "\n| " + strings.Repeat("a", excerptWidth),
		"a\npanic: b\n\n" + strings.Repeat("c\n", 50): "\n| panic: b" + strings.Repeat("\n| c", excerptLines-1),
	} {
		require.Equal(t, want, Excerpt(log))
	}
}
