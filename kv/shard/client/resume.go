package client

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
)

// A driver knows one map, and a handoff copies no history. So neither a read set
// nor a snapshot is valid in the new shards. But a function depends only on the
// results of its reads. After a handoff, a new driver repeats those reads. If the
// results are the same, the function is where a new run would be, and continues.
//
// The shards see an ordinary new transaction, so they need no support for this.

var (
	markResumed  = sched.NewMark("shard: a function continues after a handoff")
	markOutdated = sched.NewMark("shard: a function's reads have changed during a handoff")
)

// readLog has the reads of one run of a function, without their values. A key and
// its ModRevision identify a value: handoffs keep revisions, and each later write
// of the key gets a higher one.
type readLog struct {
	keys   []keyRead
	ranges []rangeRead
}

// keyRead is the read of a key. The revision of a missing key is 0.
type keyRead struct {
	key      string
	revision uint64
}

// rangeRead is the read of a range or a page. It has only a digest of the result,
// so that a scan does not retain all its keys.
type rangeRead struct {
	get    kv.Op
	digest [sha256.Size]byte
}

// add records a read.
func (l *readLog) add(get kv.Op, result kv.Result) {
	if get == kv.Get(kv.Span{Key: get.Key}) {
		l.keys = appendKeyReads(l.keys, []string{get.Key}, result.Pairs)
		return
	}
	if get.Without == kv.WithoutNothing {
		get.Without = kv.WithoutValues // the digest needs no values
	}
	l.ranges = append(l.ranges, rangeRead{get, digestOf(result)})
}

// appendKeyReads appends a read for each key. found has the pairs of those keys
// that exist, in the same order.
func appendKeyReads(reads []keyRead, keys []string, found []kv.Pair) []keyRead {
	for _, key := range keys {
		read := keyRead{key: key}
		if len(found) > 0 && found[0].Key == key {
			read.revision = found[0].ModRevision
			found = found[1:]
		}
		reads = append(reads, read)
	}
	return reads
}

// digestOf hashes the count, the keys and the revisions of a result.
func digestOf(result kv.Result) (digest [sha256.Size]byte) {
	hash := sha256.New()
	b := wire.AppendUints(make([]byte, 0, 128), result.Count)
	hash.Write(b)
	for i := range result.Pairs {
		b = wire.AppendString(b[:0], result.Pairs[i].Key)
		b = wire.AppendUints(b, result.Pairs[i].ModRevision)
		hash.Write(b)
	}
	hash.Sum(digest[:0])
	return digest
}

// acrossHandoffs executes a read or the commit of a function. If a shard refuses
// that step because of a handoff, it is executed again with a newer map.
func (t *transaction) acrossHandoffs(ctx context.Context, step func() error) error {
	// A function may ignore a conflict. It must not then read a later state.
	if t.conflicted() {
		return errConflict
	}
	again := t.Again // the driver forgets it when it fails
	began := t.store.rt.Now()
	err := step()
	for retries := 0; errors.Is(t.Err, shard.ErrMoved); retries++ {
		if err := t.reroute(ctx, t.store.rt.Since(began), retries); err != nil {
			return err
		}
		if again {
			t.continueRetry()
		}
		began = t.store.rt.Now()
		err = t.resume(ctx, step)
	}
	return err
}

// reroute waits for the handoff that has ended the driver, and replaces the driver.
// took is the duration of the refused step.
func (t *transaction) reroute(ctx context.Context, took time.Duration, retries int) error {
	s := t.store
	moved := t.Err
	s.rt.Reach(markMoved)
	// Claims in other shards would delay their writers during the wait.
	t.cleanUp()
	s.yield(ctx, t.refused, took)
	err := s.backOff(ctx, t.table, retries)

	// The driver is replaced even after an error, or finish would clean up twice.
	age := t.ID.Time
	t.newDriver(t.View)
	t.ID.Time = age
	if err != nil {
		t.err = notApplied(fmt.Errorf("%w: %w", err, moved))
	}
	return t.err
}

// continueRetry gives a new driver the protection of a retry, so that later writes
// do not fail the run.
func (t *transaction) continueRetry() {
	if !t.View {
		t.Again = true // it claims the keys as it reads them
		return
	}
	// The store has settled the era of the view's last snapshot, and the driver
	// begins there. So the next snapshot is a later one.
	t.Retry()
}

// resume repeats the function's reads on a new driver, and then executes step.
func (t *transaction) resume(ctx context.Context, step func() error) error {
	for {
		err := t.repeatReads(ctx)
		if err == nil {
			t.store.rt.Reach(markResumed)
			err = step()
		}
		// The driver also fails on a passing lock, or on a snapshot that is older
		// than a new shard. Only different results require another run.
		if t.Stage != shard.Failed {
			return err
		}
		t.Retry()
	}
}

// repeatReads repeats the function's reads, which adds them to the driver's read
// set. It returns errConflict if a result differs.
func (t *transaction) repeatReads(ctx context.Context) error {
	if err := t.drive(ctx); err != nil { // the claims or the snapshot of a retry
		return err
	}
	for reads := range slices.Chunk(t.reads.keys, maxConcurrentReads) {
		keys := make([]string, len(reads))
		for i := range reads {
			keys[i] = reads[i].key
		}
		found, err := t.readKeys(ctx, keys)
		if err != nil {
			return err
		}
		if !slices.Equal(appendKeyReads(nil, keys, found), reads) {
			return t.outdate()
		}
	}
	for _, read := range t.reads.ranges {
		result, err := t.readPage(ctx, read.get)
		if err != nil {
			return err
		}
		if digestOf(result) != read.digest {
			return t.outdate()
		}
	}
	return nil
}

// outdate fails the run of the function like any other conflict.
func (t *transaction) outdate() error {
	t.store.rt.Reach(markOutdated)
	t.outdated = true
	return errConflict
}
