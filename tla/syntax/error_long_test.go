//go:build extended

package syntax

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestDepthIsBounded(t *testing.T) {
	deep := 2 * maxDepth
	for _, text := range []string{
		strings.Repeat("(", deep), strings.Repeat("{", deep), strings.Repeat("[", deep), strings.Repeat("<<", deep),
		strings.Repeat("f(", deep), strings.Repeat("f[", deep), strings.Repeat("-(", deep), strings.Repeat("LET a == ", deep),
		strings.Repeat("[A]_[", deep), strings.Repeat("WF_x(", deep), strings.Repeat("f(LAMBDA x : ", deep), strings.Repeat("IF ", deep),
		strings.Repeat("/\\ ", deep), strings.Repeat("~ ", deep) + "a", "a" + strings.Repeat(" + a", deep), "f" + strings.Repeat("[a]", deep),
		"a" + strings.Repeat("'", deep), "a" + strings.Repeat(".b", deep), strings.Repeat("a = \\E x : ", deep),
	} {
		_, err := ParseExpr(text)
		require.ErrorContains(t, err, " levels ", text[:40])
		require.Less(t, len(err.Error()), 500)
	}
	module := "---- MODULE M ----\n"
	for _, text := range []string{
		strings.Repeat(module, deep), module + "THEOREM TRUE " + strings.Repeat("<+> TRUE ", deep),
		module + "THEOREM TRUE " + strings.Repeat("PROOF <+> TRUE ", deep), module + "THEOREM " + strings.Repeat("ASSUME ", deep),
	} {
		_, err := Parse("", []byte(text))
		require.ErrorContains(t, err, " levels ", text[:40])
		require.Less(t, len(err.Error()), 500)
	}
}
