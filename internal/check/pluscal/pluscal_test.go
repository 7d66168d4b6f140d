//go:build extended

package pluscal

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestProblems(t *testing.T) {
	const text = "(* --algorithm A begin print 1 (* 7 *) end algorithm 9 *) 8\r\n" +
		`\* BEGIN TRANSLATION (chksum(pcal) = "aa" /\ chksum(tla) = "83dcefb7")` + "\r\n1\r\n\\* END TRANSLATION\r\n===="
	edit := func(edits ...string) string { return strings.NewReplacer(edits...).Replace(text) }
	m := Find("A.tla", text)
	require.Empty(t, m.Problem())
	require.Empty(t, m.Compare(text))
	require.Contains(t, m.Compare(edit("aa", "bb", "\n1", "\n2")), "has changed")
	require.Empty(t, m.Compare(edit("aa", "bb")), "another version of the translator")
	require.Contains(t, m.Compare(""), "rejects it")
	require.Contains(t, Find("A.tla", edit("\n1", "\n2")).Problem(), "edited by hand")
	require.Contains(t, Find("A.tla", edit("print 1", `print "a"`)).Problem(), `lacks "a"`)
	require.Contains(t, Find("A.tla", edit("\n1", "\n")).Problem(), "A.tla:1: the PlusCal algorithm has no translation")
	require.Nil(t, Find("A.tla", `\* see --algorithm A`))
}

func TestEditsAreNoticedWithoutTheTranslator(t *testing.T) {
	const text = `(* --algorithm A {
variable total = 0;
macro Unused(v) { total := v * 99 }
fair+ process (P \in 1..2) variable n = 1; {
  read:- await n < 3;
  add: n := n + 1 || total := total + n
} } It ends with 4. *)
\* BEGIN TRANSLATION
Init == total = 0 /\ n = [self \in 1..2 |-> 1] /\ pc = [self \in 1..2 |-> "read"]
read(self) == pc[self] = "read" /\ n[self] < 3
add(self) == pc[self] = "add" /\ n' = [n EXCEPT ![self] = n[self] + 1] /\ total' = total + n[self]
P(self) == read(self) \/ add(self)
\* END TRANSLATION
====`
	require.Empty(t, Find("A.tla", text).Problem())
	for _, c := range []struct{ from, to, lacks string }{
		{"n + 1 ||", "n - 1 ||", "n - 1"},
		{"await n < 3", "await n <= 3", "n <= 3"},
		{"await n < 3", "await total < 3", "total < 3"},
		{"|| total :=", "; sum: total :=", "sum"},
		{"variable total = 0", "variables total = 0, done = 0", "done"},
	} {
		problem := Find("My Specs/A.tla", strings.Replace(text, c.from, c.to, 1)).Problem()
		require.Contains(t, problem, "which lacks "+c.lacks+`; translate it with: java -cp tla2tools.jar pcal.trans -nocfg "My Specs/A.tla"`)
	}
	require.Contains(t, Find("A.tla", text).Uncertain("no Java"), "(no Java); translate it with: java")
}
