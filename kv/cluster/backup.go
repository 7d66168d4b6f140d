package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/machine"
)

const (
	// backupKind is the kind of connection on which a node sends a backup.
	backupKind = "backup of a kv/cluster"
	// stepTimeout bounds the wait for a snapshot, or for a reader of the backup.
	stepTimeout = time.Minute
	// parallelKeys is how many weak keys are read or written at a time.
	parallelKeys = 64
)

// Backup writes all keys to w while the store keeps serving. See [Restore].
//
//   - The strong keys are one snapshot of all shards, with every write that was
//     acknowledged before the call. Keys with a lease are left out.
//   - The causal keys are a causally consistent snapshot, with every write that a
//     reachable node had before the call.
//   - Each eventual key is read from a read quorum of its owners at some time during
//     the call. With Sloppy, or unless R + W > N, it may lack acknowledged writes.
//
// Weak keys keep all their siblings. Backup streams the values, but this node
// holds a list of all weak keys in memory. After an error, w has a partial backup,
// which Restore rejects.
func (s *Store) Backup(ctx context.Context, w io.Writer) (BackupInfo, error) {
	return s.backup(ctx, w, nil)
}

// backup writes refusal instead of the keys, unless it is nil.
func (s *Store) backup(ctx context.Context, to io.Writer, refusal error) (BackupInfo, error) {
	c := s.server.Config()
	origin := datadir.After(s.rt.Text(), s.server.Host().Identity().ClusterID)
	w := &backupWriter{w: to, info: BackupInfo{Cluster: c.Cluster, Application: c.Application, Origin: origin, Time: s.rt.Now().UTC()}}
	_, w.err = io.WriteString(to, BackupFormat)
	err := cmp.Or(refusal, w.err)
	for _, step := range []func(context.Context, *backupWriter) error{s.backUpStrong, s.backUpCausal, s.backUpEventual} {
		if err == nil {
			err = step(ctx, w)
		}
	}
	if err == nil {
		err = w.describe(tagEnd)
	}
	if err != nil {
		w.record(tagFailure, []byte(err.Error()))
		return BackupInfo{}, fmt.Errorf("cluster: backup: %w", err)
	}
	return w.info, nil
}

func (s *Store) backUpStrong(ctx context.Context, w *backupWriter) error {
	soon, cancel := s.rt.WithTimeout(ctx, stepTimeout)
	defer cancel()
	snapshot, err := s.shards.Snapshot(soon)
	if err != nil && soon.Err() != nil {
		return fmt.Errorf("%w; a backup needs a majority of every shard", err)
	} else if err != nil {
		return err
	}
	defer snapshot.Close()
	w.info.Limits = snapshot.Limits
	if err := w.describe(tagHead); err != nil {
		return err
	}
	for p, err := range snapshot.Pairs(ctx) {
		if p.Lease != 0 {
			w.info.Leased++
		} else if err == nil {
			err = w.add(kv.Strong, entry{p.Key, []string{p.Value}})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *Store) memberIDs() (ids []machine.NodeID) {
	for _, m := range s.first.Members() {
		ids = append(ids, m.ID)
	}
	return ids
}

func (s *Store) backUpCausal(ctx context.Context, w *backupWriter) error {
	soon, cancel := s.rt.WithTimeout(ctx, stepTimeout)
	defer cancel()
	if err := s.causal.HandOver(soon, s.memberIDs(), nil); err != nil { // to this node
		return err
	}
	values, err := s.causal.Values(kv.WithSession(ctx, nil))
	for err == nil && len(values) > 0 {
		e := entry{key: values[0].Key}
		for ; len(values) > 0 && values[0].Key == e.key; values = values[1:] {
			e.values = append(e.values, values[0].Value)
		}
		err = cmp.Or(ctx.Err(), w.add(kv.Causal, e))
	}
	return err
}

func (s *Store) backUpEventual(ctx context.Context, w *backupWriter) error {
	keys, err := s.eventual.StrictKeys(ctx, "")
	if err != nil {
		return err
	}
	for keys := range slices.Chunk(keys, parallelKeys) {
		found := make([]kv.Siblings, len(keys))
		err := s.together(len(keys), func(i int) (err error) {
			found[i], err = s.eventual.StrictRead(ctx, keys[i])
			return err
		})
		for i := 0; err == nil && i < len(keys); i++ {
			e, size := entry{keys[i], found[i].Values}, eventual.MaxKey
			for _, v := range e.values {
				size += len(v) + 64 // with its metadata
			}
			if len(e.values) > eventual.MaxSiblings || size > eventual.MaxEntry {
				err = tooManySiblings(kv.Eventual, e)
			} else if len(e.values) > 0 {
				err = w.add(kv.Eventual, e)
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// together calls f for each number below n concurrently, and returns the first error.
func (s *Store) together(n int, f func(i int) error) error {
	var all sched.WaitGroup
	errs := make([]error, n)
	for i := range n {
		all.Go(s.rt, func() { errs[i] = f(i) })
	}
	all.Wait(s.rt)
	return cmp.Or(errs...)
}

// serveBackup sends a backup, until the client disconnects or the node stops.
func (s *Store) serveBackup(conn net.Conn) {
	ctx, cancel := context.WithCancel(context.Background())
	defer conn.Close()
	s.rt.Go(func() {
		defer cancel()
		_, _ = io.Copy(io.Discard, conn) // a client sends nothing
	})
	h := s.server.Host()
	s.rt.Go(func() {
		select {
		case <-sched.Case(s.rt, h.Done()):
			conn.Close()
		case <-sched.Wait(s.rt, ctx.Done()):
		}
	})
	refusal := errors.Join(h.TLS().RequireAdmin(conn, h.Identity().Cluster), s.unready())
	_, _ = s.backup(ctx, timedWriter{s.rt, conn}, refusal) // the backup has the error
}

type timedWriter struct {
	rt   *sched.Scheduler
	conn net.Conn
}

func (w timedWriter) Write(b []byte) (int, error) {
	if err := w.conn.SetWriteDeadline(w.rt.Now().Add(stepTimeout)); err != nil {
		return 0, err
	}
	return w.conn.Write(b)
}

// Backup streams the result of [Store.Backup] from a node to w, and verifies its
// checksums.
func (c *Client) Backup(ctx context.Context, w io.Writer) (info BackupInfo, err error) {
	var conn net.Conn
	soon, cancel := c.rt.WithTimeout(ctx, stepTimeout)
	defer cancel()
	if _, err = c.Members(soon); err == nil { // which finds a node with a majority
		conn, err = c.guard.Dial(soon, *c.address.Load(), backupKind)
	}
	if err == nil {
		defer conn.Close()
		defer c.rt.OnDone(ctx, func() { conn.Close() })()
		info, err = CheckBackup(io.TeeReader(conn, w))
	}
	if err != nil {
		return BackupInfo{}, fmt.Errorf("cluster: backup: %w", withCause(ctx, err))
	}
	return info, nil
}
