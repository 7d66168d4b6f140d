package group

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/detector/quality"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Detector is a member of a group. Its methods may be called by several
// goroutines at once.
type Detector struct {
	rt       *sched.Scheduler
	host     *host.Host
	group    *host.Group
	interval time.Duration
	begun    time.Time
	runner   *host.Runner

	mu      sync.Mutex
	changes []detector.Change // those that were not taken yet
	members int
	meter   quality.Meter[machine.NodeID]
	lives   map[machine.NodeID]uint32 // which the meter watches
	suspect map[machine.NodeID]time.Duration
	// more has a value if changes came since the last look.
	more chan struct{}
}

// maxLeaving limits concurrent calls of Leave.
const maxLeaving = 1024

// ErrClosed means that the member was closed or has left.
var ErrClosed = outcome.Closed("group: closed")

// Join starts a member. The error lists all that is wrong with the configuration,
// or says what is wrong with the folder.
func Join(c Config) (*Detector, error) {
	configured, protocol, err := c.complete()
	if err != nil {
		return nil, err
	}
	h, err := host.Open(configured)
	if err != nil {
		return nil, fmt.Errorf("group: %w", err)
	}
	const number = 1 // the only machine of this host
	g, err := h.Recover(host.GroupConfig{ID: number, Protocol: protocol, Codec: detector.Codec{}})
	if err != nil {
		return nil, errors.Join(fmt.Errorf("group: %w", err), h.Close())
	}
	rt := sched.Of(h)
	d := &Detector{
		rt: rt, host: h, group: g, interval: protocol.Interval(), begun: rt.Now(), runner: host.NewRunner(g, maxLeaving), members: len(c.Peers),
		lives: map[machine.NodeID]uint32{}, suspect: map[machine.NodeID]time.Duration{}, more: make(chan struct{}, 1),
	}
	for _, id := range slices.Sorted(maps.Keys(c.Peers)) {
		if id != c.ID {
			d.watch(id, 1, 0)
		}
	}
	if err := g.Start(application{d.runner, d}); err != nil {
		return nil, errors.Join(fmt.Errorf("group: %w", err), h.Close())
	}
	return d, nil
}

// Members returns what this member thinks of all, itself among them, in the
// order of their numbers. It fails with ErrClosed, or with the error of the
// context.
func (d *Detector) Members(ctx context.Context) ([]detector.Member, error) {
	var members []detector.Member
	if err := d.group.Look(ctx, func(m machine.Machine) { members = m.(detector.Node).Members() }); err != nil {
		return nil, d.closed(err)
	}
	return members, nil
}

// Changes yields the changes since the last call, and then waits for more until
// the context ends or the member is closed. Each change is yielded once. If many
// wait, only the last one of each member is kept.
//
// A change about this member itself says that others took it for dead, and then
// that it has contradicted.
func (d *Detector) Changes(ctx context.Context) iter.Seq[detector.Change] {
	return func(yield func(detector.Change) bool) {
		for {
			change, ok := d.take()
			if ok {
				if !yield(change) {
					return
				}
				continue
			}
			select {
			case <-sched.Case(d.rt, d.more):
			case <-sched.Case(d.rt, d.group.Stopped()):
				if d.waiting() == 0 {
					return
				}
			case <-sched.Wait(d.rt, ctx.Done()):
				return
			}
		}
	}
}

// Quality returns how well this member has known which others run: its mistakes,
// and how long crashes took to be detected. A member counts as detected when it is
// taken for dead, and as a mistake if it contradicts after that.
func (d *Detector) Quality() quality.Quality {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.meter.Quality(d.rt.Since(d.begun))
}

// Leave tells the others that this member leaves, and closes it. If the context
// ends before, the others will take it for dead.
func (d *Detector) Leave(ctx context.Context) error {
	// A member that has not begun refuses the request, and leaves silently.
	if call, err := d.runner.Start(host.Request{Op: detector.Leave{}}); err == nil {
		if _, err := call.Wait(ctx); errors.Is(err, machine.ErrUnknown) {
			return errors.Join(ctx.Err(), d.Close())
		}
	}
	return d.Close()
}

// Close stops the member without a word, as a crash does.
func (d *Detector) Close() error { return d.host.Close() }

// closed returns the error for one of the host, which may have failed.
func (d *Detector) closed(err error) error {
	if !errors.Is(err, host.ErrClosed) {
		return err
	}
	if failure := d.host.Err(); !errors.Is(failure, host.ErrClosed) {
		return fmt.Errorf("%w: %w", ErrClosed, failure)
	}
	return ErrClosed
}
