//go:build proof

package rsm

//lint:file-ignore SA4006 only the verifier executes a contract beyond proof.Modifies

// This part of the proof shows that a snapshot is made from the replica's index,
// sessions and application, and that Restore replaces the three together, or stops
// the replica. The writer and the reader of the bytes are trusted.

import (
	"errors"
	"io"

	"github.com/tenet-go/tenet/internal/proof"
)

// saved is the ghost state of the replica that wrote the snapshot which Restore
// reads. It is arbitrary, so the snapshot may be older or newer than the state
// that it replaces.
type saved struct {
	executed uint64
	model    model
	// isRefused says that the application fails to restore its part.
	isRefused bool
}

//proof:transition (*Replica).Snapshot
func replicaSaves(r *Replica, w *watcher) *Snapshot {
	proof.Assume(inOrder, r.broken == nil)
	s := r.Snapshot()
	if r.broken == nil {
		_, hasApp := s.app.(noBytes)
		proof.Assert("a snapshot has the application's part", hasApp)
		proof.Assert("a snapshot encodes the replica's sessions", w.encoded == r.sessions)
	}
	proof.Assert("a snapshot has the index of its state", s.index == w.model.index)
	return s
}

//proof:transition (*Replica).Restore
func replicaRestores(r *Replica, in io.Reader, w *watcher) error {
	limits := w.model.limits
	if err := r.Restore(in); err != nil {
		proof.Assert("a failed Restore stops the replica", r.broken != nil)
		return err
	}
	// The invariant now shows that the sessions and the application are those
	// of the snapshot.
	w.model = w.saved.model
	proof.Assert("the replica continues after the snapshot's index", r.broken == nil && r.applied == w.model.index)
	proof.Assert("a snapshot does not change the limits", w.model.limits == limits)
	return nil
}

// The application's state is in the watcher, so its part has no bytes.
type noBytes struct{}

func (noBytes) WriteTo(io.Writer) (int64, error) { return 0, nil }

func (*plainApp) Snapshot() io.WriterTo { return noBytes{} }
func (*batchApp) Snapshot() io.WriterTo { return noBytes{} }

func (a *plainApp) Restore(io.Reader) error { return (*watcher)(a).restoreApp() }
func (a *batchApp) Restore(io.Reader) error { return (*watcher)(a).restoreApp() }

func (w *watcher) restoreApp() error {
	if w.saved.isRefused {
		return errors.New("the application has failed")
	}
	w.executed = w.saved.executed
	return nil
}

// isSaved says that an index and sessions had the invariant when they were saved.
func (w *watcher) isSaved(index uint64, sessions *Sessions) {
	then := *w
	then.executed = w.saved.executed
	then.model = w.saved.model
	then.hasSessions(&Replica{applied: index, sessions: sessions})
}

//proof:trusted readHead it only reads, and returns an error, or the index and the sessions of a `Snapshot` of this log
func readsHead(in io.Reader, w *watcher) {
	index, sessions, err := readHead(in)
	if err == nil {
		proof.Assert("a snapshot has sessions", sessions != nil && sessions.byID != nil)
		w.isSaved(index, sessions)
	}
}

//proof:trusted (*frameReader).end it only reads
func readsEnd(frames *frameReader) { _ = frames.end() }

//proof:trusted (*Sessions).AppendTo it writes only to its buffer
//nolint:unparam // it takes proof.Modifies for a panic
func encodesSessions(s *Sessions, b []byte, w *watcher) {
	proof.Modifies(b)
	s.AppendTo(b)
	w.encoded = s
}

//proof:trusted (*Replica).Commit it changes only the journal, or stops the replica and returns the error
func commits(r *Replica) {
	proof.Assert("a running replica commits", r.broken == nil)
	proof.ModifiesAll(r.journal, []byte(nil), []uint32(nil))
	proof.Modifies(&r.broken)
	err := r.Commit()
	proof.Assert("exactly an error stops the replica", (err != nil) == (r.broken != nil))
}
