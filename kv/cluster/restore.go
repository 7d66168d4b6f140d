package cluster

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
	sharding "github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/replicated"
)

// A restored store begins empty, with an origin that makes its shards skip the old
// revisions. Its first node, the loader, has the backup in the subdirectory
// restoreDir and writes the keys. Then it draws the store's generation, which the
// others fetch. A node serves once it has an empty file with that in its name.
const (
	originPrefix = "kv/cluster "
	restoreDir   = "kv-restore"
	backupFile   = "backup"
	completeFile = "complete-%d"
)

// Restore creates a node's data directory from a backup. The directory must be
// empty. Restore the same backup on every node, with the same Peers, and then call
// [Start] on all of them. They form a new store, with any number of nodes, any
// Splits and any ReplicationFactor.
//
// Restore verifies the backup, and on the node with the lowest ID copies it into
// the directory. When the nodes start, that node writes the keys, and Start returns
// on no node before all are written. If a node stops, the next Start continues.
//
// Strong keys get new revisions, above those of the old store. The new store
// rejects the old one's session tokens and contexts.
//
// The backup has the shards' memory limits. With a ReplicationFactor, the load
// waits for a full shard to split. A client of the old store that has not
// noticed the restore can read and write strong keys during the load, which
// does not overwrite what that client wrote.
//
// Eventual keys are loaded with ordinary writes. With Sloppy, or unless
// R + W > N, reads may miss some until the replicas have converged. An
// interrupted load may leave an eventual key with the same sibling twice.
func Restore(c Config, backup io.Reader) (BackupInfo, error) {
	info, err := restore(c.Config, backup)
	if err != nil {
		return info, fmt.Errorf("cluster: restore: %w", fileerr.Explain(err))
	}
	return info, nil
}

func restore(c replicated.Config, backup io.Reader) (info BackupInfo, err error) {
	if c.Peers[c.ID] == "" || c.Join || c.Dir == "" && c.Folder == nil {
		return info, errors.New("expected a Dir, an ID that is in Peers, and no Join")
	}
	folder := c.Folder
	if folder == nil {
		if folder, err = datadir.OpenAsOwner(c.Dir, c.Logger); err != nil {
			return info, err
		}
	}
	if id, err := host.ReadIdentity(folder); err == nil && !id.Unfinished {
		return info, fmt.Errorf("the data directory already holds node %d of cluster %q, expected an empty directory", id.Node, id.Cluster)
	} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return info, err
	}
	if folder, err = folder.Sub(restoreDir); err != nil {
		return info, err
	}
	if names, err := folder.Names(); err != nil || slices.ContainsFunc(names, func(name string) bool { return name != backupFile }) {
		return info, cmp.Or(err, fmt.Errorf("the data directory has %q in %s/, expected an empty directory", names, restoreDir))
	}
	_ = folder.Remove(backupFile) // of an interrupted call
	err = createFile(folder, backupFile, func(w io.Writer) (err error) {
		if c.ID != c.Peers.IDs()[0] {
			w = io.Discard
		}
		info, err = CheckBackup(io.TeeReader(backup, w))
		return err
	})
	var empty bytes.Buffer
	if err == nil {
		err = replicated.WriteBackup(&empty, originPrefix+info.Origin, sharding.NewState().Snapshot())
	}
	if err == nil {
		c.Cluster, c.Application = cmp.Or(c.Cluster, info.Cluster), cmp.Or(c.Application, info.Application)
		err = replicated.Restore(c, &empty)
	}
	if err != nil {
		_ = folder.Remove(backupFile) // the next call does it too
	}
	return info, err
}

func dataFolder(c *replicated.Config) (disk.Folder, error) {
	if c.Folder != nil {
		return c.Folder, nil
	}
	return disk.OS(c.Dir)
}

// createFile creates a durable file.
func createFile(folder disk.Folder, name string, write func(io.Writer) error) error {
	f, err := folder.Create(name)
	if err != nil {
		return err
	}
	if err = write(io.NewOffsetWriter(f, 0)); err == nil {
		err = errors.Join(f.Sync(), folder.Sync())
	}
	return errors.Join(err, f.Close())
}

