//go:build extended

package main

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTheNearestChecksComeFirst(t *testing.T) {
	g := importGraph{
		code:  map[string][]string{"raft": nil, "host": {"raft"}, "kv": {"host"}, "tla": nil, "lock": nil},
		tests: map[string][]string{"lock": {"host"}, "tla": {"lock"}},
	}
	checks := []check{
		{name: "tla", near: []string{"tla"}},
		{name: "kv", near: []string{"kv"}},
		{name: "lock", near: []string{"lock"}},
		{name: "host", near: []string{"host"}},
		{name: "proof", near: []string{"raft", "spec/raft/..."}},
		{name: "manual", near: []string{"docs/...", "README.md"}},
	}
	for changed, want := range map[string][]string{
		// The tests of tla import lock, but not the tests of lock.
		"raft/election.go":           {"proof", "host", "kv", "lock", "tla", "manual"},
		"host/open.go":               {"host", "kv", "lock", "tla", "proof", "manual"},
		"host/open_test.go":          {"host", "tla", "kv", "lock", "proof", "manual"},
		"host/testdata/bugs/a.patch": {"host", "tla", "kv", "lock", "proof", "manual"},
		"spec/raft/Raft.tla":         {"proof", "tla", "kv", "lock", "host", "manual"},
		"docs/start/demo.md":         {"manual", "tla", "kv", "lock", "host", "proof"},
		"README.md":                  {"manual", "tla", "kv", "lock", "host", "proof"},
		"host/README.md":             {"tla", "kv", "lock", "host", "proof", "manual"},
	} {
		sorted := slices.Clone(checks)
		g.sortByDistance(sorted, []string{changed})
		require.Equal(t, want, names(sorted), changed)
	}
}

func TestAChangedCoreIsProvedBeforeItsImportersAreTested(t *testing.T) {
	checks := keep(ourChecks(t, list{seed: 1}), func(c check) bool { return c.near != nil })
	t.Chdir(root)
	g, err := readImports(t.Context())
	require.NoError(t, err)

	g.sortByDistance(checks, []string{"raft/election.go"})
	var at []int
	for _, name := range []string{"proof/code/raft", "extended/replicated", "extended/tla/syntax"} {
		require.Contains(t, names(checks), name)
		at = append(at, slices.Index(names(checks), name))
	}
	require.IsIncreasing(t, at)
}
