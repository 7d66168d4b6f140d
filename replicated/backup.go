package replicated

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/rsm"
)

// Backup writes the application's state to w. The backup includes every command
// acknowledged before the call, and the node keeps serving while it is written.
// Use [Restore] to create a cluster from it.
//
// The error matches errors.ErrUnsupported if Config.NoBackup is set, or if the
// application is one of several shards of a store.
func (n *Node) Backup(ctx context.Context, w io.Writer) error {
	if err := n.refuseBackup(); err != nil {
		return err
	}
	if err := n.Read(ctx, func() {}); err != nil {
		return fmt.Errorf("replicated: backup: %w", err)
	}
	snapshot := n.snapshot()
	// Check again, because a shard can split until the snapshot is taken.
	if err := n.refuseBackup(); err != nil {
		return errors.Join(err, snapshot.Close())
	}
	err := writeBackupHead(w, BackupInfo{
		Cluster: n.config.Cluster, Origin: n.rt.Text(), Group: n.number, Index: snapshot.Index(), Term: n.view.Load().term,
		Application: n.config.Application,
	})
	if err == nil {
		err = n.writeSnapshot(w, snapshot)
	}
	if err := errors.Join(err, snapshot.Close()); err != nil {
		return fmt.Errorf("replicated: backup: %w", err)
	}
	return nil
}

// refuseBackup returns an error if the application holds only a part of its
// service's state.
func (n *Node) refuseBackup() error {
	reason := n.config.NoBackup
	if app, ok := n.app.(interface{ PartialState(private.Key) string }); ok && reason == "" {
		reason = app.PartialState(private.Key{})
	}
	if reason == "" {
		return nil
	}
	return fmt.Errorf("replicated: backup: %w: %s", errors.ErrUnsupported, reason)
}

// Restore creates a node's data directory from a backup. The directory must be
// empty. Restore the same backup on every node, with the same Peers. The nodes
// form a new cluster, which nodes of the old cluster cannot join.
//
// Restore is also the only way to change Limits. A zero field of c.Limits keeps
// the backup's value. If any limit changes, the backup's sessions expire.
func Restore(c Config, backup io.Reader) error {
	if err := restore(c, backup); err != nil {
		return fmt.Errorf("replicated: restore a backup: %w", err)
	}
	return nil
}

func restore(c Config, backup io.Reader) error {
	in := bufio.NewReaderSize(backup, longestLine)
	head, err := readBackupHead(in)
	if err != nil {
		return err
	}
	var begin bytes.Buffer
	old, unread := rsm.SnapshotLimits(io.TeeReader(in, &begin))
	if unread != nil {
		old = DefaultLimits
	}
	c.Limits = rsm.Limits{
		Sessions: cmp.Or(c.Limits.Sessions, old.Sessions), Outstanding: cmp.Or(c.Limits.Outstanding, old.Outstanding), Idle: cmp.Or(c.Limits.Idle, old.Idle),
	}
	if err := checkNewLimits(c.Limits); err != nil && c.Limits != old {
		return err
	}
	if c.Application = cmp.Or(c.Application, head.Application); head.Application != "" && c.Application != head.Application {
		return fmt.Errorf("%w: the backup belongs to application %s, expected %s", host.ErrSettings, head.Application, c.Application)
	}
	if err := c.complete(); err != nil {
		return err
	}
	if _, err := c.Log(c.logConfig(host.Identity{Node: c.ID, Nodes: c.Peers.IDs()})); err != nil {
		return err
	}
	return host.Create(c.host(), head.Origin, func(h *host.Host) error {
		if unread != nil { // only now, so that no node starts in the directory without the data
			return contentError(0, unread, head)
		}
		return fill(h, &c, head, io.MultiReader(&begin, in))
	})
}

// fill writes the data that a node needs to start from a backup.
func fill(h *host.Host, c *Config, head BackupInfo, in io.Reader) error {
	log, err := c.Log(c.logConfig(h.Identity()))
	if err != nil {
		return err
	}
	g, err := h.Recover(host.GroupConfig{ID: head.Group, Protocol: log, Codec: log.Codec()})
	if err != nil {
		return err
	}
	w, err := g.CreateBlob()
	if err != nil {
		return err
	}
	index, err := rsm.CopySnapshot(w, in, c.Limits)
	if err := contentError(index, err, head); err != nil {
		w.Abort()
		return err
	}
	b, err := g.CommitBlob(w, max(head.Index, 1))
	if err != nil {
		return err
	}
	g.Rewrite(log.Seed(b, max(head.Term, 1)))
	return nil
}
