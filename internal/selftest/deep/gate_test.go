//go:build extended

package main

import (
	"bytes"
	"maps"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/mutants/matrix"
)

// bashList returns the words of an array in a script.
func bashList(t *testing.T, d *tier, script, name string) []string {
	t.Helper()
	found := regexp.MustCompile(`(?m)^` + name + `=\((.*)\)`).FindSubmatch(d.content[script])
	require.NotNil(t, found, "%s has no array %s", script, name)
	return strings.Fields(string(found[1]))
}

// .ci/run all would never run a check that is in none of its sections.
func TestTheSectionsAreThoseOfTheScript(t *testing.T) {
	d := ours(t)
	var sections []string
	for _, c := range keep(d.checks, (*check).inGate) {
		sections = appendNew(sections, c.kind())
	}
	require.ElementsMatch(t, bashList(t, d, ".ci/run", "recorded"), sections)

	for _, dir := range bashList(t, d, ".ci/modules.sh", "nested") {
		named(t, d.checks, "gate/nested/"+dir)
	}
	groups := regexp.MustCompile(`(?m)^  (\w+)\)`).FindAllSubmatch(d.content[".ci/servers"], -1)
	require.NotEmpty(t, groups)
	for _, group := range groups {
		command := ".ci/servers " + string(group[1])
		require.Len(t, keep(d.checks, func(c *check) bool { return c.command == command }), 1, command)
	}
}

// dueAfter returns the checks that an edit of this checkout makes due. The edit
// inserts a text after the first occurrence of another.
func dueAfter(t *testing.T, file, after, inserted string) []check {
	t.Helper()
	d := ours(t)
	content := maps.Clone(d.content)
	require.Contains(t, string(content[file]), after)
	content[file] = bytes.Replace(content[file], []byte(after), []byte(after+inserted), 1)

	edited := newTree(root, content)
	checks, err := (&catalog{tree: edited, known: d.results}).checks()
	require.NoError(t, err)
	g := newGraph(edited)
	// The edit changes no import, so these caches still hold. They save seconds.
	g.edges = d.edges
	g.fileSums = maps.Clone(d.fileSums)
	delete(g.fileSums, file)
	return keep(checks, func(c *check) bool { return c.schedule != search && g.hash(c) != d.hashes[c.name] })
}

// These add a statement to a file's first function without a result.
const (
	functionStart = ") {\n"
	aStatement    = "\tprintln()\n"
)

func TestWhatAnEditMakesDue(t *testing.T) {
	for _, c := range []struct{ file, after, inserted, due, notDue string }{
		{
			"host/internal/loop/loop.go", functionStart, aStatement,
			"gate/race/host gate/race/host/internal/loop gate/extended/internal/harness/systems gate/cross peers/bench/host",
			"^(gate/(code|prove|databases|race/kv)|syntax|tlc/mutants|proof|model|engine|mutants/(tla|histories))",
		},
		{
			"raft/commit.go", functionStart, aStatement,
			"gate/code/proof/raft gate/code/theorems/raft gate/verify/raft syntax/raft model/raft/MCTwoLeadersCrash",
			"^(gate/(prove|code/proof/paxos)|engine|tlc/raft)",
		},
		{"twopc/sqltx/branch.go", functionStart, aStatement, "gate/databases/postgresql gate/databases/mysql gate/race/twopc/sqltx", "^gate/(code|deploy)"},
		{"kv/server/members.go", functionStart, aStatement, "gate/nested/kv/server gate/servers/examples gate/install", "^gate/(code|verify|databases)"},
		{"spec/raft/JointProof.tla", "EXTENDS ", "TLC, ", "gate/prove gate/code/proof/raft gate/verify/raft", "^gate/(deploy|code/proof/paxos)"},

		// Only the checks of the repository read comments.
		{"tla/eval/doc.go", "// ", "A comment. ", "gate/manual", onlyCommentReaders},
		{"raft/commit.go", "package raft", " // A comment.", "gate/manual", onlyCommentReaders},
		{"spec/raft/Raft.tla", "\n\n", "\\* A comment.\n(* Another\n   one. *)\n", "gate/manual", onlyCommentReaders},
	} {
		t.Run(c.file, func(t *testing.T) {
			due := names(dueAfter(t, c.file, c.after, c.inserted))
			require.Subset(t, due, strings.Fields(c.due))
			for _, name := range due {
				require.NotRegexp(t, c.notDue, name)
			}
		})
	}
}

