package evidence

import (
	"slices"
	"sync"

	"github.com/tenet-go/tenet/explore"
)

// Operations counts the operations that clients requested, and those that
// returned a result.
type Operations struct {
	Asked    int `json:"asked"`
	Answered int `json:"answered"`
}

func (n *Operations) add(more Operations) {
	n.Asked += more.Asked
	n.Answered += more.Answered
}

// tally counts the operations of clients in simulations.
type tally struct {
	operations func(explore.Ghost) (asked, answered int) // nil if clients do not count them
	mu         sync.Mutex
	counters   []*counter
}

// counter counts the operations in the runs of one system, which come one after
// the other.
type counter struct {
	earlier Operations // of the runs that have ended
	now     Operations // of the run under way, when it was last checked
}

// counting returns systems whose properties count operations when they are
// checked, which happens at least at the beginning and at the end of each run.
func (t *tally) counting(system func() *explore.System) func() *explore.System {
	if t.operations == nil {
		return system
	}
	return func() *explore.System {
		s, c := system(), &counter{}
		s.Properties = slices.Clone(s.Properties)
		for i := range s.Properties {
			p := &s.Properties[i]
			if p.Kind == explore.Reachable {
				continue // it is not checked again after it was seen
			}
			judge := p.Holds
			p.Holds = func(w *explore.World) error {
				c.note(t.operations(w.Ghost))
				return judge(w)
			}
		}
		t.mu.Lock()
		defer t.mu.Unlock()
		t.counters = append(t.counters, c)
		return s
	}
}

func (c *counter) note(asked, answered int) {
	if asked < c.now.Asked { // another run has begun
		c.earlier.add(c.now)
	}
	c.now = Operations{asked, answered}
}

// total returns the count when all runs have ended, nil if clients do not count.
func (t *tally) total() *Operations {
	if t.operations == nil {
		return nil
	}
	sum := &Operations{}
	for _, c := range t.counters {
		sum.add(c.earlier)
		sum.add(c.now)
	}
	return sum
}
