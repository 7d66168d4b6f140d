package store

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
	kvcluster "github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/replicated"
)

const wholeBackup = "a backup has the content of the store"

type backupFile struct {
	Info kvcluster.BackupInfo
	Data []byte
}

// faultyWriter fails the one write that would make its size failAt, unless that is 0.
type faultyWriter struct {
	data   []byte
	failAt int
}

func (f *faultyWriter) Write(b []byte) (int, error) {
	if f.failAt > 0 && len(f.data)+len(b) >= f.failAt {
		f.failAt = 0
		return 0, io.ErrShortWrite
	}
	f.data = append(f.data, b...)
	return len(b), nil
}

var (
	takeBackup = service.NewOp("store.Backup", func(ctx context.Context, h *handle, failAt int) (backupFile, error) {
		b := faultyWriter{failAt: failAt}
		info, err := h.api.(administrator).Backup(ctx, &b)
		return backupFile{info, b.data}, err
	})
	// takeSnapshot reads a snapshot some time after it was taken.
	takeSnapshot = service.NewOp("store.Snapshot", func(ctx context.Context, h *handle, pause time.Duration) (pairs []kv.Pair, _ error) {
		snapshot, err := h.shards.Snapshot(ctx)
		if err != nil {
			return nil, err
		}
		defer snapshot.Close()
		h.process.Sleep(pause)
		for p, err := range snapshot.Pairs(ctx) {
			if err != nil {
				return nil, err
			}
			pairs = append(pairs, p)
		}
		return pairs, nil
	})
)

// copyAmidCommits takes a few snapshots or backups while transactions write to
// several shards. Bulk data would make that a load of its own.
func (w *workload) copyAmidCommits(ctx context.Context, c *service.Client) error {
	if w.bulk.sent > 0 {
		return nil
	}
	thrice := func(call service.Call) service.Call {
		return func(ctx context.Context, c *service.Client) (err error) {
			for i := 0; i < 3 && err == nil; i++ {
				err = call(ctx, c)
			}
			return err
		}
	}
	return beside(ctx, c, thrice(w.copyOnce), thrice(w.appendAcross))
}

func (w *workload) copyOnce(ctx context.Context, c *service.Client) error {
	c.Linger(ctx, 8*(w.Duration("latency")+w.Duration("sync")))
	if w.mixed && (c.ID == 0 || w.Rand().IntN(3) == 0) {
		_, err := w.backUpTo(ctx, c, pick(w.Run, 0, 0, w.Rand().IntN(1000)))
		return err
	}
	return w.snapshot(ctx, c, pick(w.Run, 0, 0, w.Jitter(w.Duration("pause"))))
}

// snapshot takes a snapshot, and checks it after a pause.
func (w *workload) snapshot(ctx context.Context, c *service.Client, pause time.Duration) error {
	verify := w.expectSnapshot("a snapshot at " + c.Name)
	pairs, err := takeSnapshot.Call(ctx, c, pause)
	if err == nil {
		verify(pairs)
	}
	return err
}

// expectSnapshot returns a check that pairs were all strong keys at one moment
// between the two calls.
func (w *workload) expectSnapshot(what string) (verify func(pairs []kv.Pair)) {
	call, stored := w.lists.event(), w.bulk.stored
	return func(pairs []kv.Pair) {
		for i := 1; i < len(pairs); i++ {
			if pairs[i-1].Key >= pairs[i].Key {
				w.Failf(service.APIContract, "%s has the key %q after %q", what, pairs[i].Key, pairs[i-1].Key)
			}
		}
		w.lists.saw(what, call, busyKeys, pairs)
		w.checkBulk(what, slices.DeleteFunc(slices.Clone(pairs), func(p kv.Pair) bool { return !bulkKeys.Contains(p.Key) }), stored)
	}
}

// expectBackup is expectSnapshot for weak keys. A backup may lack the causal
// writes of nodes that it cannot reach, and sloppy writes that no owner has yet.
func (k *weakKeys) expectBackup(c *service.Client) (verify func(content)) {
	least := map[*weakKey]int{}
	for _, key := range k.keys {
		if least[key] = key.spread; !k.sloppy && (k.level == kv.Eventual || c.ID != 0 && key.writer == c.ID) {
			least[key] = key.acknowledged
		}
	}
	return func(all content) {
		for _, key := range k.keys {
			if err := k.explain(key, all.weak[k.level][key.name], least[key]); err != nil {
				k.Failf(wholeBackup, "in a backup at %s, %v", c.Name, err)
			}
		}
	}
}

func (w *workload) backup(ctx context.Context, c *service.Client) (*service.Backup, error) {
	return w.backUpTo(ctx, c, 0)
}

