package main

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/replicated"
)

func newNodeFinalize() *cobra.Command {
	var to connection
	var timeout time.Duration
	command := &cobra.Command{
		Use:   "finalize ADDRESS",
		Short: "End an upgrade of Tenet, after which there is no rollback",
		Long: `Finalize lets an upgraded cluster use the forms that release 7 cannot read. The cluster keeps serving.
Run it once, at the peer address of any member, when all nodes are upgraded and you need no rollback.
Afterwards, release 7 refuses the data directories, and is refused as a peer.

It covers all groups of the processes, and works for every service with peers, except bft and gossip.
"tenet node status" shows whether it is due. A new cluster needs no such step.

The exit code is 2 if a member is down or runs release 7. The error names that member. It is safe to
repeat the command. See docs/operate/compatibility.md.`,
		Example: `  tenet node finalize 10.0.0.1:7001`,
		Args:    cobra.ExactArgs(1),
		RunE: func(command *cobra.Command, arguments []string) error {
			ctx, cancel := context.WithTimeout(command.Context(), timeout)
			defer cancel()
			defer sayWaiting(command, timeout)()
			if err := replicated.Finalize(ctx, arguments[0], to.client()); err != nil {
				return err
			}
			_, err := fmt.Fprintln(command.OutOrStdout(), "the upgrade is final")
			return err
		},
	}
	to.register(command)
	command.Flags().DurationVar(&timeout, "timeout", 30*time.Second, "time limit")
	return command
}
