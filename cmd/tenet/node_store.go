package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/host"
	hostdisk "github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// onStore runs an edit. It fails with cluster.ErrNotStore for other clusters.
func (c *connection) onStore(ctx context.Context, addresses []string, edit func(context.Context, *cluster.Client) error) error {
	config := c.client()
	config.Group = 0
	client, err := cluster.Dial(ctx, addresses, config)
	if err != nil {
		return err
	}
	defer func() { _ = client.Close(ctx) }() // it has no replicas, and so never fails
	return edit(ctx, client)
}

// storeChange is a membership change of a kv/cluster.
type storeChange struct {
	remove []machine.NodeID
	add    []cluster.Member
	// ofKind is set if the change adds a learner or witness, or promotes a learner.
	ofKind bool
	// hasGroup is set if the command selects one shard.
	hasGroup bool
}

// errOneShard means that the caller must make the change in the selected group.
var errOneShard = errors.New("this changes one shard of the kv/cluster: repeat it with --group for each other shard that has the node")

var errWholeStore = errors.New("a kv/cluster changes its members as a whole, and has no witnesses or learners of your choice: " +
	"use tenet node add or remove without --group, --learner and --witness; add also promotes a learner, and completes an earlier add")

// run makes the change. config selects the group that a learner or witness is removed from.
func (s *storeChange) run(ctx context.Context, c *cluster.Client, addresses []string, config replicated.ClientConfig) error {
	if s.ofKind {
		return errWholeStore
	}
	// Release 7 could add these to a store without a replication factor.
	var extras []machine.NodeID
	if c.Shards().Layout().Version == 0 {
		var err error
		if extras, err = fetchNonVoters(ctx, addresses, config); err != nil {
			return err
		}
	}
	isOther := func(id machine.NodeID) bool { return !slices.Contains(extras, id) }
	removesOnlyExtras := len(s.add) == 0 && !slices.ContainsFunc(s.remove, isOther)
	stays := func(id machine.NodeID) bool { return !slices.Contains(s.remove, id) && indexOfMember(s.add, id) < 0 }
	oneStays := slices.ContainsFunc(extras, stays)
	switch {
	case removesOnlyExtras && (oneStays || s.hasGroup):
		return errOneShard
	case s.hasGroup:
		return errWholeStore
	case oneStays:
		return errors.New("a change of the whole kv/cluster would make voters of its learners and witnesses: add or remove them first")
	}
	return s.change(ctx, c)
}

// fetchNonVoters returns the learners and witnesses of a group.
func fetchNonVoters(ctx context.Context, addresses []string, config replicated.ClientConfig) (ids []machine.NodeID, _ error) {
	group, err := replicated.Dial(ctx, addresses, config)
	if err != nil {
		return nil, err
	}
	defer func() { _ = group.Close() }() // it never fails
	members, err := group.Members(ctx)
	for _, m := range members {
		if m.Kind != replicated.Voter {
			ids = append(ids, m.ID)
		}
	}
	return ids, err
}

// change changes the whole store.
func (s *storeChange) change(ctx context.Context, c *cluster.Client) error {
	members, err := c.Members(ctx)
	if err != nil {
		return err
	}
	repeated := len(s.add) > 0 && indexOfMember(members, s.add[0].ID) >= 0
	for _, id := range s.remove {
		if indexOfMember(members, id) < 0 && !repeated {
			return fmt.Errorf("node %d is not a member: the members are %v", id, members)
		}
		if indexOfMember(s.add, id) >= 0 {
			return fmt.Errorf("node %d cannot replace itself: use a node ID that the store has never had", id)
		}
	}
	err = c.Edit(ctx, s.add, s.remove)
	switch {
	case errors.Is(err, replicated.ErrMembers) && len(s.add) == 0:
		return fmt.Errorf("%w; to replace a node, use tenet node add --replace", err)
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("%w; repeat the command to wait again, and if several nodes are dead, remove or replace them together, as in: tenet node remove 4,5", err)
	}
	return err
}

