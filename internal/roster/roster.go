package roster

import (
	"context"
	"sync"
	"time"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// The times between two surveys.
const (
	minInterval = 100 * time.Millisecond
	// busyInterval applies while something is pending.
	busyInterval = 500 * time.Millisecond
	idleInterval = 5 * time.Second
)

// callLifetime is how long a node counts as a caller. It spans three of its surveys.
const callLifetime = 3 * idleInterval

// Roster is one named node. A nil Roster is a node without a name, on which
// Leave and Problems do nothing.
type Roster struct {
	rt     *sched.Scheduler
	config Config
	folder disk.Folder // of the record
	urgent chan struct{}
	// inits has the requests of inits, for Enter.
	inits chan initCall

	// mu guards the rest. Only the goroutine of Enter and Run writes stored, so
	// it reads that without mu.
	mu      sync.Mutex
	stored  record
	service Service
	opened  bool
	leaving bool
	last    survey
	lost    map[machine.NodeID]uint64 // for the card
	// leads are addresses for the next survey.
	leads map[string]bool
	// rival is the last caller from another cluster, and rivalAt when it called.
	rival    card
	rivalAt  time.Time
	problems []string
	// incompatible is the last refusal of a caller without a common protocol version,
	// and incompatibleAt its time.
	incompatible   error
	incompatibleAt time.Time
	// undelivered is for the card.
	undelivered bool
	// waiting is why a node without data has not started, or nil.
	waiting error
}

// card returns this node's card.
func (r *Roster) card() card {
	r.mu.Lock()
	c := card{Leaving: r.leaving, Undelivered: r.undelivered, registry: r.stored.registry}
	c.Report = clusterid.Report{
		ID: r.stored.ID, Name: r.config.Name, Address: r.config.Advertise, Founders: r.config.Founders, Seeds: r.config.Seeds,
		Cluster: r.stored.Cluster, Ticket: r.stored.Ticket, Met: r.stored.Met, Untried: r.stored.Untried,
		Lost: r.lost, Committed: r.stored.Committed, Entering: !r.opened,
	}
	for _, other := range r.last.cards {
		if !other.Cluster.Rivals(c.Cluster) {
			c.Neighbors = append(c.Neighbors, other.Address)
		}
	}
	service, others := r.service, r.last.cards
	r.mu.Unlock()
	if service != nil {
		v := service.View()
		c.Zone, c.Joining, c.Quorum = v.Zone, v.Joining, v.Leader != 0 && !v.Removed
		c.Committed = committed(c.Committed, v) // the stored one may be a round behind
		for _, other := range others {          // the steps of earlier surveys have returned
			if m, _ := v.member(other.ID); other.Leaving && !m.Active && !v.Changing {
				c.Released = append(c.Released, other.ID)
			}
		}
	}
	return c
}

// Problems describes the conditions that need an operator's attention.
func (r *Roster) Problems() []string {
	if r == nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.problems
}

// floor returns Step.Floor.
func (r *Roster) floor(v View) int { return max(len(r.config.Founders), v.MinSize) }

// hurry shortens the wait for the next survey.
func (r *Roster) hurry() {
	select {
	case r.urgent <- struct{}{}:
	default:
	}
}

// pause waits for the next survey.
func (r *Roster) pause(ctx context.Context, interval time.Duration) {
	r.sleep(ctx, minInterval, nil)
	r.sleep(ctx, interval-minInterval, r.urgent)
}

func (r *Roster) sleep(ctx context.Context, d time.Duration, wake <-chan struct{}) {
	timer := r.rt.NewTimer(d)
	defer timer.Stop()
	select {
	case <-sched.Case(r.rt, timer.C):
	case <-sched.Case(r.rt, wake):
	case <-sched.Wait(r.rt, ctx.Done()):
	}
}
