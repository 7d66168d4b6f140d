package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

func newNodeBackup() *cobra.Command {
	var from connection
	var output string
	var timeout time.Duration
	command := &cobra.Command{
		Use:   "backup ADDRESS",
		Short: "Copy the state of an application from a running node",
		Long: `Backup writes the state with all that was acknowledged before. The cluster goes on meanwhile. Any node
will do; one that does not lead has more time. What arrives is checked.

With -o the file is written aside and renamed when it is whole. On standard output, a failure leaves
a part, which restore refuses; the exit code is 2 then.`,
		Example: `  tenet node backup 10.0.0.1:7001 -o monday.backup
  tenet node backup 10.0.0.1:7001 | ssh elsewhere 'cat > monday.backup'`,
		Args: cobra.ExactArgs(1),
		RunE: func(command *cobra.Command, args []string) error {
			var info replicated.BackupInfo
			fetch := func(w io.Writer) (err error) {
				ctx := command.Context()
				if timeout > 0 {
					var cancel context.CancelFunc
					ctx, cancel = context.WithTimeout(ctx, timeout)
					defer cancel()
				}
				info, err = replicated.FetchBackup(ctx, args[0], from.client(), w)
				return err
			}
			out := dataOut(command)
			var err error
			if output != "-" {
				err = replaceFile(output, fetch)
			} else if asTerminal(out) != nil {
				return errors.New("a backup is not for a terminal: use -o FILE, or > FILE")
			} else {
				err = fetch(out)
			}
			if err == nil {
				fmt.Fprintln(command.ErrOrStderr(), describeBackup(info))
			}
			return err
		},
	}
	from.register(command)
	command.Flags().DurationVar(&timeout, "timeout", 0, "how long it may take, such as 10m (0: as long as it takes)")
	command.Flags().StringVarP(&output, "output", "o", "-", "file to write; - is standard output")
	return command
}

func describeBackup(info replicated.BackupInfo) string {
	return fmt.Sprintf("backup of application %d of cluster %q, with the log up to entry %d", info.Group, info.Cluster, info.Index)
}

// replaceFile writes a new file beside the old one. It renames the new file
// when it is complete and durable.
func replaceFile(path string, write func(io.Writer) error) error {
	aside, err := os.CreateTemp(filepath.Dir(path), filepath.Base(path)+".*.part")
	if err != nil {
		return err
	}
	err = write(aside)
	if err == nil {
		err = aside.Sync()
	}
	err = errors.Join(err, aside.Close())
	if err == nil {
		err = os.Rename(aside.Name(), path)
	}
	if err != nil {
		return errors.Join(err, os.Remove(aside.Name()))
	}
	return nil
}

func newNodeRestore() *cobra.Command {
	c := replicated.Config{Peers: replicated.Peers{}}
	var id uint32
	var peers, log string
	var idle time.Duration
	command := &cobra.Command{
		Use:   "restore --id N --dir DIR --peers PEERS FILE",
		Short: "Make the data folder of a node from a backup",
		Long: `Restore the same backup at all nodes of a cluster, each with its own --id and the same --peers, and
then start them. They are a new cluster: nodes of the old one refuse them. DIR must be empty.

The nodes keep the Limits of the backup. To change them, give all nodes the same --max-sessions,
--max-outstanding or --session-idle, and start them with these values in Config.Limits.`,
		Example: `  tenet node restore --id 1 --dir data/1 --peers 1=10.0.0.1:7001,2=10.0.0.2:7001,3=10.0.0.3:7001 monday.backup`,
		Args:    cobra.ExactArgs(1),
		RunE: func(command *cobra.Command, args []string) error {
			if err := c.Peers.Set(peers); err != nil {
				return fmt.Errorf("--peers: %w", err)
			}
			var err error
			if c.Log, err = replicated.LogNamed(log); err != nil {
				return fmt.Errorf("--log: %w", err)
			}
			if idle < 0 || idle%time.Millisecond != 0 {
				return fmt.Errorf("--session-idle is %v, expected a positive number of milliseconds", idle)
			}
			c.ID, c.Limits.Idle = machine.NodeID(id), uint64(idle.Milliseconds())
			file, err := os.Open(args[0])
			if err != nil {
				return err
			}
			defer file.Close() //nolint:errcheck // it was only read
			info, err := replicated.CheckBackup(file)
			if err == nil {
				_, err = file.Seek(0, io.SeekStart)
			}
			if err != nil {
				return fmt.Errorf("%s: %w", args[0], err)
			}
			if c.Cluster == "" {
				c.Cluster = info.Cluster
			}
			if err := replicated.Restore(c, file); err != nil {
				return fmt.Errorf("%s: %w", args[0], err)
			}
			fmt.Fprintf(command.OutOrStdout(), "%s is of node %d of cluster %q, and has the log up to entry %d\n", c.Dir, c.ID, c.Cluster, info.Index)
			return nil
		},
	}
	flags := command.Flags()
	flags.Uint32Var(&id, "id", 0, "number of the node")
	flags.StringVar(&c.Dir, "dir", "", "folder of the node's data, which is made")
	flags.StringVar(&peers, "peers", "", "all nodes of the new cluster: 1=host:port,2=host:port,...")
	flags.StringVar(&log, "log", "raft", "how the new nodes agree: raft or multipaxos")
	flags.StringVar(&c.Cluster, "cluster", "", "name of the new cluster (default that of the old one)")
	flags.Uint64Var(&c.Limits.Sessions, "max-sessions", 0, "Limits.Sessions of the new cluster (default that of the backup)")
	flags.Uint64Var(&c.Limits.Outstanding, "max-outstanding", 0, "Limits.Outstanding of the new cluster (default that of the backup)")
	flags.DurationVar(&idle, "session-idle", 0, "Limits.Idle of the new cluster, such as 2h (default that of the backup)")
	for _, name := range []string{"id", "dir", "peers"} {
		if err := command.MarkFlagRequired(name); err != nil {
			panic(err) // the flag was defined above
		}
	}
	return command
}
