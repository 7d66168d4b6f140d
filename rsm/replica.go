package rsm

import (
	"fmt"
	"io"

	"github.com/tenet-go/tenet/internal/private"
)

// Replica is one copy of an application and of the sessions of its clients. It
// must be given every entry of the log, in order. It is not safe for concurrent
// use.
type Replica struct {
	app      StateMachine
	sessions *Sessions
	applied  uint64
	// broken is the error of a Restore, ApplyBatch or Commit that has failed.
	// The application's state is then not the state of any log.
	broken  error
	pending *pending
	journal *journal // nil before Resume
}

// NewReplica returns a replica that has applied nothing. app must be in its
// initial state, the same at all replicas.
func NewReplica(app StateMachine, limits Limits) (*Replica, error) {
	sessions, err := NewSessions(limits)
	if err != nil {
		return nil, err
	}
	return &Replica{app: app, sessions: sessions, pending: new(pending)}, nil
}

// Applied returns the index up to which the log is applied.
func (r *Replica) Applied() uint64 { return r.applied }

// Sessions returns a copy of the sessions.
func (r *Replica) Sessions() *Sessions { return r.sessions.Clone() }

// SessionExpired is for Tenet's own services. It reports whether all later commands
// of a session will be Expired.
func (r *Replica) SessionExpired(_ private.Key, id uint64) bool {
	return r.broken == nil && id <= r.applied && r.sessions.byID[id] == nil
}

// Clone returns an independent copy. Its application is app, which must be a
// copy of this replica's application. The copy never calls Commit.
func (r *Replica) Clone(app StateMachine) *Replica {
	return &Replica{app: app, sessions: r.sessions.Clone(), applied: r.applied, broken: r.broken, pending: new(pending)}
}

// Apply applies the entry at index, whose data is the encoding of an Entry, and
// returns the outcome. It panics unless index is Applied()+1: a gap or a
// repetition would make this replica differ from the others forever. It also
// panics where ApplyBatch would return an error, so use ApplyBatch for a
// [Batcher] or a [Versioned] application.
func (r *Replica) Apply(index uint64, data string) Outcome {
	one := [1]Logged{{Index: index, Data: data}}
	err := r.ApplyBatch(one[:])
	mustBeNil(err)
	return one[0].Outcome
}

// mustBeNil is a function of its own so that the proof can allow its panic.
func mustBeNil(err error) {
	if err != nil {
		panic(err)
	}
}

// Version returns the highest version of the RequireVersion entries so far.
func (r *Replica) Version() uint64 { return r.sessions.version }

// Time returns the log's time: the highest Now of the entries so far.
func (r *Replica) Time() uint64 { return r.sessions.time }

// checkVersion returns an error if the application is older than required.
func (r *Replica) checkVersion(required uint64) error {
	if required == 0 {
		return nil
	}
	if own := private.VersionOf(r.app); own < required {
		return fmt.Errorf("%w: this build has version %d, but the cluster requires version %d: upgrade it", ErrOutdated, own, required)
	}
	return nil
}

// Pass skips an entry that does not come from a client, such as a Raft leader's
// no-op. Like Apply, it panics if index is out of order.
func (r *Replica) Pass(index uint64) { r.next(index) }

func (r *Replica) next(index uint64) {
	if r.broken != nil {
		panic(fmt.Sprintf("rsm: the entry at %d was applied after a failed Restore or batch: %v", index, r.broken))
	}
	if index != r.applied+1 {
		panic(fmt.Sprintf("rsm: the entry at %d was given, expected %d", index, r.applied+1))
	}
	r.applied = index
}

// Snapshot returns the current state. It may be written while the replica
// applies further entries. Snapshot first calls Commit; if that fails, so does
// the snapshot's WriteTo.
func (r *Replica) Snapshot() *Snapshot {
	if r.broken != nil {
		panic(fmt.Sprintf("rsm: Snapshot was called after a failed Restore or batch: %v", r.broken))
	}
	if err := r.Commit(); err != nil {
		return &Snapshot{r.applied, nil, FailedSnapshot(err)}
	}
	return &Snapshot{r.applied, r.sessions.AppendTo(nil), r.app.Snapshot()}
}

// Restore replaces the state with a snapshot. in must contain exactly one
// snapshot. The error wraps ErrDamaged, ErrLimits, ErrOutdated, or an error
// from the application or from in. After an error, the application may be
// partially restored, and the only valid call is another Restore. Restore calls
// Commit before and after it replaces the state.
func (r *Replica) Restore(in io.Reader) error {
	if r.broken == nil {
		if err := r.Commit(); err != nil {
			return err
		}
	}
	if r.broken = r.restore(in); r.broken == nil && r.journal != nil {
		r.journal.restart()
		return r.Commit()
	}
	if r.broken != nil {
		return fmt.Errorf("rsm: restore a snapshot: %w", r.broken)
	}
	return nil
}

func (r *Replica) restore(in io.Reader) error {
	frames := &frameReader{in: in}
	applied, sessions, err := readHead(frames)
	if err != nil {
		return err
	}
	if sessions.limits != r.sessions.limits {
		return fmt.Errorf("%w: the snapshot has %v, this replica %v; all replicas of a log need the same limits", ErrLimits, sessions.limits, r.sessions.limits)
	}
	if err := r.checkVersion(sessions.version); err != nil {
		return err
	}
	if err := r.app.Restore(frames); err != nil {
		return fmt.Errorf("the application's part: %w", err)
	}
	if err := frames.end(); err != nil {
		return err
	}
	r.applied, r.sessions = applied, sessions
	return nil
}
