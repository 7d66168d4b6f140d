// Command tenet verifies protocols, for protocol authors, and checks histories
// and operates clusters, for applications. Run tenet help for its commands.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/cmd/tenet/internal/demo"
	"github.com/tenet-go/tenet/internal/terminal"
	"github.com/tenet-go/tenet/replicated/processes"
)

// Exit codes, the same for all commands.
const (
	exitHolds     = 0 // what was checked holds
	exitViolated  = 1 // what was checked does not hold
	exitUsage     = 2 // usage error, or bad input
	exitUndecided = 3 // the check did not finish
)

// exitCode is the error of a command that has printed everything itself. It
// only sets the exit code.
type exitCode int

func (e exitCode) Error() string { return fmt.Sprintf("exit code %d", int(e)) }

func main() {
	processes.Main() // runs a node, if tenet verify started this process as one
	demo.Main()      // likewise for tenet demo
	os.Exit(run(os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
}

// run runs a command line and returns the exit code.
func run(args []string, in io.Reader, out, errs io.Writer) int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	// A second Ctrl-C ends the program at once.
	context.AfterFunc(ctx, stop)
	command := newRoot()
	command.SetIn(in)
	stdout, stderr := terminal.NewWriter(out), terminal.NewWriter(errs)
	defer func() { _, _ = stdout.Flush(), stderr.Flush() }()
	command.SetOut(stdout)
	command.SetErr(stderr)
	args, err := fromTLC(command, args)
	if err == nil {
		err = unknownCommand(command, args)
	}
	if err == nil {
		command.SetArgs(args)
		var executed *cobra.Command
		executed, err = command.ExecuteContextC(ctx)
		err = withClusterHint(executed, err)
	}
	var code exitCode
	switch {
	case err == nil:
		return exitHolds
	case errors.As(err, &code):
		return int(code)
	}
	fmt.Fprintf(command.ErrOrStderr(), "tenet: %v\n", err)
	return exitUsage
}
