package exhaustive

import (
	"encoding/binary"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
)

// space is the state space of a system, as far as it is known.
type space struct {
	sys         *explore.System
	abstraction *explore.Abstraction // nil if no refinement is checked
	classes     *classes             // nil if each step is judged by itself
	mirror      *mirror              // nil unless a reduced search uses symmetry
	places      []*place
	steps       atomic.Uint32

	mu           sync.Mutex
	actions      dictionary[machine.Action]
	environments map[string]*environment
	list         []*environment

	observed [64]struct {
		sync.Mutex
		after map[uint64]*environment
	}
	mailed [64]struct {
		sync.Mutex
		after map[mailing]*site
	}
}

// environment is the part of a world outside its nodes: the ghost and the
// faults spent.
type environment struct {
	id      uint32
	hash    uint64
	ghost   explore.Ghost
	crashes int
	clocks  []time.Duration // nil if machines read no clock
	// modes say what may happen at each place.
	modes []uint32
	part  atomic.Pointer[part]
}

// mailing is an envelope that arrives at a site.
type mailing struct {
	post
	site uint32
}

func newSpace(sys *explore.System, abstraction *explore.Abstraction) *space {
	s := &space{sys: sys, abstraction: abstraction, environments: map[string]*environment{}}
	for at := range sys.Nodes {
		s.places = append(s.places, newPlace(sys, at))
	}
	for i := range s.observed {
		s.observed[i].after = map[uint64]*environment{}
		s.mailed[i].after = map[mailing]*site{}
	}
	return s
}

// width is the length of the vector of a world: a site for each node, and the
// environment.
func (s *space) width() int { return len(s.places) + 1 }

// vector returns the vector of a world.
func (s *space) vector(w *explore.World) []uint32 {
	ids := make([]uint32, 0, s.width())
	for i, p := range s.places {
		ids = append(ids, p.site(p.intern(w.Nodes[i]), p.internInbox(w.Inboxes[i])).id)
	}
	return append(ids, s.environment(w.Ghost, w.Crashes, s.readings(w)).id)
}

func (s *space) action(a machine.Action) uint32 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.actions.number(string(a), a)
}

func (s *space) actionNames() []machine.Action {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.actions.values
}

func (s *space) allEnvironments() []*environment {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.list
}

// environment returns the one environment of ghost, crashes and clocks.
func (s *space) environment(ghost explore.Ghost, crashes int, clocks []time.Duration) *environment {
	key := ghost.AppendTo(s.appendClocks(binary.AppendUvarint(nil, uint64(crashes)), clocks))
	s.mu.Lock()
	defer s.mu.Unlock()
	if known, ok := s.environments[string(key)]; ok {
		return known
	}
	added := &environment{
		id: uint32(len(s.list)), ghost: ghost, crashes: crashes, clocks: clocks,
		hash: hash(append(binary.AppendUvarint(nil, uint64(len(s.places))), key...)),
	}
	offers := ghost.Offers()
	for i, p := range s.places {
		tick := clocks != nil && s.sys.Clocks.MayTick(clocks, i)
		added.modes = append(added.modes, p.mode(crashes < s.sys.Faults.Crashes, tick, offers))
	}
	s.environments[string(key)] = added
	s.list = append(s.list, added)
	return added
}

// observe returns the environment after a step.
func (s *space) observe(before *environment, t *step) *environment {
	key := uint64(before.id)<<32 | uint64(t.id)
	memo := &s.observed[(key^key>>32)%uint64(len(s.observed))]
	memo.Lock()
	after, ok := memo.after[key]
	memo.Unlock()
	if ok {
		return after
	}
	crashes := before.crashes
	if t.step.Event.Kind == explore.Crash {
		crashes++
	}
	after = s.environment(before.ghost.Observe(t.step), crashes, s.moved(before.clocks, t.step))
	memo.Lock()
	memo.after[key] = after
	memo.Unlock()
	if s.mirror != nil {
		s.mirror.observations = append(s.mirror.observations, observation{before, t, after})
	}
	return after
}

// mail returns the site after an envelope was added to its inbox.
func (s *space) mail(to post, before *site) *site {
	key := mailing{to, before.id}
	memo := &s.mailed[(before.id^to.envelope*7^to.place)%uint32(len(s.mailed))]
	memo.Lock()
	after, ok := memo.after[key]
	memo.Unlock()
	if ok {
		return after
	}
	p := s.places[to.place]
	after = p.site(before.node, p.add(before.inbox, to.envelope))
	memo.Lock()
	memo.after[key] = after
	memo.Unlock()
	return after
}

// sites counts the sites found at all places.
func (s *space) sites() int {
	count := 0
	for _, p := range s.places {
		count += len(p.all())
	}
	return count
}
