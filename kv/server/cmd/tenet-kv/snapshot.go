package main

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"slices"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/kv/server/internal/etcdsnapshot"
	"github.com/tenet-go/tenet/replicated"
)

func newSnapshot() *cobra.Command {
	command := &cobra.Command{
		Use:   "snapshot",
		Short: "Create a data directory from an etcd snapshot",
		Long:  `To save a snapshot, use "etcdctl snapshot save". To inspect one, use "etcdutl snapshot status".`,
		Args:  cobra.NoArgs,
		RunE:  func(command *cobra.Command, _ []string) error { return command.Help() },
	}
	command.AddCommand(newRestore())
	return command
}

func newRestore() *cobra.Command {
	command := &cobra.Command{
		Use:   "restore FILE",
		Short: "Create a data directory from an etcd snapshot",
		Long: `Create a data directory from a file of "etcdctl snapshot save", taken from etcd
3.4 to 3.7 or from this server. Keys, leases, users and roles are kept. Restore
the same file on every member, with the same flags and list of members.

The first start skips all revisions that the old cluster may have issued since,
and drops the history. If nothing was written after the snapshot, as in a planned
move from etcd, --keep-revision keeps both.

Describe the member as "serve" will: with etcd's flags (--name, --data-dir,
--initial-*), or with --id, --dir and --peers.`,
		Example: `  tenet kv snapshot restore etcd.db --dir data
  tenet kv snapshot restore etcd.db --name a --data-dir a.tenet \
    --initial-cluster a=http://10.0.0.1:2380,b=http://10.0.0.2:2380,c=http://10.0.0.3:2380`,
		Args: cobra.ExactArgs(1),
	}
	f := command.Flags()
	var etcd bootstrap
	etcd.register(f)
	shared := flag.NewFlagSet("", flag.ContinueOnError)
	own := replicated.Flags(shared)
	for _, name := range []string{"id", "dir", "peers", "cluster", "log", "leases"} {
		f.AddGoFlag(shared.Lookup(name))
	}
	f.Lookup("peers").Usage = "members as `1=host:port,2=host:port,...` (default: only this one)"
	f.DurationVar(&own.ElectionTimeout, "election-timeout", 0, "with --leases: the servers' election timeout (default 1s)")
	var o etcdsnapshot.Options
	f.BoolVar(&o.SkipHashCheck, "skip-hash-check", false, "accept a missing or wrong checksum, as needed for a copy of member/snap/db")
	f.Uint64Var(&o.Bump, "bump-revision", 0, "skip exactly this `number` of revisions, as etcdutl does; needs --mark-compacted")
	f.BoolVar(&o.KeepRevision, "keep-revision", false, "keep the revision and the history; only if nothing was written after the snapshot")
	compacted := f.Bool("mark-compacted", false, "compact at the bumped revision, so that watchers read the keys again")
	command.RunE = func(command *cobra.Command, args []string) error {
		if *compacted != (o.Bump > 0) {
			return errors.New("--mark-compacted and a --bump-revision above 0 must be set together")
		}
		if o.KeepRevision && o.Bump > 0 {
			return errors.New("--keep-revision cannot be combined with --bump-revision")
		}
		node := *own
		switch native := slices.ContainsFunc([]string{"id", "dir", "peers"}, f.Changed); {
		case !native:
			c, err := etcd.nodeConfig()
			if err != nil {
				return err
			}
			node.ID, node.Dir, node.Peers, node.PeersAreHints = c.ID, c.Dir, c.Peers, c.PeersAreHints
		case slices.ContainsFunc([]string{"name", "data-dir", "initial-cluster", "initial-cluster-token", "initial-advertise-peer-urls"}, f.Changed):
			return errors.New("--id, --dir and --peers cannot be combined with --name, --data-dir or --initial-*: use the flags that the server will get")
		case node.Dir == "":
			return errors.New("--dir is not set, expected this server's data directory")
		case len(node.Peers) == 0:
			node.ID = cmp.Or(node.ID, 1)
			node.Peers = replicated.Peers{node.ID: "127.0.0.1:2380"}
		case node.Peers[node.ID] == "":
			return fmt.Errorf("--id is %d, expected one of the IDs in --peers", node.ID)
		}
		node.Logger = slog.New(slog.NewTextHandler(command.ErrOrStderr(), nil))
		s, err := etcdsnapshot.Restore(command.Context(), args[0], node, o)
		if err != nil {
			return err
		}
		_, err = fmt.Fprintf(command.OutOrStdout(), "restored %s: revision %d, compacted at %d, %d keys, %d leases, %d users, %d roles\n",
			node.Dir, s.Revision, s.Compacted, s.Keys, s.Leases, s.Users, s.Roles)
		if err == nil && !o.KeepRevision && o.Bump == 0 {
			_, err = fmt.Fprintln(command.OutOrStdout(), "the first start skips to a later revision, and drops the history")
		}
		return err
	}
	return command
}
