package host

import (
	"fmt"
	"io"
	"slices"
	"sync"

	"github.com/tenet-go/tenet/host/blob"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// blobs decides which blobs of a group are kept: those that its storage names,
// now or after a crash, those of the application, and those whose parts arrive.
type blobs struct {
	rt    *sched.Scheduler
	store *blob.Store
	// files is held while blobs are completed and removed, mu while the fields
	// below are used. So the group's goroutine does not wait for a disk.
	files sync.Mutex

	mu    sync.Mutex
	held  []machine.Blob // each as often as it must be released
	named []naming       // by the storage, oldest first
	dirty chan struct{}

	transfers chan Transfer
	withheld  func(machine.Blob) bool // may be nil
}

// Transfer is an event in sending a blob to a peer.
type Transfer struct {
	Blob machine.Blob
	// RejectedBy is the peer that received the blob incomplete or with a wrong
	// checksum, or 0 if the event only reports that a part of the blob is being
	// sent.
	RejectedBy machine.NodeID
}

// Transfers returns a channel of events while blobs are sent. The host does not
// verify the parts that it sends, so the application should verify the blob,
// and replace it if it is corrupt, missing or rejected. Events are dropped
// while the channel is full; they recur until the transfer finishes.
func (g *Group) Transfers() <-chan Transfer { return g.blobs.transfers }

func (b *blobs) report(t Transfer) {
	select {
	case b.transfers <- t:
	default:
	}
}

// naming lists the blobs that the storage names once the batch is durable.
type naming struct {
	seq   machine.Seq
	blobs []machine.Blob
}

// blobsFolder names a group's directory, which is durable before any of the
// group's records.
const blobsFolder = "blobs-%d"

func openBlobs(folder disk.Folder, group uint64, storage machine.Durable) (*blobs, error) {
	own, err := folder.Sub(fmt.Sprintf(blobsFolder, group))
	if err != nil {
		return nil, err
	}
	store, err := blob.Open(own)
	if err != nil {
		return nil, err
	}
	b := &blobs{rt: sched.Of(folder), store: store, named: []naming{{0, blobsOf(storage)}}, dirty: make(chan struct{}, 1), transfers: make(chan Transfer, 4)}
	if b.lost() {
		return b, nil
	}
	return b, b.clean()
}

// lost reports whether the storage names blobs, and none of them can be opened.
// After a log was truncated, a blob that it no longer names may then be the
// only copy of the state.
func (b *blobs) lost() bool {
	named := b.needed()
	for _, one := range named {
		if r, err := b.store.Open(one); err == nil {
			_ = r.Close() // it was not read
			return false
		}
	}
	return len(named) > 0
}

func blobsOf(storage machine.Durable) []machine.Blob {
	if keeper, ok := storage.(machine.BlobKeeper); ok {
		return keeper.Blobs()
	}
	return nil
}

// name records the blobs that the storage names once the batch seq is durable.
func (b *blobs) name(seq machine.Seq, storage machine.Durable) {
	named := blobsOf(storage)
	b.mu.Lock()
	defer b.mu.Unlock()
	if !slices.Equal(named, b.named[len(b.named)-1].blobs) {
		b.named = append(b.named, naming{seq, named})
	}
}

// durable records that batches are durable, and lets the store be cleaned if
// that makes blobs useless.
func (b *blobs) durable(seq machine.Seq) {
	b.mu.Lock()
	defer b.mu.Unlock()
	n := 0
	for n+1 < len(b.named) && b.named[n+1].seq <= seq {
		n++
	}
	if n == 0 {
		return
	}
	b.named = slices.Delete(b.named, 0, n)
	select {
	case b.dirty <- struct{}{}:
	default:
	}
}

func (b *blobs) commit(w *blob.Writer, index uint64) (machine.Blob, error) {
	b.rt.Lock(&b.files)
	defer b.files.Unlock()
	made, err := w.Commit(index)
	if err != nil {
		return made, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.held = append(b.held, made)
	return made, nil
}

// hold keeps a blob until release is called. It is called before a part of the
// blob is written, because the storage names the blob only after the machine has
// handled the part. It waits for clean, which may have decided already what to
// remove.
func (b *blobs) hold(arriving machine.Blob) {
	b.rt.Lock(&b.files)
	defer b.files.Unlock()
	b.mu.Lock()
	defer b.mu.Unlock()
	b.held = append(b.held, arriving)
}

func (b *blobs) release(gone machine.Blob) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if i := slices.Index(b.held, gone); i >= 0 {
		b.held = slices.Delete(b.held, i, i+1)
	}
}

// clean removes the blobs that are useless.
func (b *blobs) clean() error {
	b.rt.Lock(&b.files)
	defer b.files.Unlock()
	return b.store.Retain(b.needed())
}

func (b *blobs) needed() []machine.Blob {
	b.mu.Lock()
	defer b.mu.Unlock()
	needed := slices.Clone(b.held)
	for _, n := range b.named {
		needed = append(needed, n.blobs...)
	}
	return needed
}

// opener returns a function that opens the bytes of a part when it is sent.
func (b *blobs) opener(p machine.Part) func() (io.ReadCloser, error) {
	return func() (io.ReadCloser, error) {
		b.report(Transfer{Blob: p.Blob})
		if b.withheld != nil && b.withheld(p.Blob) {
			return nil, fmt.Errorf("%v is withheld", p.Blob)
		}
		r, err := b.store.Open(p.Blob)
		if err != nil {
			return nil, err
		}
		return section{io.NewSectionReader(r, int64(p.Offset), int64(p.Length)), r}, nil
	}
}

type section struct {
	io.Reader
	io.Closer
}

// tidy removes useless blobs when there are some, until the group has stopped.
func (g *Group) tidy() {
	for {
		select {
		case <-sched.Case(g.rt, g.stopped):
			return
		case <-sched.Wait(g.rt, g.blobs.dirty):
		}
		if err := g.blobs.clean(); err != nil && !g.host.Destroyed(g.config.ID) {
			g.host.config.Logger.Warn("old snapshots could not be removed", "group", g.config.ID, "error", err)
		}
	}
}
