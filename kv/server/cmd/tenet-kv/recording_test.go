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

// testdata/recording has the flags, and the results of command lines and requests,
// at the last release. To break one on purpose, change or delete its line. If a
// user's page of that release shows it, the same commit adds the upgrade step to the
// changelog.
//
// At a release, add lines for what is new, and run the tests named TestRecorded...
// with -record.
var record = flag.Bool("record", false, "rewrite the files in testdata/recording")

func readRecording(t *testing.T, name string) []string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", "recording", name))
	require.NoError(t, err)
	return strings.Split(strings.TrimSpace(string(text)), "\n")
}

// recordLines writes a file of the recording, if -record is set.
func recordLines(t *testing.T, name string, lines []string) {
	t.Helper()
	if *record {
		path := filepath.Join("testdata", "recording", name)
		require.NoError(t, os.WriteFile(path, []byte(strings.Join(lines, "\n")+"\n"), 0o600))
	}
}

// TestRecordedFlags checks that each recorded command and flag still exists,
// with the same shorthand, type and default.
func TestRecordedFlags(t *testing.T) {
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
	require.Subset(t, today, readRecording(t, "flags.txt"))
}

// TestRecordedCommands runs the lines of commands.txt, whose columns are the exit
// code and the arguments.
func TestRecordedCommands(t *testing.T) {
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
	for _, line := range readRecording(t, "commands.txt") {
		_, args, _ := strings.Cut(line, "\t")
		code, out := output(t.Context(), strings.Fields(expand.Replace(args))...)
		t.Logf("%s: %.200s", args, out)
		today = append(today, fmt.Sprintf("%d\t%s", code, args))
	}
	recordLines(t, "commands.txt", today)
	require.Equal(t, readRecording(t, "commands.txt"), today)
}
