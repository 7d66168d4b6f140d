package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/replicated"
)

// leaderTimeout is how long compact looks for the leader of a group. The flag
// --timeout is much longer, because it covers the snapshots of a large state.
const leaderTimeout = 15 * time.Second

func newNodeCompact() *cobra.Command {
	var to connection
	var timeout time.Duration
	command := &cobra.Command{
		Use:   "compact ADDRESS...",
		Short: "Take a snapshot on all members",
		Long: `Compact makes all voters and learners take a snapshot that covers every command acknowledged so far,
and prints the log index of each snapshot. No node executes those commands again: neither a member that
restarts, nor a node that joins. The cluster keeps serving. In a kv/cluster, compact takes each shard in
turn, unless --group selects one. In any other cluster, it takes only the group that --group selects.

The exit code is 2 if a member does not confirm its snapshot, for example because it is down. The error
names that member. It is safe to repeat the command. See docs/operate/cluster.md.`,
		Example: `  tenet node compact 10.0.0.1:7001`,
		Args:    cobra.MinimumNArgs(1),
		RunE: func(command *cobra.Command, addresses []string) error {
			ctx, cancel := context.WithTimeout(command.Context(), timeout)
			defer cancel()
			defer sayWaiting(command, timeout)()
			soon, stop := context.WithTimeout(ctx, 5*time.Second)
			defer stop()
			if store := askStore(soon, addresses, to.client()); store.Status != nil && !command.Flags().Changed("group") {
				return store.compact(ctx, command.OutOrStdout(), to.client())
			}
			members, err := compactGroup(ctx, addresses, to.client())
			return errors.Join(err, writeSnapshots(command.OutOrStdout(), members))
		},
	}
	to.register(command)
	command.Flags().DurationVar(&timeout, "timeout", time.Hour, "time limit; the members finish their snapshots even after it")
	return command
}

// compactGroup compacts all members of the group that c selects.
func compactGroup(ctx context.Context, addresses []string, c replicated.ClientConfig) ([]replicated.MemberSnapshot, error) {
	soon, cancel := context.WithTimeout(ctx, leaderTimeout)
	defer cancel()
	client, err := replicated.Dial(soon, addresses, c)
	if err != nil {
		return nil, err
	}
	defer func() { _ = client.Close() }() // it never fails
	if _, err := client.Members(soon); err != nil {
		return nil, fmt.Errorf("nothing was compacted, because no leader has listed the members: %w", err)
	}
	return client.Compact(ctx)
}

// writeSnapshots prints a row for each member. The command's error has the causes.
func writeSnapshots(w io.Writer, members []replicated.MemberSnapshot) error {
	if len(members) == 0 {
		return nil
	}
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "NODE\tADDRESS\tSNAPSHOT")
	for _, m := range members {
		index := strconv.FormatUint(m.Index, 10)
		if m.Err != nil {
			index = "not confirmed"
		}
		fmt.Fprintf(table, "%d\t%s\t%s\n", m.ID, m.Address, index)
	}
	return table.Flush()
}

// compact compacts the replicas of each shard.
func (v *storeView) compact(ctx context.Context, w io.Writer, c replicated.ClientConfig) error {
	var failures []error
	for _, sh := range v.groups() {
		c.Group = 1 + uint64(sh.Number)
		members, err := compactGroup(ctx, v.addressesOf(sh), c)
		if err != nil {
			failures = append(failures, fmt.Errorf("shard %d: %w", sh.Number, err))
			continue
		}
		fmt.Fprintf(w, "shard %d: %d replicas are compacted\n", sh.Number, len(members))
	}
	return errors.Join(failures...)
}
