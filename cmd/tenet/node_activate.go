package main

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/replicated"
)

func newNodeActivate() *cobra.Command {
	var to connection
	var timeout time.Duration
	command := &cobra.Command{
		Use:   "activate VERSION ADDRESS...",
		Short: "Activate a version of the application that all members run",
		Long: `Activate makes VERSION the active version of the application, at one index of the log. All later
commands get that version's behavior, on every node. The cluster keeps serving. Run it when a deploy
has finished and has proved itself: afterwards, a build with a lower version stops.

The column VERSION of "tenet node status" shows what each node runs, and REQUIRED what is active.

The exit code is 2 if a voter or learner is not known to run that version or a higher one. The error
names that member. It is safe to repeat the command. See docs/build/upgrades.md.`,
		Example: `  tenet node activate 2 10.0.0.1:7001`,
		Args:    cobra.MinimumNArgs(2),
		RunE: func(command *cobra.Command, arguments []string) error {
			version, err := strconv.ParseUint(arguments[0], 10, 64)
			if err != nil || version == 0 {
				return fmt.Errorf("the version is %q, expected a number of at least 1 before the addresses", arguments[0])
			}
			ctx, cancel := context.WithTimeout(command.Context(), timeout)
			defer cancel()
			defer sayWaiting(command, timeout)()
			client, err := replicated.Dial(ctx, arguments[1:], to.client())
			if err != nil {
				return err
			}
			defer func() { _ = client.Close() }() // it never fails
			if err := client.Activate(ctx, version); err != nil {
				return err
			}
			_, err = fmt.Fprintf(command.OutOrStdout(), "version %d or a higher one is active\n", version)
			return err
		},
	}
	to.register(command)
	command.Flags().DurationVar(&timeout, "timeout", 30*time.Second, "time limit")
	return command
}
