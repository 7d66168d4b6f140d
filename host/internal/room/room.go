// Package room reports that a host's log lacks space or file descriptors, to the operator
// and to the peers. A leader must know which logs are full, so that it accepts no command
// that it cannot commit.
package room

import (
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/internal/lifecycle"
	"github.com/tenet-go/tenet/host/wal"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/shortage"
	"github.com/tenet-go/tenet/machine"
)

// A node repeats that its log is full after each interval, and its peers believe that for
// validity. So neither a lost message nor a restart leaves a wrong belief for long.
const (
	interval = time.Second
	validity = 3 * interval
)

// Config connects a Reporter to its host.
type Config struct {
	Life    *lifecycle.Lifecycle
	Log     func() wal.Stats
	Network control.Network
	Logger  *slog.Logger
}

// Reporter is safe for concurrent use. It has no goroutine and no timer without a shortage.
type Reporter struct {
	rt     *sched.Scheduler
	config Config

	// anyFull is len(full) > 0. It is all that a command costs otherwise.
	anyFull atomic.Bool

	mu   sync.Mutex
	full map[machine.NodeID]announcement
	// lacking and logFull are the last Stats.Ahead and Stats.Full, as booleans.
	lacking, logFull bool
	announced        bool // the last announcement had a cause
	repeating        bool // a goroutine runs repeat
	// other is the argument of Announce, or nil.
	other func() error
}

type announcement struct {
	cause    string
	received time.Time
}

// New returns a Reporter that knows of no shortage.
func New(rt *sched.Scheduler, c Config) *Reporter {
	return &Reporter{rt: rt, config: c, full: map[machine.NodeID]announcement{}}
}

// Update reports the state of this node's log. Call it after each change. It never blocks.
func (r *Reporter) Update() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.update()
	if r.announced && !r.repeating {
		r.repeating = true
		r.rt.Go(r.repeat)
	}
}

// Announce tells the peers that this node is full, for as long as cause returns an error.
// It is for a shortage outside the log. cause must not block.
func (r *Reporter) Announce(cause func() error) {
	r.mu.Lock()
	r.other = cause
	r.mu.Unlock()
	r.Update()
}

func (r *Reporter) repeat() {
	for more := true; more && r.config.Life.Sleep(interval); {
		r.mu.Lock()
		r.update()
		more = r.announced
		r.repeating = more
		r.mu.Unlock()
	}
}

// update logs a change, and sends the announcement that is due. mu is held, which keeps
// the announcements in order.
func (r *Reporter) update() {
	s := r.config.Log()
	lacking := shortage.Is(s.Ahead)
	full := s.Full != nil
	switch {
	case lacking == r.lacking && full == r.logFull:
	case lacking:
		r.config.Logger.Warn(shortage.Describe(s.Ahead.Error(), shortage.Remedy(s.Ahead), full))
	case s.Ahead == nil:
		r.config.Logger.Info("the log has room again")
	}

	cause := s.Full
	if cause == nil && r.other != nil {
		cause = r.other()
	}
	if cause != nil || r.announced {
		var room control.Room
		if cause != nil {
			room.Full = cause.Error()
		}
		for _, id := range control.Connected(r.config.Network) {
			r.config.Network.Send(id, control.Channel, control.Message{Room: &room})
		}
	}
	r.lacking = lacking
	r.logFull = full
	r.announced = cause != nil
}

// Receive records a peer's announcement.
func (r *Reporter) Receive(from machine.NodeID, room control.Room) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if room.Full == "" {
		delete(r.full, from)
	} else {
		r.full[from] = announcement{cause: room.Full, received: r.rt.Now()}
	}
	r.expire()
}

// FullPeers returns the causes of the peers whose logs are full, or nil.
func (r *Reporter) FullPeers() map[machine.NodeID]string {
	if !r.anyFull.Load() {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.expire()
	if len(r.full) == 0 {
		return nil
	}
	causes := make(map[machine.NodeID]string, len(r.full))
	for id, a := range r.full { // the order does not matter
		causes[id] = a.cause
	}
	return causes
}

// expire forgets the announcements that were not repeated. mu is held.
func (r *Reporter) expire() {
	now := r.rt.Now()
	maps.DeleteFunc(r.full, func(_ machine.NodeID, a announcement) bool { return now.Sub(a.received) > validity })
	r.anyFull.Store(len(r.full) > 0)
}
