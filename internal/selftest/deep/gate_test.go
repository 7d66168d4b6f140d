package main

import (
	"io/fs"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// ourGate returns the parts of .ci/run in this checkout.
func ourGate(t *testing.T) (*tier, []check) {
	t.Helper()
	d := ours(t)
	return d, (&catalog{tree: d.tree}).gate()
}

// bashList returns the words of an array in a script.
func bashList(t *testing.T, d *tier, script, name string) []string {
	t.Helper()
	found := regexp.MustCompile(`(?m)^` + name + `=\((.*)\)`).FindSubmatch(d.content[script])
	require.NotNil(t, found, "%s has no array %s", script, name)
	return strings.Fields(string(found[1]))
}

// .ci/run would never run what has no part.
func TestThePartsAreThoseOfTheScripts(t *testing.T) {
	d, parts := ourGate(t)
	var sections []string
	for _, p := range parts {
		section, _, _ := strings.Cut(p.name, "/")
		sections = appendNew(sections, section)
		for _, in := range p.inputs {
			if in != markdown {
				_, err := fs.Stat(checkout, in.path)
				require.NoError(t, err, p.name)
			}
		}
	}
	require.ElementsMatch(t, bashList(t, d, ".ci/run", "skippable"), sections)

	for _, dir := range bashList(t, d, ".ci/modules.sh", "nested") {
		require.Contains(t, names(parts), "nested/"+dir)
	}
	for _, found := range regexp.MustCompile(`(?m)^servers_(\w+)\(\)`).FindAllSubmatch(d.content[".ci/sections/servers.sh"], -1) {
		require.Contains(t, names(parts), "servers/"+string(found[1]))
	}
	everyRun, _, _ := strings.Cut(string(d.content[".ci/race-packages"]), "# Deep tier")
	for line := range strings.Lines(everyRun) {
		if dir := strings.TrimSpace(line); dir != "" && !strings.HasPrefix(dir, "#") {
			require.Contains(t, names(parts), "race/"+dir)
		}
	}
}

func TestWhichPartsAChangeSelects(t *testing.T) {
	d, parts := ourGate(t)
	for _, c := range []struct{ file, selects, leaves string }{
		{"host/internal/loop/loop.go", "databases servers/examples deploy upgrade verify/cluster race/host nested/kv/server", "code/verifier code/raft prove servers/page"},
		{"raft/commit.go", "code/raft code/verifier databases deploy upgrade verify/raft verify/cluster race/replicated", "prove code/paxos code/lock"},
		{"counter/named/group/group.go", "upgrade verify/cluster race/. race/counter/named/group", "code/verifier code/raft prove databases deploy race/host verify/raft"},
		{"kv/server/members.go", "nested/kv/server servers/examples deploy upgrade install manual", "verify/cluster code/verifier databases"},
		{"twopc/sqltx/doc.go", "databases race/twopc/sqltx", "code/verifier code/twopc deploy"},
		{"spec/raft/Rules.tla", "prove code/raft verify/raft", "deploy"},
		{"multipaxos/proof_log.go", "code/multipaxos", "code/paxos code/lock"},
		{"internal/verifier/symbolic/prove.go", "code/verifier code/raft code/lock", "deploy"},
		{"tla/smt/prove.go", "prove", "deploy"},
		{"deploy/tenet-kv/kubernetes.yaml", "deploy", "verify/cluster upgrade"},
		{"internal/selftest/released/testdata/programs/new.go", "upgrade", "verify/cluster"},
		{"internal/verifier/testdata/assumptions/raft.txt", "code/raft", "verify/cluster upgrade"},
		{"examples/faults/README.md", "servers/examples manual", "verify/cluster"},
		{"kv/server/go.sum", "nested/kv/server deploy install", "code/verifier verify/cluster"},
		{".ci/sections/deploy.sh", "deploy", "upgrade"},
		{"cmd/tenet/verify_matrix.go", "verify/raft verify/cluster", "deploy"},
	} {
		selected := names(d.affected(parts, []string{c.file}))
		for name := range strings.FieldsSeq(c.selects) {
			require.Contains(t, selected, name, c.file)
		}
		for name := range strings.FieldsSeq(c.leaves) {
			require.NotContains(t, selected, named(t, parts, name).name, c.file)
		}
	}
	require.Equal(t, []string{"manual"}, names(d.affected(parts, []string{"README.md", "docs/internals/raft.md"})))
	require.Len(t, d.affected(parts, []string{".ci/modules.sh"}), len(parts))
}