// checkUnused refuses a first start in a directory that Restore did not finish.
func checkUnused(c *replicated.Config) error {
	folder, err := dataFolder(c)
	if err != nil {
		return err
	}
	subs, err := folder.Subs()
	if slices.Contains(subs, restoreDir) {
		return fmt.Errorf("%w, or empty the directory", host.ErrUnfinished)
	}
	return err
}

// completeRestore returns when a restored store has all its keys.
func (s *Store) completeRestore(ctx context.Context, c *replicated.Config) error {
	id := s.server.Host().Identity()
	if !strings.HasPrefix(id.Origin, originPrefix) {
		return nil
	}
	folder, err := dataFolder(c)
	if err == nil {
		folder, err = folder.Sub(restoreDir)
	}
	var names []string
	if err == nil {
		names, err = folder.Names()
	}
	for _, name := range names {
		_, _ = fmt.Sscanf(name, completeFile, &s.generation) // other names leave it alone
	}
	hasBackup := slices.Contains(names, backupFile)
	if err == nil && s.generation == 0 {
		if id.Node == id.Nodes[0] && hasBackup {
			s.generation, err = 1+s.rt.Rand().Uint64N(math.MaxUint32), s.load(ctx, folder)
		} else {
			s.generation, err = s.awaitGeneration(ctx, c.Peers)
		}
		if err == nil {
			err = createFile(folder, fmt.Sprintf(completeFile, s.generation), func(io.Writer) error { return nil })
		}
	}
	if err == nil && hasBackup {
		err = errors.Join(folder.Sync(), folder.Remove(backupFile))
	}
	if err != nil {
		return fmt.Errorf("cluster: the restore is not complete, and continues at the next start: %w", fileerr.Explain(err))
	}
	return nil
}

// awaitGeneration polls the other nodes until one serves. A node of the old store
// may still have one of their addresses, and does not count.
func (s *Store) awaitGeneration(ctx context.Context, peers replicated.Peers) (uint64, error) {
	c := s.peerClient()
	defer c.calls.Close()
	h := s.server.Host()
	id := h.Identity()
	s.server.Config().Logger.Info("waiting for the restore to complete", "loader", id.Nodes[0])
	for {
		c.seeds = nil
		for _, node := range slices.Concat(peers.IDs(), id.Nodes) {
			if address := cmp.Or(h.AddressOf(node), peers[node]); address != "" {
				c.seeds = append(c.seeds, address)
			}
		}
		c.address.Store(&c.seeds[s.rt.Rand().IntN(len(c.seeds))])
		soon, cancel := s.rt.WithTimeout(ctx, 10*time.Second) // a named node learns addresses meanwhile
		r, err := c.call(soon, callHello, wire.AppendString(nil, id.Origin))
		expired := soon.Err() != nil && ctx.Err() == nil
		if cancel(); err == nil {
			return r.AtMost("the generation", math.MaxUint32), r.End()
		} else if !expired {
			return 0, err
		}
	}
}

// load writes the keys of the backup. It may be repeated.
func (s *Store) load(ctx context.Context, folder disk.Folder) error {
	f, err := folder.Open(backupFile)
	if err != nil {
		return err
	}
	defer f.Close() //nolint:errcheck // it is only read
	size, err := f.Size()
	if err != nil {
		return err
	}
	in, logger, logged := io.NewSectionReader(f, 0, size), s.server.Config().Logger, time.Time{}
	resize := func(head BackupInfo) error {
		return s.insist(ctx, func(ctx context.Context) error { return s.shards.Resize(ctx, head.Limits) })
	}
	_, err = readBackup(in, resize, func(level kv.Consistency, entries []entry) error {
		if offset, _ := in.Seek(0, io.SeekCurrent); s.rt.Since(logged) > 5*time.Second {
			logged = s.rt.Now()
			logger.Info("restoring a backup", "bytes", offset, "of", size)
		}
		if level == kv.Strong {
			return s.loadStrong(ctx, entries)
		}
		return s.loadWeak(ctx, s.Weak(level), entries)
	})
	if err == nil {
		err = s.insist(ctx, func(ctx context.Context) error { return s.causal.HandOver(ctx, nil, s.memberIDs()) })
	}
	if err == nil {
		logger.Info("the restore is complete")
	}
	return err
}

