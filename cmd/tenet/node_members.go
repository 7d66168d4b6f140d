package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm/replog"
)

// memberEdit is what a command does to a group. In a kv/cluster it makes the
// change store instead, unless that is nil.
type memberEdit struct {
	group func(context.Context, *replicated.Client) error
	store *storeChange
}

// onMembers completes a command whose last arguments are addresses of running
// nodes, and which prints the members at its end. If parse is not nil, it reads
// the first argument.
func onMembers(command *cobra.Command, parse func(string) (memberEdit, error)) *cobra.Command {
	var to connection
	var timeout time.Duration
	to.register(command)
	command.Flags().DurationVar(&timeout, "timeout", time.Minute, "time limit; it is safe to repeat a command that timed out")
	command.Args = cobra.MinimumNArgs(1)
	if parse != nil {
		command.Args = cobra.MinimumNArgs(2)
	}
	command.RunE = func(command *cobra.Command, args []string) (err error) {
		edit := memberEdit{group: func(context.Context, *replicated.Client) error { return nil }}
		if parse != nil {
			if edit, err = parse(args[0]); err != nil {
				return err
			}
			args = args[1:]
		}
		ctx, cancel := context.WithTimeout(command.Context(), timeout)
		defer cancel()
		defer sayWaiting(command, timeout)()
		done := false
		if edit.store != nil {
			edit.store.hasGroup = command.Flags().Changed("group")
			err = to.onStore(ctx, args, func(ctx context.Context, c *cluster.Client) error {
				err := edit.store.run(ctx, c, args, to.client())
				for _, m := range c.Shards().Layout().Members { // the listed node may be gone
					args = append(args, m.Address)
				}
				return err
			})
			done = err == nil
			if errors.Is(err, errOneShard) {
				fmt.Fprintln(command.ErrOrStderr(), "note:", err)
			}
			if !done && !errors.Is(err, errOneShard) && !errors.Is(err, cluster.ErrNotStore) {
				return err
			}
		}
		client, err := replicated.Dial(ctx, args, to.client())
		if err != nil {
			return err
		}
		defer func() { _ = client.Close() }() // it never fails
		if !done {
			if err := edit.group(ctx, client); err != nil {
				return err
			}
		}
		members, err := client.Members(ctx)
		if err != nil {
			return err
		}
		table := tabwriter.NewWriter(command.OutOrStdout(), 0, 0, 2, ' ', 0)
		fmt.Fprintln(table, "NODE\tKIND\tADDRESS")
		for _, m := range members {
			fmt.Fprintf(table, "%d\t%v\t%s\n", m.ID, m.Kind, m.Address)
		}
		return table.Flush()
	}
	return command
}

// sayWaiting writes a line every few seconds until stop is called.
func sayWaiting(command *cobra.Command, timeout time.Duration) (stop func()) {
	const interval = 5 * time.Second
	done := make(chan struct{})
	go func() {
		for waited := interval; ; waited += interval {
			select {
			case <-done:
				return
			case <-time.After(interval):
				fmt.Fprintf(command.ErrOrStderr(), "waiting for the cluster, %v of %v; run \"tenet node status\" for details\n", waited, timeout)
			}
		}
	}()
	return func() { done <- struct{}{} }
}

// onMember is onMembers for a command whose first argument is a node ID.
func onMember(command *cobra.Command, do func(*replicated.Client, context.Context, machine.NodeID) error, store func(machine.NodeID) *storeChange) *cobra.Command {
	return onMembers(command, func(text string) (memberEdit, error) {
		id, err := strconv.ParseUint(text, 10, 32)
		if err != nil {
			return memberEdit{}, fmt.Errorf("the first argument is %q, expected a node ID", text)
		}
		return memberEdit{store: store(machine.NodeID(id)), group: func(ctx context.Context, c *replicated.Client) error {
			if err := requireMembers(ctx, c, machine.NodeID(id)); err != nil {
				return err
			}
			return do(c, ctx, machine.NodeID(id))
		}}, nil
	})
}

func requireMembers(ctx context.Context, c *replicated.Client, ids ...machine.NodeID) error {
	members, err := c.Members(ctx)
	if err != nil {
		return err
	}
	for _, id := range ids {
		if _, ok := replog.Find(members, id); !ok {
			return fmt.Errorf("node %d is not a member: the members are %v", id, members)
		}
	}
	return nil
}

// replacedNodes is the value of --replace: node IDs, or 0 for none.
type replacedNodes []machine.NodeID

func (*replacedNodes) Type() string { return "uint32" }

func (r *replacedNodes) String() string {
	if len(*r) == 0 {
		return "0"
	}
	return fmt.Sprint(*r)
}

func (r *replacedNodes) Set(list string) error {
	*r = nil
	for text := range strings.SplitSeq(list, ",") {
		id, err := strconv.ParseUint(text, 0, 32)
		if err != nil {
			return fmt.Errorf("got %q, expected a node ID", text)
		}
		if id != 0 {
			*r = append(*r, machine.NodeID(id))
		}
	}
	return nil
}

