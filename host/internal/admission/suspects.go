package admission

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/host/internal/rank"
	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/machine"
)

// dialerLifetime is how long a node counts as a dialer after its last attempt. It spans
// three of the longest pauses between attempts.
const dialerLifetime = 9 * time.Second

// dialer is a node whose last connection to this one was refused.
type dialer struct {
	address string
	refused time.Time
}

// suspects are the nodes that may belong to another cluster. Each survey includes them.
// The zero value has none.
type suspects struct {
	mu      sync.Mutex
	dialers map[machine.NodeID]dialer
	// conflicting has the addresses of the nodes that warning describes.
	conflicting map[machine.NodeID]string
	warning     string
}

// addDialer records a refused connection, unless there are too many dialers.
func (s *suspects) addDialer(id machine.NodeID, address string, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, known := s.dialers[id]
	if !known && len(s.dialers) >= survey.MaxTargets {
		return
	}
	if s.dialers == nil {
		s.dialers = map[machine.NodeID]dialer{}
	}
	s.dialers[id] = dialer{address: address, refused: now}
}

// recentDialers drops the dialers that have stopped trying, and returns the rest.
func (s *suspects) recentDialers(now time.Time) map[machine.NodeID]dialer {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.dialers, func(_ machine.NodeID, d dialer) bool {
		return now.Sub(d.refused) > dialerLifetime
	})
	return maps.Clone(s.dialers)
}

// conflicts returns the conflicting nodes of the last survey, and the warning about
// them. The caller must not change the map.
func (s *suspects) conflicts() (addresses map[machine.NodeID]string, warning string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.conflicting, s.warning
}

// update records the outcome of a survey. It returns the warning if that is new, or "".
func (s *suspects) update(view *rank.View) (newWarning string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	warning := view.Warning()
	if warning != s.warning {
		newWarning = warning
	}
	s.warning = warning
	s.conflicting = view.Addresses(view.Conflicting())

	// A surveyed dialer stays a suspect only if it has responded for another cluster.
	allies := view.Allies()
	for _, id := range view.Survey.Targets {
		_, responded := view.Survey.Responses[id]
		if !responded || slices.Contains(allies, id) {
			delete(s.dialers, id)
		}
	}
	return newWarning
}
