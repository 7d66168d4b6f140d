//go:build extended

package main

import (
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/sample"
)

// The inputs of a coreOnly check leave out packages that its program links. The
// tests of this file show that the check does not use them.

func TestOnlyKnownFilesJoinACoreToNodes(t *testing.T) {
	d := ours(t)
	used := map[string]bool{}
	for _, c := range d.checks {
		if c.coreOnly {
			for _, file := range d.filesOf(&c) {
				used[file] = path.Ext(file) == ".go"
			}
		}
	}
	require.True(t, used["raft/rafttest/evidence.go"])
	for file, isGo := range used {
		if isGo && slices.ContainsFunc(d.importedBy(file), runsNodes) {
			assert.True(t, mayImportNodes(file), "%s imports a package that runs nodes, and checks of a core "+
				"depend on that file: move the import to processes.go, or unset coreOnly for those checks", file)
		}
	}
}

func mayImportNodes(file string) bool {
	switch path.Base(file) {
	case "evidence.go", "processes.go", "processes_test.go":
		return true
	}
	// The model of kv runs client.Store on a log of its own, and the client's
	// package also starts nodes.
	return path.Dir(file) == "kv/client" && !strings.HasSuffix(file, "_test.go")
}

func TestCoreChecksRunOnlyTheirInputs(t *testing.T) {
	sample.Deep(t)
	d := ours(t)
	tenet := filepath.Join(t.TempDir(), "tenet.exe")
	goCommand(t, "build", "-cover", "-ldflags=-s -w", "-o", tenet, "./cmd/tenet")
	// Every package is initialized, whatever the command.
	initialization := executed(t, tenet, "--version")

	// outside returns the files that checks of tenet verify execute, and that are
	// not among the inputs of a check of the protocol's core.
	outside := func(p *evidence.Protocol, checks []string) (all []string) {
		inputs := d.filesOf(&check{inputs: protocolInputs(p), coreOnly: true})
		only := "^(" + strings.Join(checks, "|") + ")$"
		// These are the checks of the deep tier, with few runs each.
		for block := range executed(t, tenet, "verify", "--deep", "--shorten", "2000", "--only", only) {
			file, _, _ := strings.Cut(strings.TrimPrefix(block, modulePath+"/"), ":")
			// The rest of the command finds the protocol, and prints the result.
			isCommand := path.Dir(file) == "cmd/tenet"
			if !initialization[block] && !isCommand && !slices.Contains(inputs, file) {
				all = appendNew(all, file)
			}
		}
		return all
	}
	for _, p := range allProtocols {
		assert.Empty(t, outside(p, coreChecksOf(p)), p.Name)
	}
	raft, err := evidence.Find(allProtocols, "raft")
	require.NoError(t, err)
	require.Contains(t, outside(raft, []string{"raft/processes"}), "host/internal/loop/loop.go", "this test cannot fail")
}

// coreChecksOf returns a protocol's first quick model, and its random checks that
// start no node.
func coreChecksOf(p *evidence.Protocol) []string {
	quick := slices.IndexFunc(p.Models, func(m evidence.Model) bool { return m.Quick })
	all := []string{p.Name + "/" + p.Models[quick].Name}
	for _, kind := range []string{"rules", "schedules", "simulation"} {
		if name := p.Name + "/" + kind; !startsNodes(name) {
			all = append(all, name)
		}
	}
	return all
}

// executed runs a program that was built with -cover, and returns the blocks of
// code that it has executed, as "PACKAGE/FILE:FROM,TO".
func executed(t *testing.T, program string, args ...string) map[string]bool {
	t.Helper()
	dir := t.TempDir()
	command := exec.CommandContext(t.Context(), program, args...)
	command.Env = append(os.Environ(), "GOCOVERDIR="+dir)
	output, err := command.CombinedOutput()
	require.NoError(t, err, "%s", output)

	profile := filepath.Join(t.TempDir(), "profile")
	goCommand(t, "tool", "covdata", "textfmt", "-i", dir, "-o", profile)
	text, err := os.ReadFile(profile)
	require.NoError(t, err)
	blocks := map[string]bool{}
	for line := range strings.Lines(string(text)) {
		// A line has a block, the number of its statements, and how often it ran.
		if fields := strings.Fields(line); len(fields) == 3 && fields[2] != "0" {
			blocks[fields[0]] = true
		}
	}
	require.NotEmpty(t, blocks)
	return blocks
}

// goCommand runs the go command in the root of the checkout.
func goCommand(t *testing.T, args ...string) {
	t.Helper()
	command := exec.CommandContext(t.Context(), "go", args...)
	command.Dir = root
	output, err := command.CombinedOutput()
	require.NoError(t, err, "%s", output)
}
