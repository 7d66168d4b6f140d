package group

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// announceInterval is the least time between two announcements of Bounded.
const announceInterval = time.Second

// agreement compares Config.Bounded with that of the peers, because nodes with
// different values cannot merge. It does not use host.Require, whose
// announcements grow with the number of counters on the host.
type agreement struct {
	rt      *sched.Scheduler
	group   *host.Group
	self    machine.NodeID
	nodes   []machine.NodeID
	bounded bool
	// next is when to announce again. Only the group's goroutine uses it.
	next time.Time

	mu sync.Mutex
	// differing has the peers whose last announcement had the other value.
	differing map[machine.NodeID]bool
}

// announcement is the message that carries Bounded.
type announcement string

func announcementOf(bounded bool) announcement {
	return announcement(fmt.Sprint("Bounded: ", bounded))
}

func (a announcement) AppendTo(b []byte) []byte { return append(b, a...) }
func (a announcement) String() string           { return string(a) }

// announce sends Bounded to all peers, if that is due. It is repeated, since a
// peer may have been down.
func (a *agreement) announce() {
	now := a.rt.Now()
	if now.Before(a.next) {
		return
	}
	a.next = now.Add(announceInterval)
	for _, id := range a.nodes {
		if id != a.self {
			a.group.Tell(id, announcementOf(a.bounded))
		}
	}
}

func (a *agreement) receive(from machine.NodeID, message announcement) {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch message {
	case announcementOf(a.bounded):
		delete(a.differing, from)
	case announcementOf(!a.bounded):
		a.differing[from] = true
	}
}

// conflict returns an error if some peers have the other value. outvoted means
// that they are a majority of the nodes, so this node must take no updates.
func (a *agreement) conflict() (outvoted bool, _ error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.differing) == 0 {
		return false, nil
	}
	err := fmt.Errorf("nodes %v run %w, with Bounded: %t, and cannot merge with this node: give all nodes the same value",
		slices.Sorted(maps.Keys(a.differing)), counter.ErrOther, !a.bounded)
	return 2*len(a.differing) > len(a.nodes), err
}