// loadStrong puts the keys that are missing. Because it reads them, an attempt that
// is delayed until the store serves cannot commit.
func (s *Store) loadStrong(ctx context.Context, entries []entry) error {
	const maxBatch = 4096
	for batch := maxBatch; len(entries) > 0; {
		n := 1 // a large value gets a transaction of its own
		for size := len(entries[0].values[0]); n < min(len(entries), batch); n++ {
			if size += len(entries[n].values[0]); size > recordBytes {
				break
			}
		}
		version := s.shards.Layout().Version
		err := s.insist(ctx, func(ctx context.Context) error {
			return s.Txn(ctx, func(t *kv.Txn) error {
				pairs, err := t.Read(ctx, kv.Span{Key: entries[0].key, End: entries[n-1].key + "\x00"})
				for i := 0; err == nil && i < n; i++ {
					if _, loaded := slices.BinarySearchFunc(pairs, entries[i].key, func(p kv.Pair, key string) int { return strings.Compare(p.Key, key) }); !loaded {
						err = t.Put(entries[i].key, entries[i].values[0])
					}
				}
				return err
			})
		})
		switch {
		case err == nil:
			entries, batch = entries[n:], min(2*batch, maxBatch)
		case !errors.Is(err, kv.ErrFull):
			return err
		case n > 1: // a shard splits only once it has the keys that fit
			batch = n / 2
		case !s.awaitSplit(ctx, version):
			return cmp.Or(ctx.Err(), fmt.Errorf("%w: restore into empty directories, with more Splits or a ReplicationFactor", err))
		}
	}
	return nil
}

// awaitSplit waits for a map after this version, in which a full shard may have split.
// It returns false if the store is static, or begins no handoff.
func (s *Store) awaitSplit(ctx context.Context, version uint64) bool {
	end := s.rt.Now().Add(30 * s.server.Config().ElectionTimeout)
	for s.placed && s.pause(ctx, followInterval) {
		if l := s.shards.Layout(); l.Version > version {
			return true
		} else if l.Handoffs == 0 && s.rt.Now().After(end) {
			break
		}
	}
	return false
}

// loadWeak replaces each key by its first sibling, and adds the others in order.
func (s *Store) loadWeak(ctx context.Context, keys kv.Weak, entries []entry) error {
	for entries := range slices.Chunk(entries, parallelKeys) {
		if err := s.together(len(entries), func(i int) error {
			return s.insist(ctx, func(ctx context.Context) (err error) {
				for j := 0; err == nil && j < len(entries[i].values); j++ {
					err = keys.Write(kv.WithSession(ctx, nil), kv.Write{Key: entries[i].key, Value: entries[i].values[j], Blind: j == 0})
				}
				return err
			})
		}); err != nil {
			return err
		}
	}
	return nil
}

// insist repeats a step of the restore while it fails for lack of other nodes.
func (s *Store) insist(ctx context.Context, step func(context.Context) error) error {
	for {
		attempt, cancel := s.rt.WithTimeout(ctx, stepTimeout/2)
		err := step(attempt)
		cancel()
		transient := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, replicated.ErrUnknown) || errors.Is(err, replicated.ErrNotApplied)
		if !transient || invalid(err) || errors.Is(err, kv.ErrFull) || errors.Is(err, sharding.ErrForeign) || ctx.Err() != nil || s.first.Err() != nil {
			return err
		}
		s.server.Config().Logger.Warn("retrying a step of the restore, which needs all nodes to run", "error", err)
		<-sched.Wait(s.rt, s.rt.After(time.Second))
	}
}
