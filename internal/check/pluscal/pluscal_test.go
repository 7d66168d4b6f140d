//go:build extended

package pluscal

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestProblems(t *testing.T) {
	const text = "(* --algorithm A begin n := 1 (* 7 *) end algorithm 9 *) 8\r\n" +
		`\* BEGIN TRANSLATION (chksum(pcal) = "aa" /\ chksum(tla) = "83dcefb7")` + "\r\n1\r\n\\* END TRANSLATION\r\n===="
	edit := func(edits ...string) string { return strings.NewReplacer(edits...).Replace(text) }
	m := Find("A.tla", text)
	require.Empty(t, m.Problem())
	require.Empty(t, m.Compare(text))
	require.Contains(t, m.Compare(edit("aa", "bb", "\n1", "\n2")), "has changed")
	require.Empty(t, m.Compare(edit("aa", "bb")), "another version of the translator")
	require.Contains(t, m.Compare(""), "rejects it")
	require.Contains(t, Find("A.tla", edit("\n1", "\n2")).Problem(), "edited by hand")
	require.Contains(t, Find("A.tla", edit(":= 1", `:= "a"`)).Problem(), `lacks "a"`)
	require.Contains(t, Find("A.tla", edit("\n1", "\n")).Problem(), "A.tla:1: the PlusCal algorithm has no translation")
	require.Nil(t, Find("A.tla", `\* see --algorithm A`))
}