func indexOfMember(members []cluster.Member, id machine.NodeID) int {
	return slices.IndexFunc(members, func(m cluster.Member) bool { return m.ID == id })
}

// parseNodeIDs parses a list with commas.
func parseNodeIDs(list string) (ids []machine.NodeID, _ error) {
	for text := range strings.SplitSeq(list, ",") {
		id, err := strconv.ParseUint(text, 10, 32)
		if err != nil || id == 0 {
			return nil, fmt.Errorf("got %q, expected a node ID", text)
		}
		ids = append(ids, machine.NodeID(id))
	}
	return ids, nil
}

// onShard completes a command that changes the map at a key, and prints the result.
func onShard(command *cobra.Command, do func(*cluster.Client, context.Context, string) error) *cobra.Command {
	var to connection
	var timeout time.Duration
	to.register(command)
	command.Long += `
The store must have a replication factor, and its placement policy may later undo the change. KEY is
taken literally, unless it is a Go string in double quotes, as status prints it.`
	command.Flags().DurationVar(&timeout, "timeout", 5*time.Minute, "time limit; it is safe to repeat a command that timed out")
	command.Args = cobra.MinimumNArgs(2)
	command.RunE = func(command *cobra.Command, args []string) error {
		key, addresses := args[0], args[1:]
		if unquoted, err := strconv.Unquote(key); err == nil && key[0] == '"' {
			key = unquoted
		}
		ctx, cancel := context.WithTimeout(command.Context(), timeout)
		defer cancel()
		defer sayWaiting(command, timeout)()
		if err := to.onStore(ctx, addresses, func(ctx context.Context, c *cluster.Client) error { return do(c, ctx, key) }); err != nil {
			return err
		}
		ctx, cancel = context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		return askStore(ctx, addresses, to.client()).writeShards(command.OutOrStdout())
	}
	return command
}

func newNodeSplit() *cobra.Command {
	return onShard(&cobra.Command{
		Use:     "split KEY ADDRESS...",
		Short:   "Split a shard of a kv/cluster",
		Long:    "Split makes a shard begin at KEY.",
		Example: `  tenet node split orders/ 10.0.0.1:7001`,
	}, (*cluster.Client).Split)
}

func newNodeMerge() *cobra.Command {
	return onShard(&cobra.Command{
		Use:     "merge KEY ADDRESS...",
		Short:   "Merge two shards of a kv/cluster",
		Long:    "Merge joins the shard that begins at KEY, if there is one, with the shard before it.",
		Example: `  tenet node merge orders/ 10.0.0.1:7001`,
	}, (*cluster.Client).Merge)
}

func newNodeMove() *cobra.Command {
	var to string
	command := onShard(&cobra.Command{
		Use:     "move --to IDS KEY ADDRESS...",
		Short:   "Move a shard of a kv/cluster to other nodes",
		Long:    "Move puts the shard that owns KEY on the given nodes.",
		Example: `  tenet node move --to 2,3,4 orders/ 10.0.0.1:7001`,
	}, func(c *cluster.Client, ctx context.Context, key string) error {
		nodes, err := parseNodeIDs(to)
		if err != nil {
			return fmt.Errorf("--to: %w", err)
		}
		return c.Move(ctx, key, nodes...)
	})
	command.Flags().StringVar(&to, "to", "", "node IDs, as many as the replication factor: 2,3,4")
	return command
}

// meter shows how many bytes are written to it.
type meter struct {
	line  *statusLine
	bytes int
}

func (m *meter) Write(b []byte) (int, error) {
	m.bytes += len(b)
	m.line.draw(func() string { return fmt.Sprintf("%.1f MiB", float64(m.bytes)/(1<<20)) })
	return len(b), nil
}

