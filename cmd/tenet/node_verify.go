package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/replicated"
)

func newNodeVerify() *cobra.Command {
	var to connection
	var timeout time.Duration
	command := &cobra.Command{
		Use:   "verify ADDRESS...",
		Short: "Compare the application's state on all members",
		Long: `Verify makes all voters and learners hash their state at the same log index, and prints the digests.
The cluster keeps serving. The application must implement rsm.Digester. In a kv/cluster, verify
compares the replicas of each shard in turn, unless --group selects one. In any other cluster, it
compares only the group that --group selects.

A member that differs from a majority of the voters stops. The exit code is 2 if the digests differ,
or if a member has none. It is 3 if something was not compared: a single replica, or the causal
and eventual keys of a kv/cluster, whose copies may differ at any time. See docs/build/upgrades.md.`,
		Example: `  tenet node verify 10.0.0.1:7001`,
		Args:    cobra.MinimumNArgs(1),
		RunE: func(command *cobra.Command, addresses []string) error {
			ctx, cancel := context.WithTimeout(command.Context(), timeout)
			defer cancel()
			defer sayWaiting(command, timeout)()
			soon, stop := context.WithTimeout(ctx, 5*time.Second)
			defer stop()
			if store := askStore(soon, addresses, to.client()); store.Status != nil && !command.Flags().Changed("group") {
				return store.verify(ctx, command.OutOrStdout(), to.client())
			}
			client, err := replicated.Dial(ctx, addresses, to.client())
			if err != nil {
				return err
			}
			defer func() { _ = client.Close() }() // it never fails
			v, err := client.Verify(ctx)
			if v.Index == 0 {
				return err
			}
			table := tabwriter.NewWriter(command.OutOrStdout(), 0, 0, 2, ' ', 0)
			fmt.Fprintln(table, "NODE\tINDEX\tDIGEST")
			for _, m := range v.Members {
				digest := cmp.Or(m.Digest, "none: "+m.Problem)
				if m.Diverged {
					digest += " (diverged)"
				}
				fmt.Fprintf(table, "%d\t%d\t%s\n", m.ID, v.Index, digest)
			}
			if err := errors.Join(err, table.Flush()); err != nil || len(v.Members) > 1 {
				return err
			}
			return notCompared(command.OutOrStdout(), "the state, because it has only one replica")
		},
	}
	to.register(command)
	command.Flags().DurationVar(&timeout, "timeout", time.Hour, "time limit; the members finish hashing even after it")
	return command
}

// notCompared ends a command that has found no difference in the rest.
func notCompared(w io.Writer, what ...string) error {
	for _, part := range what {
		fmt.Fprintln(w, "not compared:", part)
	}
	return exitCode(exitUndecided)
}
