//go:build proof

package kv

//lint:file-ignore SA4006 only the verifier executes a contract beyond proof.Modifies

import (
	"github.com/tenet-go/tenet/internal/kvsnapshot"
	"github.com/tenet-go/tenet/internal/proof"
)

// Restore is outside the proof, but this file has its steps for keys: they store
// each version as it is recorded, and then attach each key to the lease of its last
// put. proof_leases.go has the steps for the header and the leases.

// recorder is a storage that counts its writes. The verifier refuses any call but
// those below. It stands in for a model, which forbids a Seal within a revision.
type recorder struct {
	Storage
	// before is what Edit returns.
	before *Pair

	bases, changes, attachments int
	pair                        Pair
	size                        uint64
}

func (*recorder) Err() error                { return nil }
func (*recorder) Seal()                     {}
func (r *recorder) Edit(string, bool) *Pair { return r.before }
func (r *recorder) Attach(uint64, string)   { r.attachments++ }

func (r *recorder) Add(p *Pair, size uint64) {
	r.changes++
	r.pair = *p
	r.size = size
}

func (r *recorder) AddBase(p *Pair, size uint64) {
	r.bases++
	r.pair = *p
	r.size = size
}

func (r *recorder) hasStored(record kvsnapshot.Pair) {
	proof.Assert("a restored version is the recorded one", r.pair == Pair(record) && r.size == sizeOfPair(record.Key, record.Value))
	proof.Assert("no key is attached before its last version is known", r.attachments == 0)
}

// The watcher is for the contracts of the tree of leases.
//
//proof:theorem
func restoresBase(record kvsnapshot.Pair, size uint32, w *watcher) {
	if w == nil {
		return
	}
	storage := &recorder{}
	r := &restorer{s: &State{storage: storage, size: uint64(size)}}

	err := r.Base(record)

	proof.Assert("a version from before the compaction is no change", err == nil && storage.bases == 1 && storage.changes == 0)
	storage.hasStored(record)
	proof.Assert("it counts only towards the total size", r.s.size == uint64(size)+storage.size && r.s.recent == 0)
}

//proof:theorem
func restoresChange(h kvsnapshot.Header, before Pair, isFirst bool, record kvsnapshot.Pair, size, recent uint32, w *watcher) {
	if w == nil || before.Key != record.Key {
		return
	}
	storage := &recorder{}
	if !isFirst {
		storage.before = &before
	}
	r := &restorer{s: &State{storage: storage, size: uint64(size), recent: uint64(recent)}, head: h}

	if r.Change(record) != nil {
		return
	}

	proof.Assert("a change is added once", storage.bases == 0 && storage.changes == 1)
	storage.hasStored(record)
	proof.Assert("it counts towards both sizes", r.s.size == uint64(size)+storage.size && r.s.recent == uint64(recent)+storage.size)
}

//proof:contract (*restorer).attach
func restoresAttachments(r *restorer, w *watcher) {
	// Each key is in that span, but the verifier cannot order strings.
	isReady := r != nil && w != nil && w.stored.attachedTo == 0 && w.stored.last.Key == w.key && w.isIn(Span{End: Last})
	proof.Assert("`restorer.attach` gets a storage with the last versions, and without attachments", isReady)
	w.hasStorage(r.s)
	proof.Modifies(&w.stored.attachedTo)
	if r.attach() == nil {
		w.isReattached()
	}
}

func (w *watcher) isReattached() {
	lease := w.stored.last.Lease
	if w.stored.last.Version == 0 {
		lease = 0
	}
	proof.Assert("a restored key is attached to exactly the lease of its last put, which exists", w.stored.attachedTo == lease && w.mayHave(lease))
}

//proof:loop (*State).scan 1
func attachedSoFar(c Cursor, p *Pair, isReady bool, w *watcher) {
	if hasPassed(c, p) {
		w.isReattached()
	} else {
		proof.Assert("the other keys are not attached", isReady && w.stored.attachedTo == 0)
	}
}
