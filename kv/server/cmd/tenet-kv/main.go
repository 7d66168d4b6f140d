// Command tenet-kv is a key-value server and client for etcd's API, for
// applications and their operators. "tenet kv" runs it. See "tenet-kv help".
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/internal/terminal"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/rsm"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second Ctrl-C ends the program at once
	os.Exit(run(ctx, os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
}

// run runs a command line and returns the exit code.
func run(ctx context.Context, args []string, in io.Reader, out, errs io.Writer) int {
	root := &cobra.Command{
		Use:         "tenet-kv",
		Annotations: map[string]string{cobra.CommandDisplayNameAnnotation: "tenet kv"},
		Long: `Run and query a replicated key-value store that serves etcd's v3 API.
For transactions, leases and locks, use etcdctl. With etcd's server flags and no
command, tenet-kv runs a server: see "tenet kv etcd --help".

Exit codes:
  0  success
  1  key not found, or --if-revision did not match
  2  usage error, or request rejected
  3  no response; a write may have taken effect`,
		Example: `  tenet kv serve --dir data
  tenet kv put users/ann Ann
  tenet kv get --prefix users/`,
		SilenceErrors:     true,
		SilenceUsage:      true,
		CompletionOptions: cobra.CompletionOptions{DisableDefaultCmd: true},
	}
	root.AddCommand(newServe(), newEtcd(), newGet(), newPut(), newDel(), newWatch(), newCompact(), newStatus(), newSnapshot())
	if startsLikeEtcd(root, args) {
		args = append([]string{"etcd"}, args...)
	}
	root.SetArgs(args)
	root.SetIn(in)
	if isDevice(out) { // values reach a pipe or a file unchanged
		screen := terminal.NewWriter(out)
		defer screen.Flush() //nolint:errcheck // nowhere to report it
		out = screen
	}
	root.SetOut(out)
	escaped := terminal.NewWriter(errs)
	defer escaped.Flush() //nolint:errcheck // nowhere to report it
	root.SetErr(escaped)
	err := root.ExecuteContext(ctx)
	if err == nil {
		return 0
	}
	fmt.Fprintf(escaped, "tenet kv: %s\n", strings.TrimPrefix(err.Error(), "kv: "))
	switch {
	case errors.Is(err, kv.ErrNotFound), errors.Is(err, kv.ErrChanged):
		return 1
	case errors.Is(err, rsm.ErrUnknown), errors.Is(err, errNoAnswer):
		return 3
	}
	return 2
}

// isDevice reports whether w is a character device, such as a terminal.
func isDevice(w io.Writer) bool {
	file, ok := w.(interface{ Stat() (fs.FileInfo, error) })
	if !ok {
		return false
	}
	info, err := file.Stat()
	return err == nil && info.Mode()&fs.ModeCharDevice != 0
}
