package applier

import (
	"io"
	"sync"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/rsm"
)

// State guards the replica against concurrent use, and against any use after a failure.
type State struct {
	// Replica may be used before Run, by the Owner's methods, and within Look.
	Replica *rsm.Replica

	rt *sched.Scheduler
	// Replica and broken are changed with lock held. If broken is set, the
	// application's state must not be read.
	lock   sync.RWMutex
	broken error
	// restoring is held in addition to lock while the state is replaced, and
	// while broken is set. Work that runs beside Apply holds it for reading.
	restoring sync.RWMutex
}

// Look calls f while no command is applied.
func (s *State) Look(f func()) error { return s.read(&s.lock, f) }

// Beside calls f while no snapshot is restored.
func (s *State) Beside(f func()) error { return s.read(&s.restoring, f) }

func (s *State) read(lock *sync.RWMutex, f func()) error {
	s.rt.RLock(lock)
	defer lock.RUnlock()
	if s.broken == nil {
		f()
	}
	return s.broken
}

// Expired reports whether a session is known to have ended. Unless wait is set, it
// returns false instead of waiting for Apply.
func (s *State) Expired(session uint64, wait bool) bool {
	if wait {
		s.rt.RLock(&s.lock)
	} else if !s.lock.TryRLock() {
		return false
	}
	defer s.lock.RUnlock()
	return s.broken == nil && s.Replica.SessionExpired(private.Key{}, session)
}

// replace calls f while nothing runs beside it. An error makes all later reads and
// snapshots fail, because no log leads to the application's state. lock is held.
func (s *State) replace(f func() error) error {
	s.rt.Lock(&s.restoring)
	defer s.restoring.Unlock()
	err := f()
	if err != nil {
		s.broken = err
		s.Replica, _ = rsm.NewReplica(poisoned{err}, rsm.DefaultLimits) // these limits are valid
	}
	return err
}

// poison makes all later reads and snapshots fail, and returns why. lock is held.
func (s *State) poison(why error) error { return s.replace(func() error { return why }) }

// poisoned is an application whose snapshots cannot be written.
type poisoned struct{ why error }

func (poisoned) Apply(uint64, string) string        { return "" }
func (p poisoned) Snapshot() io.WriterTo            { return p }
func (p poisoned) Restore(io.Reader) error          { return p.why }
func (p poisoned) WriteTo(io.Writer) (int64, error) { return 0, p.why }