func describeKeys(info cluster.BackupInfo) string {
	return fmt.Sprintf("%d strong, %d causal and %d eventual keys of %s; %d keys with a lease are left out",
		info.Keys[kv.Strong], info.Keys[kv.Causal], info.Keys[kv.Eventual], info.Time.Format(time.RFC3339), info.Leased)
}

// backUpStore returns a description of the backup.
func backUpStore(ctx context.Context, command *cobra.Command, from *connection, address string, w io.Writer) (description string, _ error) {
	progress := &meter{line: newStatusLine(command)}
	defer progress.line.end()
	err := from.onStore(ctx, []string{address}, func(ctx context.Context, c *cluster.Client) error {
		info, err := c.Backup(ctx, io.MultiWriter(w, progress))
		description = fmt.Sprintf("backup of store %q: %s", info.Cluster, describeKeys(info))
		return err
	})
	return description, err
}

// isStoreBackup reports whether a file is the backup of a kv/cluster, of any format.
func isStoreBackup(file io.ReaderAt) bool {
	want, _, _ := strings.Cut(cluster.BackupFormat, ",")
	got := make([]byte, len(want))
	_, _ = file.ReadAt(got, 0) // the caller reports errors
	return string(got) == want
}

func restoreStore(command *cobra.Command, c replicated.Config, file *os.File) error {
	progress := &meter{line: newStatusLine(command)}
	info, err := cluster.Restore(cluster.Config{Config: c}, io.TeeReader(file, progress))
	if progress.line.end(); err != nil {
		return fmt.Errorf("%s: %s", file.Name(), restoreFlags.Replace(err.Error()))
	}
	fmt.Fprintf(command.OutOrStdout(), "%s: prepared node %d for %s\nStart all nodes. They serve when node %d has loaded the keys\n",
		c.Dir, c.ID, describeKeys(info), c.Peers.IDs()[0])
	return nil
}

// isStore reports whether dir is the data directory of a kv/cluster, which has a
// subdirectory for the group of the causal keys.
func isStore(dir string) (bool, error) {
	_, err := os.Stat(filepath.Join(dir, fmt.Sprintf("blobs-%d", 1<<30)))
	if fileerr.CauseOf(err) != fileerr.Other {
		return false, fmt.Errorf("nothing was done: %w", fileerr.Explain(err))
	}
	return err == nil, nil
}

// refuseStore returns an error with a remedy if dir belongs to a kv/cluster.
func refuseStore(dir, remedy string) error {
	if store, err := isStore(dir); !store {
		return err
	}
	return fmt.Errorf("nothing was done: %s belongs to a kv/cluster: %s; see docs/operate/failures.md", dir, remedy)
}

// refuseRepair returns the steps that replace the node of a kv/cluster in dir.
func refuseRepair(dir string) error {
	old, name := "OLD_ID", ""
	if folder, err := hostdisk.ReadOnly(dir); err == nil {
		if id, err := host.ReadIdentity(folder); err == nil { // it may be corrupt too
			if old = fmt.Sprint(id.Node); id.Cluster != "tenet" {
				name = " --cluster " + quote(id.Cluster)
			}
		}
	}
	if full, err := filepath.Abs(dir); err == nil { // "." cannot be renamed
		dir = full
	}
	return fmt.Errorf(`nothing was done: %[1]s belongs to a kv/cluster, where a repaired node would reuse the IDs of its lost writes.
Leave node %[2]s stopped, and replace it. Your program keeps its other flags, and tenet needs your usual TLS flags:
  mv %[1]s %[4]s
  PROGRAM -id NEW_ID -join -dir %[1]s -peers NEW_ID=NEW_ADDRESS,PEER_ID=PEER_ADDRESS
  tenet node add%[3]s --replace %[2]s NEW_ID=NEW_ADDRESS PEER_ADDRESS
NEW_ID is an ID that the store has never had. NEW_ADDRESS may be the old address. PEER is any running member.
All other members must be running; see docs/operate/failures.md`, quote(dir), old, name, quote(dir+".damaged"))
}
