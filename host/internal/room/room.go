// Package room reports that a host's log lacks space or file descriptors, to the operator
// and to the peers. A leader must know which logs are full or nearly so, so that it accepts
// no command that it cannot commit.
package room

import (
	"cmp"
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

// A node repeats that its log is short of room after each interval, and its peers believe that for
// validity. So neither a lost message nor a restart leaves a wrong belief for long.
const (
	interval = time.Second
	validity = 3 * interval
)

// Config connects a Reporter to its host.
type Config struct {
	Life *lifecycle.Lifecycle
	Log  func() wal.Stats
	// Left is wal.Log.Left.
	Left    func() (bytes int64, cause error)
	Network control.Network
	Logger  *slog.Logger
	// Regained is called when the log has room again. It must not block.
	Regained func()
}

// Reporter is safe for concurrent use. It has no goroutine and no timer without a shortage.
type Reporter struct {
	rt     *sched.Scheduler
	config Config

	// anyShort is len(short) > 0. It is all that a command costs otherwise.
	anyShort atomic.Bool

	mu sync.Mutex
	// short has the peers that have announced a shortage.
	short map[machine.NodeID]*announcement
	// lacking and logFull are the last Stats.Ahead and Stats.Full, as booleans.
	lacking, logFull bool
	announced        bool // the last announcement had a cause
	repeating        bool // a goroutine runs repeat
	// other is the argument of Announce, or nil.
	other func() error
}

type announcement struct {
	// Room.Left shrinks by what this node has admitted since.
	control.Room
	received time.Time
}

// New returns a Reporter that knows of no shortage.
func New(rt *sched.Scheduler, c Config) *Reporter {
	return &Reporter{rt: rt, config: c, short: map[machine.NodeID]*announcement{}}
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
		r.config.Regained()
	}

	room := r.measure(s)
	short := room != control.Room{}
	if short || r.announced {
		for _, id := range control.Connected(r.config.Network) {
			r.config.Network.Send(id, control.Channel, control.Message{Room: &room})
		}
	}
	r.lacking = lacking
	r.logFull = full
	r.announced = short
}

// measure returns this node's announcement, which is empty if it has room. mu is held.
func (r *Reporter) measure(s wal.Stats) control.Room {
	full := s.Full
	if full == nil && r.other != nil {
		full = r.other()
	}
	if full != nil {
		return control.Room{Full: full.Error()}
	}
	if left, cause := r.config.Left(); cause != nil {
		return control.Room{Short: cause.Error(), Left: left}
	}
	return control.Room{}
}

// Receive records a peer's announcement.
func (r *Reporter) Receive(from machine.NodeID, room control.Room) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if room == (control.Room{}) {
		delete(r.short, from)
	} else {
		r.short[from] = &announcement{Room: room, received: r.rt.Now()}
	}
	r.expire()
}

// FullPeers returns the causes of the peers whose logs are full, or nil.
func (r *Reporter) FullPeers() map[machine.NodeID]string { return r.PeersWithoutRoom(0) }

// PeersWithoutRoom returns the causes of the peers that are full or have no room for commands
// of this size, or nil.
func (r *Reporter) PeersWithoutRoom(bytes int) map[machine.NodeID]string {
	if !r.anyShort.Load() {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.expire()
	var causes map[machine.NodeID]string
	for id, a := range r.short { // the order does not matter
		if a.fits(bytes) {
			continue
		}
		if causes == nil {
			causes = map[machine.NodeID]string{}
		}
		causes[id] = cmp.Or(a.Full, a.Short)
	}
	return causes
}

// SpendAtPeers counts admitted commands against the room of the peers that can store them,
// because a burst of commands can use that up before their next announcement.
func (r *Reporter) SpendAtPeers(bytes int) {
	if !r.anyShort.Load() {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, a := range r.short { // the order does not matter
		if a.fits(bytes) {
			a.Left -= int64(bytes)
		}
	}
}

func (a *announcement) fits(bytes int) bool { return a.Full == "" && a.Left >= int64(bytes) }

// expire forgets the announcements that were not repeated. mu is held.
func (r *Reporter) expire() {
	now := r.rt.Now()
	maps.DeleteFunc(r.short, func(_ machine.NodeID, a *announcement) bool { return now.Sub(a.received) > validity })
	r.anyShort.Store(len(r.short) > 0)
}
