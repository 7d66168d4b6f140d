//go:build extended

package main

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyCommentsAreIgnored(t *testing.T) {
	for _, c := range []struct {
		file, before, after string
		same                bool
	}{
		{"a.go", "x := 1\ny()\n", "// Why.\nx := 1 // one\n\n/* two */ y()\n", true},
		{"a.go", "x := 1\n", "x := 2\n", false},
		{"a.go", "return\nx\n", "return x\n", false},
		{"a.go", `s := "// a"`, `s := "// b"`, false},
		{"a.go", "package a", "//go:build linux\n\npackage a", false},
		{"a.go", "//proof:loop f 1\nfunc a()", "//proof:loop f 2\nfunc a()", false},
		{"a_test.go", "// Output:\n// 1\n}", "// Output:\n// 2\n}", false},
		{"a_test.go", "// Output: 1\n}\n// a\n", "// Output: 1\n}\n// b\n", true},
		{"testdata/a.go", "// want a", "// want b", false},
		{"go.mod", "require " + modulePath + " v0.0.0-20270101000000-a\n", "require " + modulePath + " v0.0.0-20270102000000-b\n", true},
		{"go.mod", "require example.org/a v0.0.0-20270101000000-a\n", "require example.org/a v0.0.0-20270102000000-b\n", false},

		{"A.tla", "A == 1\nB == 2\n", "\\* Why.\nA == 1 \\* one\n\n(* a (* nested *)\n \"one *)\nB == 2\n", true},
		{"A.tla", "(* a *) A == 1", "(* a *) A == 2", false},
		{"A.tla", "A == /\\ a\n     /\\ b", "A == /\\ a\n    /\\ b", false},
		{"A.tla", "(* a *) /\\ b", "(* aa *) /\\ b", false},
		{"A.tla", `A == "(*" \o a`, `A == "(*" \o b`, false},
		{"A.tla", `A == "\"\\*" \o a`, `A == "\"\\*" \o b`, false},
		{"A.tla", "\\* (*\nA == 1", "\\* (*\nA == 2", false},
		{"A.cfg", "INVARIANT A\n", "\\* INVARIANT B\nINVARIANT A\n", true},
		{"A.cfg", "INVARIANT A\n", "\\* INVARIANT A\n", false},
	} {
		before := withoutComments(c.file, []byte(c.before))
		after := withoutComments(c.file, []byte(c.after))
		require.Equal(t, c.same, bytes.Equal(before, after), "%q and %q", c.before, c.after)
	}
}
