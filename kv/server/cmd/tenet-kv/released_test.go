package main

import (
	"flag"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"
)

var record = flag.String("record", "", "write today's commands and flags to this `file`")

// TestReleasedFlags checks that every command and flag of release 20c9781 still
// exists, with the same shorthand, type and default.
func TestReleasedFlags(t *testing.T) {
	var today []string
	for _, command := range []*cobra.Command{newServe(), newGet(), newPut(), newDel(), newWatch(), newCompact(), newStatus()} {
		command.Flags().VisitAll(func(f *pflag.Flag) {
			today = append(today, fmt.Sprintf("%s --%s %q %s %q", command.Name(), f.Name, f.Shorthand, f.Value.Type(), f.DefValue))
		})
	}
	if *record != "" {
		require.NoError(t, os.WriteFile(*record, []byte(strings.Join(today, "\n")+"\n"), 0o600))
	}
	released, err := os.ReadFile("testdata/20c9781/flags.txt")
	require.NoError(t, err)
	require.Subset(t, today, strings.Split(strings.TrimSpace(string(released)), "\n"))
}

// TestReleasedExitCodes checks that command lines have the same exit codes as
// at release 20c9781.
func TestReleasedExitCodes(t *testing.T) {
	served := background(t, "serve", "--dir", t.TempDir(), "--listen=127.0.0.1:0", "--client-listen=127.0.0.1:0", "--election-timeout=100ms")
	_, address, _ := strings.Cut(served(), " at ")
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer silent.Close()
	expand := strings.NewReplacer("$SERVER", "--timeout=1m --endpoints="+address, "$SILENT", "--timeout=20ms --endpoints="+silent.Addr().String())

	released, err := os.ReadFile("testdata/20c9781/commands.txt")
	require.NoError(t, err)
	for line := range strings.Lines(string(released)) {
		words := strings.Fields(expand.Replace(line))
		code, out := output(t.Context(), words[1:]...)
		require.Equal(t, words[0], strconv.Itoa(code), "%s%s", line, out)
	}
}
