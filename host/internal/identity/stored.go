package identity

import (
	"sync"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/sched"
)

// Stored is the identity file of a running host, which several parts change. It is safe for
// concurrent use.
type Stored struct {
	rt  *sched.Scheduler
	dir disk.Folder

	mu sync.Mutex // held while the file is written
	id Identity
}

// NewStored returns the Stored of a directory that has this identity.
func NewStored(rt *sched.Scheduler, dir disk.Folder, id Identity) *Stored {
	return &Stored{rt: rt, dir: dir, id: id}
}

// Change stores a changed identity durably.
func (s *Stored) Change(change func(*Identity)) error {
	s.rt.Lock(&s.mu)
	defer s.mu.Unlock()
	next := s.id
	change(&next)
	if err := Write(s.dir, next); err != nil {
		return err
	}
	s.id = next
	return nil
}
