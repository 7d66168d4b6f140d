// Command demo runs a cluster under load, for newcomers, who break it in a
// browser. It is "tenet demo" without the other commands, so it compiles much
// faster:
//
//	go run ./cmd/tenet/demo
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"

	"github.com/tenet-go/tenet/cmd/tenet/internal/demo"
	"github.com/tenet-go/tenet/internal/terminal"
)

// exitError is the exit code of tenet demo after any error.
const exitError = 2

func main() {
	demo.Main() // runs a node, if the demo started this process as one

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	// A second Ctrl-C ends the program at once.
	context.AfterFunc(ctx, stop)

	// Warnings quote the logs of nodes, which must not control the terminal.
	stderr := terminal.NewWriter(os.Stderr)
	err := run(ctx, os.Args[1:], os.Stdout, stderr)
	if err != nil {
		fmt.Fprintf(stderr, "demo: %v\n", err)
	}
	_ = stderr.Flush() // there is nowhere to report that it failed
	if err != nil {
		os.Exit(exitError)
	}
}

// run runs a command line until ctx ends.
func run(ctx context.Context, args []string, out, warnings io.Writer) error {
	flags := flag.NewFlagSet("demo", flag.ContinueOnError)
	flags.SetOutput(io.Discard) // main prints the error
	listen := flags.String("listen", "", demo.ListenUsage)

	err := flags.Parse(args)
	switch {
	case errors.Is(err, flag.ErrHelp):
		fmt.Fprintf(out, "%s\n\nFlags:\n", demo.Help)
		flags.SetOutput(out)
		flags.PrintDefaults()
		return nil
	case err != nil:
		return fmt.Errorf("%w; the only flag is --listen", err)
	case flags.NArg() > 0:
		return fmt.Errorf("unexpected argument %q; the only flag is --listen", flags.Arg(0))
	}
	return demo.Run(ctx, *listen, out, warnings)
}