// backUpTo writes a backup to a faultyWriter. One that passes CheckBackup must be
// complete, even if the call has failed.
func (w *workload) backUpTo(ctx context.Context, c *service.Client, failAt int) (*service.Backup, error) {
	verifyStrong, verifyCausal, verifyEventual := w.expectSnapshot("a backup at "+c.Name), w.weak[0].expectBackup(c), w.weak[1].expectBackup(c)
	restores := w.restores
	file, err := takeBackup.Call(ctx, c, failAt)
	if w.restores != restores {
		return nil, errors.New("the store was replaced during the backup")
	}
	info, invalid := kvcluster.CheckBackup(bytes.NewReader(file.Data))
	if err != nil && invalid != nil {
		return nil, err
	}
	if err == nil && (invalid != nil || info.Keys != file.Info.Keys || info.Origin != file.Info.Origin) {
		w.Failf(wholeBackup, "%s takes the backup %+v, for which CheckBackup returns %+v, %v", c.Name, file.Info, info, invalid)
		return nil, replicated.ErrBackup
	}
	w.checkCorrupted(file.Data)
	all := decodeBackup(file.Data)
	verifyStrong(all.strong)
	verifyCausal(all)
	verifyEventual(all)
	for _, p := range all.strong {
		if strings.Contains(p.Key, leasedMark) || strings.Contains(p.Key, heldMark) {
			w.Failf(wholeBackup, "a backup at %s has %q without its lease", c.Name, p.Key)
		}
	}
	return &service.Backup{LastFile: "complete-", Rewind: func() { w.rewind(all) }, Prepare: func(p *service.Process) error {
		_, err := kvcluster.Restore(w.config(p), bytes.NewReader(file.Data))
		return err
	}}, err
}

// checkCorrupted demands that a backup is rejected once it is truncated, or has a wrong bit.
func (w *workload) checkCorrupted(backup []byte) {
	for range 8 {
		at, flipped := w.Rand().IntN(len(backup)), slices.Clone(backup)
		flipped[at] ^= 1 << w.Rand().IntN(8)
		if _, err := kvcluster.CheckBackup(bytes.NewReader(pick(w.Run, flipped, backup[:at]))); !errors.Is(err, replicated.ErrBackup) {
			w.Failf(wholeBackup, "CheckBackup returns %v for a backup that is corrupt or ends at byte %d of %d", err, at, len(backup))
		}
	}
}

// lastBackup takes a backup of the store, and tries one of a single shard.
func (w *workload) lastBackup(ctx context.Context, c *service.Client) (err error) {
	if c.Block(func() { err = handleOf(c).shards.Nodes()[0].Backup(ctx, io.Discard) }); err == nil {
		w.Failf(service.APIContract, "a backup of one shard passes for one of the store")
	}
	_, err = w.backup(ctx, c)
	return err
}

// rewind checks the histories so far, and then expects the content of a backup.
func (w *workload) rewind(all content) {
	w.lists.checkHistory()
	w.lists.restart(all.strong)
	w.anomalies.endRound()
	w.restores++
	w.resetRegisters()
	w.scratch.content, w.newest = "", client.Layout{}
	if w.audit != nil {
		w.audit = newAudit(w.Run)
	}
	for _, k := range w.weak {
		k.outdated = k.last
		for i, key := range k.keys {
			k.keys[i] = &weakKey{name: key.name, writer: key.writer, states: [][]string{slices.Sorted(slices.Values(all.weak[k.level][key.name]))}}
		}
	}
}

// content is what a backup holds.
type content struct {
	strong []kv.Pair
	weak   map[kv.Consistency]map[string][]string
}

// decodeBackup decodes a backup that CheckBackup accepts. The format is in
// kv/cluster/backup_format.go.
func decodeBackup(data []byte) content {
	const header = 5 // a tag and a length
	all := content{weak: map[kv.Consistency]map[string][]string{kv.Causal: {}, kv.Eventual: {}}}
	for data = data[len(kvcluster.BackupFormat):]; len(data) > 0; {
		level, end := kv.Consistency(data[0]), header+binary.BigEndian.Uint32(data[1:])
		for r := wire.NewReader(data[header:end]); level <= kv.Eventual && r.More(); {
			key := r.String("key")
			for range r.CountOf("number of values", 1) {
				if value := r.String("value"); level == kv.Strong {
					all.strong = append(all.strong, kv.Pair{Key: key, Value: value})
				} else {
					all.weak[level][key] = append(all.weak[level][key], value)
				}
			}
		}
		data = data[end+crc32.Size:]
	}
	return all
}
