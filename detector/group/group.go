package group

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/detector/quality"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Detector is a running member of a group. It is safe for concurrent use.
type Detector struct {
	rt         *sched.Scheduler
	host       *host.Host
	group      *host.Group
	interval   time.Duration
	begun      time.Time
	runner     *host.Runner
	book       *addressBook
	open       bool // new members may join
	heartbeats bool
	// background has the goroutines that maintain book.
	background sched.WaitGroup

	mu       sync.Mutex
	changes  []detector.Change // those that were not taken yet
	consumed bool              // the application reads changes
	members  int
	meter    quality.Meter[machine.NodeID]
	lives    map[machine.NodeID]uint32 // which the meter watches
	suspect  map[machine.NodeID]time.Duration
	// unaddressed has the changes to alive that wait for their members' addresses.
	unaddressed []withheld
	// view is at most an interval old, in an open group.
	view view
	// strangers has the number of greetings that each has yet to get.
	strangers map[machine.NodeID]int
	// rejection is why the seeds reject this member while it is alone, or nil.
	rejection error
	// more has a value if changes came since the last look.
	more chan struct{}
}

// maxLeaving limits concurrent calls of Leave.
const maxLeaving = 1024

// ErrClosed means that the member was closed or has left.
var ErrClosed = outcome.Closed("group: closed")

// Join starts a member. Its error lists every invalid field of c, or describes
// the problem with the data directory or the seeds. Join waits up to 5 s for a
// seed, and about as long again until that seed lists the member. A slow
// lookup of a name adds up to 35 s.
func Join(c Config) (*Detector, error) {
	configured, err := c.complete()
	if err != nil {
		return nil, err
	}
	h, err := host.Open(configured)
	if err != nil {
		return nil, fmt.Errorf("group: %w", err)
	}
	d, err := start(h, &c, configured.AnyPeer)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("group: %w", err), h.Close())
	}
	return d, nil
}

func start(h *host.Host, c *Config, open bool) (*Detector, error) {
	book, first := newAddressBook(h, c), len(h.Recorded()) == 0
	var list *memberList
	if open {
		var err error
		if list, err = book.bootstrap(c, first); err != nil {
			return nil, h.Retract(err)
		}
		c.Detection.Members = book.initialMembers(c, list)
	}
	d, err := newDetector(h, c, book, open)
	if err != nil {
		return nil, err
	}
	// An old copy of the data directory must not repeat an incarnation.
	if stored := d.group.Storage().(*detector.Storage); list != nil && list.Lives[c.ID] > stored.Life() {
		if err := stored.Add(detector.Life{Number: min(list.Lives[c.ID], detector.MaxLife)}); err != nil {
			return nil, err
		}
	}
	if err := d.group.Start(application{d.runner, d}); err != nil {
		return nil, err
	}
	if open {
		h.Serve(seedKind, d.serveSeed)
		d.background.Go(d.rt, d.maintain)
	}
	if len(c.Seeds) > 0 {
		c.Seeds = slices.Clone(c.Seeds)
		d.background.Go(d.rt, func() { d.reseed(c) })
	}
	if list != nil && list.Node != 0 {
		d.register(c, list)
	}
	return d, nil
}

// newDetector returns a member whose group has not started.
func newDetector(h *host.Host, c *Config, book *addressBook, open bool) (*Detector, error) {
	protocol, err := detector.New(c.Detection)
	if err != nil {
		return nil, err
	}
	const number = 1 // the only machine of this host
	g, err := h.Recover(host.GroupConfig{ID: number, Protocol: protocol, Codec: detector.Codec{}})
	if err != nil {
		return nil, err
	}
	rt := sched.Of(h)
	d := &Detector{
		rt: rt, host: h, group: g, interval: protocol.Interval(), begun: rt.Now(), runner: host.NewRunner(g, maxLeaving),
		book: book, open: open, heartbeats: c.Detection.Heartbeats != nil, strangers: map[machine.NodeID]int{}, members: len(c.Detection.Members),
		lives: map[machine.NodeID]uint32{}, suspect: map[machine.NodeID]time.Duration{}, more: make(chan struct{}, 1),
	}
	for _, id := range c.Detection.Members {
		if id != c.ID {
			d.watch(id, 1, 0)
		}
	}
	return d, nil
}

// Address returns the address of a member, or "" if it is not known yet.
func (d *Detector) Address(id machine.NodeID) string { return d.host.AddressOf(id) }

// Members returns this member's view of all members, including itself, sorted
// by ID. It fails with [ErrClosed] or the context's error.
func (d *Detector) Members(ctx context.Context) ([]detector.Member, error) {
	if err := d.group.AwaitCluster(ctx); err != nil {
		return nil, d.closed(err)
	}
	var members []detector.Member
	if err := d.group.Look(ctx, func(m machine.Machine) { members = m.(detector.Node).Members() }); err != nil {
		return nil, d.closed(err)
	}
	return members, nil
}

// Changes yields the pending changes, and then waits for more until ctx is done
// or the member is closed. Each change is yielded once. If many changes are
// pending, only the latest for each member is kept. In a group that members can
// join, a change to alive waits up to 30 s until [Detector.Address] has the
// address, and a later change of that member replaces it.
//
// If other members declared this member dead, Changes yields two changes about
// this member: dead, and then alive in a later incarnation.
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

// Quality returns this member's detection times and false positives. Declaring
// a member dead counts as a detection, or as a false positive if that member
// later refutes the declaration.
func (d *Detector) Quality() quality.Quality {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.meter.Quality(d.rt.Since(d.begun))
}

// Leave announces this member's departure, and closes the member. If ctx is
// done first, the others will declare the member dead instead.
func (d *Detector) Leave(ctx context.Context) error {
	if d.host.Internal(private.Key{}).Waiting() != nil {
		return d.Close() // no other member knows this one
	}
	// A member that is still starting rejects the request, and leaves silently.
	if call, err := d.runner.Start(host.Request{Op: detector.Leave{}}); err == nil {
		if _, err := call.Wait(ctx); errors.Is(err, machine.ErrUnknown) {
			return errors.Join(ctx.Err(), d.Close())
		}
	}
	return d.Close()
}

// Close stops the member without notifying the others, like a crash.
func (d *Detector) Close() error {
	defer d.background.Wait(d.rt)
	return d.host.Close()
}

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
