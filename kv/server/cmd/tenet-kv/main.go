// Command tenet-kv serves a key-value store by etcd's API, and is a client of it.
// "tenet kv" runs it. See tenet-kv help.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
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
		Long: `Serve a replicated key-value store by etcd's v3 API, and use it. etcdctl works too: it has transactions, leases and locks.

Exit codes: 0 done, 1 the key is not there or has changed, 2 wrong usage or refused, 3 no answer: a change may have taken effect.`,
		Example: `  tenet kv serve --dir data
  tenet kv put users/ann Ann
  tenet kv get --prefix users/`,
		SilenceErrors:     true,
		SilenceUsage:      true,
		CompletionOptions: cobra.CompletionOptions{DisableDefaultCmd: true},
	}
	root.AddCommand(newServe(), newGet(), newPut(), newDel(), newWatch(), newCompact(), newStatus())
	root.SetArgs(args)
	root.SetIn(in)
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
