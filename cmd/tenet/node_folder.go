package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/tenet-go/tenet/replicated"
)

func newNodeInspect() *cobra.Command {
	var asJSON bool
	command := &cobra.Command{
		Use:     "inspect DIR",
		Short:   "Say what the data folder of a stopped node has",
		Long:    `Inspect reads the folder as the node would when it starts, and so finds damage too.`,
		Example: `  tenet node inspect data/1`,
		Args:    cobra.ExactArgs(1),
		RunE: func(command *cobra.Command, args []string) error {
			left, err := replicated.Inspect(replicated.Config{Dir: args[0]})
			if err != nil {
				return err
			}
			if asJSON {
				out := json.NewEncoder(command.OutOrStdout())
				out.SetIndent("", "  ")
				return out.Encode(left)
			}
			writeLeft(command.OutOrStdout(), args[0], &left)
			return nil
		},
	}
	command.Flags().BoolVar(&asJSON, "json", false, "print it as JSON")
	return command
}

func writeLeft(w io.Writer, dir string, left *replicated.Left) {
	fmt.Fprintf(w, "%s is of node %d of cluster %q, whose first nodes were %s, on %s\n", dir, left.Node, left.Cluster, strings.Trim(fmt.Sprint(left.Nodes), "[]"), left.Protocol)
	if left.Origin != "" {
		fmt.Fprintf(w, "its data began from the backup or recovery %s\n", left.Origin)
	}
	for _, name := range slices.Sorted(maps.Keys(left.Settings)) {
		fmt.Fprintf(w, "setting %s: %s\n", name, cmp.Or(left.Settings[name], "not set"))
	}
	for _, g := range left.Groups {
		fmt.Fprintf(w, "application %d: the last entry is %d, of term %d; the snapshot goes up to %d and has %d bytes\n",
			g.Group, g.Last, g.LastTerm, g.Snapshot, g.SnapshotBytes)
		for _, m := range g.Members {
			fmt.Fprintln(w, strings.TrimRight(fmt.Sprintf("  %s %d %s", m.Kind, m.ID, m.Address), " "))
		}
	}
	if len(left.Groups) == 0 {
		fmt.Fprintln(w, "its log is empty")
	}
}

func newNodeForget() *cobra.Command {
	var dir string
	command := &cobra.Command{
		Use:   "forget --dir DIR SETTING...",
		Short: "Remove stored settings from the data directory of a stopped node",
		Long: `Forget removes settings that inspect lists. The node adopts the configured values at its next start.
Use it to rename the application, or if an upgraded node has adopted a wrong value.

Do not use it to change Limits: replaying the log with other limits loses commands. Use restore.`,
		Example: `  tenet node forget --dir data/1 application`,
		Args:    cobra.MinimumNArgs(1),
		RunE: func(command *cobra.Command, names []string) error {
			for _, name := range names {
				if err := replicated.ForgetSetting(replicated.Config{Dir: dir}, name); err != nil {
					return err
				}
				fmt.Fprintf(command.OutOrStdout(), "%s adopts %s at its next start\n", dir, name)
			}
			return nil
		},
	}
	command.Flags().StringVar(&dir, "dir", "", "data directory of the node")
	if err := command.MarkFlagRequired("dir"); err != nil {
		panic(err) // the flag was defined above
	}
	return command
}

// recoverWarning says what data may be lost.
const recoverWarning = `
Recover makes this node a cluster of its own. Do it only if a majority of the nodes is lost for good.
  - What only lost nodes have is lost, although it was acknowledged. If other nodes are left, name their
    folders with --beside: they may have what this one lacks.
  - What was not acknowledged may take effect.
  - Recover one node only: two would be two clusters. The others refuse it from then on.
`

func newNodeRecover() *cobra.Command {
	var dir string
	var beside []string
	var yes bool
	command := &cobra.Command{
		Use:   "recover --dir DIR",
		Short: "Make a cluster of one node, when a majority is lost for good",
		Long:  strings.TrimSpace(recoverWarning) + "\n\nIt asks before it does anything. Without a terminal, --yes is the answer.",
		Example: `  tenet node recover --dir data/1
  tenet node recover --dir data/1 --beside data/4`,
		Args: cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			out := command.OutOrStdout()
			left, err := replicated.Inspect(replicated.Config{Dir: dir})
			if err != nil {
				return err
			}
			writeLeft(out, dir, &left)
			fmt.Fprint(out, recoverWarning)
			if !yes {
				if err := confirm(command); err != nil {
					return err
				}
			}
			others := make([]replicated.Config, len(beside))
			for i, dir := range beside {
				others[i].Dir = dir
			}
			if err := replicated.Recover(replicated.Config{Dir: dir, ID: left.Node, Cluster: left.Cluster}, others...); err != nil {
				return err
			}
			fmt.Fprintf(out, "node %d is a cluster of its own. Start it with itself alone in its peers, and add new nodes to it\n", left.Node)
			return nil
		},
	}
	command.Flags().StringVar(&dir, "dir", "", "data folder of the node that is left")
	command.Flags().StringArrayVar(&beside, "beside", nil, "data folder of another node that is left, which is only read; may be given several times")
	command.Flags().BoolVar(&yes, "yes", false, "do not ask")
	if err := command.MarkFlagRequired("dir"); err != nil {
		panic(err) // the flag was defined above
	}
	return command
}

// repairWarning says when a repair does not help.
const repairWarning = `Repair puts the node's log and snapshots aside, in files whose names end in .damaged. After its next
start, the node gets the data from the leader. It counts as down until then, so a majority of the
members must work without it. If there is none, use recover or restore instead.
`

func newNodeRepair() *cobra.Command {
	var dir, name string
	var yes bool
	command := &cobra.Command{
		Use:     "repair --dir DIR --log LOG",
		Short:   "Let a node with a damaged log get its data from the leader",
		Long:    repairWarning + "\nIt asks before it does anything. Without a terminal, --yes is the answer.",
		Example: `  tenet node repair --dir data/2 --log raft`,
		Args:    cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			log, err := replicated.LogNamed(name)
			if err != nil {
				return err
			}
			if !yes {
				fmt.Fprint(command.OutOrStdout(), repairWarning)
				if err := confirm(command); err != nil {
					return err
				}
			}
			if err := replicated.Repair(replicated.Config{Dir: dir, Log: log}); err != nil {
				return err
			}
			fmt.Fprintf(command.OutOrStdout(), "Start the node. When it is ready, delete the files below %s whose names end in .damaged\n", dir)
			return nil
		},
	}
	command.Flags().StringVar(&dir, "dir", "", "data folder of the node")
	command.Flags().StringVar(&name, "log", "", "protocol of the cluster, which a damaged log cannot tell")
	command.Flags().BoolVar(&yes, "yes", false, "do not ask")
	if err := errors.Join(command.MarkFlagRequired("dir"), command.MarkFlagRequired("log")); err != nil {
		panic(err) // the flags were defined above
	}
	return command
}

// confirm asks the user at the terminal to type yes.
func confirm(command *cobra.Command) error {
	in := command.InOrStdin()
	if f, ok := in.(*os.File); !ok || !term.IsTerminal(int(f.Fd())) {
		return errors.New("nothing was done: there is no terminal to ask at, so --yes has to say that this is meant")
	}
	fmt.Fprint(command.ErrOrStderr(), "Type yes to go on: ")
	answer, err := bufio.NewReader(in).ReadString('\n')
	if err != nil || strings.TrimSpace(answer) != "yes" {
		return errors.Join(errors.New("nothing was done"), err)
	}
	return nil
}