// onlyCommentReaders matches the model checks, the proofs and the injected bugs.
const onlyCommentReaders = `^(model|large|engine|proof|mutants|syntax|tlc/\w+|gate/(prove|code|verify|race))(/|$)`

func TestAnEditOfTheLoopMakesAtMostTwoHoursDue(t *testing.T) {
	d := ours(t)
	seconds := 0
	for _, c := range dueAfter(t, "host/internal/loop/loop.go", functionStart, aStatement) {
		seconds += d.seconds(&c)
	}
	t.Logf("%d minutes are due", minutes(seconds))
	require.LessOrEqual(t, minutes(seconds), 120, "by the recorded seconds")
}

// The nightly workflow gives each shard 6 hours, of which 2 go to full lengths.
func TestEachNightlyShardFitsItsJob(t *testing.T) {
	d := ours(t)
	list := regexp.MustCompile(`shard: \[(.*)\]`).FindSubmatch(d.content[".github/workflows/nightly.yml"])
	require.NotNil(t, list)
	shards := bytes.Count(list[1], []byte(",")) + 1
	for k := range shards {
		seconds := 0
		for _, c := range d.shard(d.checks, k, shards) {
			seconds += d.seconds(&c)
		}
		require.Less(t, minutes(seconds), 180, "by the recorded seconds, shard %d is too long: add shards", k)
	}
}

func TestWhenABugIsDue(t *testing.T) {
	const (
		source = "package lib\n\nfunc A() int {\n\tx := 1\n\treturn x\n}\n\nfunc B() int { return 2 }\n"
		test   = "package lib\n\nfunc TestA(t *testing.T) {}\n"
	)
	hash := func(hint matrix.Hint, after, file, from, to string) string {
		content := map[string][]byte{"lib/lib.go": []byte(source), "lib/a_test.go": []byte(test), "lib/b_test.go": []byte("package lib\n")}
		content[file] = bytes.Replace(content[file], []byte(from), []byte(to), 1)
		c := &catalog{tree: smallTree(content)}
		bug := check{schedule: inTurn, hint: hint, suspects: []input{tests("lib")}}
		c.dependOnPatch(&bug, &matrix.Patch{File: "lib/lib.go", Before: "return x", After: after})
		return newGraph(c.tree).hash(&bug)
	}
	hint := matrix.Hint{Package: "lib", Test: "TestA"}
	for _, c := range []struct {
		why, file, from, to   string
		withHint, withoutHint bool
	}{
		{"its function", "lib/lib.go", ":= 1", ":= 3", true, true},
		{"a comment in it", "lib/lib.go", ":= 1", ":= 1 // one", false, false},
		{"another function", "lib/lib.go", "return 2", "return 3", false, false},
		{"its test", "lib/a_test.go", "{}", "{ t.Skip() }", true, true},
		{"another test", "lib/b_test.go", "\n", "\nvar x int\n", false, true},
		{"a dependency", "go.mod", "", "go 1.27", false, false},
	} {
		for h, want := range map[matrix.Hint]bool{hint: c.withHint, {}: c.withoutHint} {
			unchanged := hash(h, "return 0", c.file, "", "")
			require.Equal(t, want, hash(h, "return 0", c.file, c.from, c.to) != unchanged, "%s, with the hint %v", c.why, h)
		}
	}
	require.NotEqual(t, hash(hint, "return 0", "go.mod", "", ""), hash(hint, "return 9", "go.mod", "", ""), "its patch")
}
