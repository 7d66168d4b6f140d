package main

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/replicated"
)

func newNodeInit() *cobra.Command {
	var to connection
	var timeout time.Duration
	command := &cobra.Command{
		Use:   "init ADDRESS",
		Short: "Create a cluster of empty nodes",
		Long: `Init creates a cluster, and gives it a random ID. Start all initial members first, and then run it once, at the
peer address of one of them. With names, that is one of the founders. The nodes need not be ready.

Every initial member must answer that it is empty. If the node has a cluster already, init changes nothing,
says so, and exits with 0. It is safe to interrupt, and to run twice at once.

Do not put it into a start script, or a manifest that is applied again. That would also run when the volumes
are not mounted, and create a second, empty cluster. See docs/operate/cluster.md.

It works for every service with peers, except bft and gossip. A cluster whose addresses are all on loopback
creates itself. For a lock service, init first waits for the longest TTL, by default a minute.`,
		Example: `  tenet node init 10.0.0.1:7001`,
		Args:    cobra.ExactArgs(1),
		RunE: func(command *cobra.Command, arguments []string) error {
			ctx, cancel := context.WithTimeout(command.Context(), timeout)
			defer cancel()
			defer sayWaiting(command, timeout)()
			created, err := replicated.Init(ctx, arguments[0], to.client())
			if err != nil {
				return err
			}
			format := "created the cluster %s\n"
			if created.Existed {
				format = "nothing was changed: the node already belongs to the cluster %s\n"
			}
			_, err = fmt.Fprintf(command.OutOrStdout(), format, cmp.Or(created.ClusterID, "that has its data"))
			return err
		},
	}
	to.register(command)
	command.Flags().DurationVar(&timeout, "timeout", 2*time.Minute, "time limit")
	return command
}
