package main

import (
	"flag"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/snapshot"
	"go.uber.org/zap"
)

// releases are the directories in testdata that record a release, oldest first.
var releases = []string{"20c9781", "d16ed477", "81f45b62", "234cdcbd", "dd5ee4ed"}

var record = flag.Bool("record", false, "rewrite the files of the last release; run this at its commit")

func releasedLines(t *testing.T, release, name string) []string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", release, name))
	require.NoError(t, err)
	return strings.Split(strings.TrimSpace(string(text)), "\n")
}

// recordLines writes a file of the last release, if -record is set.
func recordLines(t *testing.T, name string, lines []string) {
	t.Helper()
	if *record {
		path := filepath.Join("testdata", releases[len(releases)-1], name)
		require.NoError(t, os.WriteFile(path, []byte(strings.Join(lines, "\n")+"\n"), 0o600))
	}
}

// TestReleasedFlags checks that every command and flag of a release still exists,
// with the same shorthand, type and default.
func TestReleasedFlags(t *testing.T) {
	var today []string
	describe := func(command string, flags *pflag.FlagSet) {
		flags.VisitAll(func(f *pflag.Flag) {
			today = append(today, fmt.Sprintf("%s --%s %q %s %q", command, f.Name, f.Shorthand, f.Value.Type(), f.DefValue))
		})
	}
	for _, command := range []*cobra.Command{newServe(), newGet(), newPut(), newDel(), newWatch(), newCompact(), newStatus(), newRestore()} {
		describe(command.Name(), command.Flags())
	}
	describe("etcd", newEtcdFlags().set)
	recordLines(t, "flags.txt", today)
	for _, release := range releases {
		require.Subset(t, today, releasedLines(t, release, "flags.txt"), release)
	}
}

// TestReleasedExitCodes checks that command lines have the same exit codes as at
// each release. The last release begins with the lines of the earlier ones, so
// each line runs once.
func TestReleasedExitCodes(t *testing.T) {
	served := background(t, "serve", "--dir", t.TempDir(), "--listen=127.0.0.1:0", "--client-listen=127.0.0.1:0", "--election-timeout=100ms")
	_, address, _ := strings.Cut(served(), " at ")
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer silent.Close()
	dir := t.TempDir()
	_, err = snapshot.SaveWithVersion(t.Context(), zap.NewNop(), clientv3.Config{Endpoints: []string{address}}, filepath.Join(dir, "etcd.db"))
	require.NoError(t, err)
	expand := strings.NewReplacer("$TMP", dir,
		"$SERVER", "--timeout=1m --endpoints="+address, "$SILENT", "--timeout=20ms --endpoints="+silent.Addr().String())

	var today []string
	for _, line := range releasedLines(t, releases[len(releases)-1], "commands.txt") {
		_, args, _ := strings.Cut(line, "\t")
		code, out := output(t.Context(), strings.Fields(expand.Replace(args))...)
		t.Logf("%s: %.200s", args, out)
		today = append(today, fmt.Sprintf("%d\t%s", code, args))
	}
	recordLines(t, "commands.txt", today)
	for _, release := range releases {
		want := releasedLines(t, release, "commands.txt")
		require.Equal(t, want, today[:len(want)], release)
	}
}
