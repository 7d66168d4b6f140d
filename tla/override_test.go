package tla_test

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
)

func TestJavaOverridesGetAWarning(t *testing.T) {
	for added, want := range map[string]string{
		"lib/Digest.class":                 "lib/Digest.class is a Java override of module Digest",
		"m/Digest.class":                   "m/Digest.class is a Java override of module Digest",
		"m/M.class":                        "m/M.class is a Java override of module M",
		"lib/Digest.java":                  "lib/Digest.java may be a Java override of module Digest",
		"lib/Digest.java lib/Digest.class": "lib/Digest.class is a Java override",
		"m/Unused.class m/Unused.tla":      "",
		"m/Digest.class/file":              "",
	} {
		files := fstest.MapFS{
			"m/M.cfg":        {Data: []byte("INIT Init NEXT Next")},
			"m/M.tla":        {Data: []byte("---- MODULE M ----\nEXTENDS Digest\nVARIABLE x\nInit == x = 0\nNext == x' \\in {0, Hash(1)}\n====")},
			"lib/Digest.tla": {Data: []byte("---- MODULE Digest ----\nHash(n) == n\n====")},
		}
		for _, file := range strings.Fields(added) {
			files[file] = &fstest.MapFile{}
		}
		m, err := tla.Load(files, "m/M.cfg", tla.WithLibrary("lib"))
		require.NoError(t, err)
		searched, err := m.Check(t.Context(), check.Options{})
		require.NoError(t, err)
		walked, err := m.Simulate(t.Context(), check.SimulateOptions{Traces: 1})
		require.NoError(t, err)
		for _, warnings := range [][]string{m.Overrides, searched.Warnings, walked.Warnings} {
			if want == "" {
				require.Empty(t, warnings, added)
				continue
			}
			require.Len(t, warnings, 1, added)
			require.Contains(t, warnings[0], want)
			require.Contains(t, warnings[0], "--engine tlc")
		}
	}
}