func newNodeMembers() *cobra.Command {
	return onMembers(&cobra.Command{
		Use:     "members ADDRESS...",
		Short:   "List the members of a running cluster, according to its leader",
		Example: `  tenet node members 10.0.0.1:7001`,
	}, nil)
}

func newNodeAdd() *cobra.Command {
	var learner, witness bool
	var zone string
	var replace replacedNodes
	command := onMembers(&cobra.Command{
		Use:   "add ID=HOST:PORT ADDRESS...",
		Short: "Add a node to a running cluster",
		Long: `Start the new node first, with -join, an empty data directory and a node ID that the cluster has
never used. ADDRESS is the address of any member. The node is a learner until it has applied the log,
and then a voter. If it cannot apply the log, the command fails with the node's reason. After that
or a timeout, the node may remain a learner: fix the cause and add it again, or remove it.

A kv/cluster also moves its keys, and refuses --group, --learner and --witness. With --replace, it removes
other nodes in the same change, which may be down. It takes several new nodes, separated by commas.`,
		Example: `  tenet node add 4=10.0.0.4:7001 10.0.0.1:7001
  tenet node add --replace 4,5 6=10.0.0.6:7001,7=10.0.0.7:7001 10.0.0.1:7001`,
	}, func(text string) (memberEdit, error) {
		var added replicated.Peers
		if err := added.Set(text); err != nil {
			return memberEdit{}, err
		}
		if len(added) == 0 {
			return memberEdit{}, fmt.Errorf("%q has no nodes, expected ID=HOST:PORT", text)
		}
		change := &storeChange{remove: replace, ofKind: learner || witness}
		for _, id := range added.IDs() {
			change.add = append(change.add, cluster.Member{ID: id, Address: added[id], Zone: zone})
		}
		m := replicated.Member{ID: change.add[0].ID, Address: change.add[0].Address}
		if learner {
			m.Kind = replicated.Learner
		} else if witness {
			m.Kind = replicated.Witness
		}
		return memberEdit{store: change, group: func(ctx context.Context, c *replicated.Client) error {
			if len(replace) > 0 || zone != "" {
				return errors.New("--replace and --zone apply only to a whole kv/cluster")
			}
			if len(added) > 1 {
				return fmt.Errorf("%q has %d nodes, expected one: only a whole kv/cluster takes several", text, len(added))
			}
			return c.Add(ctx, m)
		}}, nil
	})
	command.Flags().BoolVar(&learner, "learner", false, "add a learner, which stores the data but does not vote until it is promoted")
	command.Flags().BoolVar(&witness, "witness", false, "add a witness, which votes but stores no data (Raft only)")
	command.Flags().StringVar(&zone, "zone", "", "zone of the new node, for the eventual keys of a kv/cluster")
	command.Flags().Var(&replace, "replace", "`IDs` of nodes of a kv/cluster to remove in the same change: 4 or 4,5")
	command.MarkFlagsMutuallyExclusive("learner", "witness")
	return command
}

func newNodeRemove() *cobra.Command {
	return onMembers(&cobra.Command{
		Use:   "remove ID ADDRESS...",
		Short: "Remove a node from a running cluster",
		Long: `The node may be the leader, and may be down. If it is running, it stops. Its ID cannot be reused.
Remove waits while the leader cannot reach a majority of the remaining nodes. A kv/cluster first
moves the node's keys to the others.

ID may be several IDs, separated by commas. A kv/cluster removes them in one change, which waits for
all nodes that stay: list every dead node. Other clusters remove them one at a time, in that order.`,
		Example: `  tenet node remove 3 10.0.0.1:7001
  tenet node remove 4,5 10.0.0.1:7001`,
	}, func(text string) (memberEdit, error) {
		ids, err := parseNodeIDs(text)
		if err != nil {
			return memberEdit{}, fmt.Errorf("the first argument: %w", err)
		}
		return memberEdit{store: &storeChange{remove: ids}, group: func(ctx context.Context, c *replicated.Client) error {
			if err := requireMembers(ctx, c, ids...); err != nil {
				return err
			}
			for _, id := range ids {
				if err := c.Remove(ctx, id); err != nil {
					return fmt.Errorf("node %d: %w", id, err)
				}
			}
			return nil
		}}, nil
	})
}

func newNodePromote() *cobra.Command {
	return onMember(&cobra.Command{
		Use:     "promote ID ADDRESS...",
		Short:   "Make a learner a voter once it has applied the log",
		Example: `  tenet node promote 4 10.0.0.1:7001`,
	}, (*replicated.Client).Promote, func(machine.NodeID) *storeChange { return &storeChange{ofKind: true} })
}

func newNodeTransfer() *cobra.Command {
	return onMember(&cobra.Command{
		Use:     "transfer ID ADDRESS...",
		Short:   "Transfer leadership to a voter",
		Example: `  tenet node transfer 2 10.0.0.1:7001`,
	}, (*replicated.Client).Transfer, func(machine.NodeID) *storeChange { return nil })
}
