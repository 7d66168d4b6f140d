package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	hostdisk "github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

func newNodeBackup() *cobra.Command {
	var from connection
	var output string
	var timeout time.Duration
	command := &cobra.Command{
		Use:   "backup ADDRESS",
		Short: "Back up an application's state from a running node",
		Long: `Backup writes a checksummed backup that includes every command acknowledged before it began. The
cluster keeps serving. Any node except a witness works; use a follower to spare the leader.
The backup of a kv/cluster has the whole store.

With -o, the file gets its final name only when it is complete. On standard output, a failure leaves
a partial backup, which restore rejects, and the exit code is 2.`,
		Example: `  tenet node backup 10.0.0.1:7001 -o monday.backup
  tenet node backup 10.0.0.1:7001 | ssh elsewhere 'cat > monday.backup'`,
		Args: cobra.ExactArgs(1),
		RunE: func(command *cobra.Command, args []string) error {
			var description string
			fetch := func(w io.Writer) error {
				ctx := command.Context()
				if timeout > 0 {
					var cancel context.CancelFunc
					ctx, cancel = context.WithTimeout(ctx, timeout)
					defer cancel()
				}
				if _, err := cluster.FetchStatus(ctx, args[0], from.client()); err == nil && from.config.Group <= 1 {
					description, err = backUpStore(ctx, command, &from, args[0], w)
					return err
				}
				info, err := replicated.FetchBackup(ctx, args[0], from.client(), w)
				description = describeBackup(info)
				return err
			}
			out := dataOut(command)
			var err error
			switch {
			case output != "-":
				err = replaceFile(output, fetch)
				if err == nil {
					syncName(output, command.ErrOrStderr())
				}
			case asTerminal(out) != nil:
				return errors.New("refusing to write a backup to a terminal: use -o FILE, or > FILE")
			default:
				err = fetch(out)
			}
			if err == nil {
				fmt.Fprintln(command.ErrOrStderr(), description)
			}
			return err
		},
	}
	from.register(command)
	command.Flags().DurationVar(&timeout, "timeout", 0, "time limit, such as 10m (0 means none)")
	command.Flags().StringVarP(&output, "output", "o", "-", "file to write; - is standard output")
	return command
}

func describeBackup(info replicated.BackupInfo) string {
	return fmt.Sprintf("backup of group %d of cluster %q, up to log index %d", info.Group, info.Cluster, info.Index)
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

// syncName makes the name of a new file durable. A failure is only a warning, because
// the file is complete, and some directories that accept it can never be synced.
func syncName(path string, warnings io.Writer) {
	dir, err := hostdisk.OS(filepath.Dir(path))
	if err == nil {
		err = dir.Sync()
	}
	if err != nil {
		fmt.Fprintf(warnings, "warning: %s may not survive a power loss until you run sync: %v\n", path, err)
	}
}

// restoreFlags names flags instead of Config fields in the errors of Restore.
var restoreFlags = strings.NewReplacer("the value of Limits.Outstanding", "--max-outstanding", " in Peers", " in --peers", "the cluster name", "--cluster")

func newNodeRestore() *cobra.Command {
	c := replicated.Config{Peers: replicated.Peers{}}
	var id uint32
	var peers, log string
	var idle time.Duration
	command := &cobra.Command{
		Use:   "restore --id N --dir DIR --peers PEERS FILE",
		Short: "Create a node's data directory from a backup",
		Long: `Restore the same backup on every node, each with its own --id and the same --peers, and then start
the nodes. They form a new cluster, and nodes of the old cluster reject them. DIR must be empty.
The nodes of a kv/cluster load the keys after they have started.

The nodes keep the backup's session limits. To change them, give all nodes the same --max-sessions,
--max-outstanding or --session-idle, and start them with these values in Config.Limits.
The backup of a kv/cluster has no session limits: pass these flags unless it uses the defaults.`,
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
			switch {
			case c.ID == 0:
				return errors.New("--id is 0, expected a node ID of at least 1")
			case c.Peers[c.ID] == "":
				return fmt.Errorf("--peers is %q, expected an address for node %d, the value of --id", peers, c.ID)
			case c.Dir == "":
				return errors.New("--dir is empty, expected a data directory")
			}
			file, err := os.Open(args[0])
			if err != nil {
				return err
			}
			defer file.Close() //nolint:errcheck // it was only read
			if isStoreBackup(file) {
				return restoreStore(command, c, file)
			}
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
				return fmt.Errorf("%s: %s", args[0], restoreFlags.Replace(err.Error()))
			}
			fmt.Fprintf(command.OutOrStdout(), "%s: restored node %d of cluster %q, up to log index %d\n", c.Dir, c.ID, c.Cluster, info.Index)
			return nil
		},
	}
	flags := command.Flags()
	flags.Uint32Var(&id, "id", 0, "node ID, at least 1")
	flags.StringVar(&c.Dir, "dir", "", "data directory to create")
	flags.StringVar(&peers, "peers", "", "all nodes of the new cluster: 1=host:port,2=host:port,...")
	flags.StringVar(&log, "log", "raft", "consensus protocol of the new cluster: raft or multipaxos")
	flags.StringVar(&c.Cluster, "cluster", "", "name of the new cluster (default the backup's)")
	flags.Uint64Var(&c.Limits.Sessions, "max-sessions", 0, "maximum number of client sessions, Limits.Sessions (default the backup's)")
	flags.Uint64Var(&c.Limits.Outstanding, "max-outstanding", 0, "maximum outstanding commands per session, Limits.Outstanding (default the backup's)")
	flags.DurationVar(&idle, "session-idle", 0, "session idle timeout such as 2h, Limits.Idle (default the backup's)")
	for _, name := range []string{"id", "dir", "peers"} {
		if err := command.MarkFlagRequired(name); err != nil {
			panic(err) // the flag was defined above
		}
	}
	return command
}
