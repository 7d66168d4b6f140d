package discovery

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/balance"
	"github.com/tenet-go/tenet/internal/callback"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
)

// Probe returns nil if a server whose registration has expired still serves, as
// [balance.HTTPProbe] does. It is called concurrently, about once a second for each
// such server, and must return when ctx is done, which is after 2 s. A panic is
// logged to slog.Default(), and counts as a failure.
//
// The server's response must not depend on the store or on [Registration.Err]. If
// another service can get the address of a dead server, check who responds.
type Probe func(ctx context.Context, b balance.Backend) error

const (
	probeInterval = time.Second
	probeTimeout  = 2 * time.Second
)

// ErrExpired reports that a client uses a server whose registration has expired.
// The server is probably partitioned from the store.
var ErrExpired = errors.New("the registration has expired")

// FollowBackends is like [Follow] for the servers under a prefix, sorted by key. A
// backend without an address is an invalid value.
//
// If probe is not nil, the lists also have the expired servers of
// [RegisterWithGrace] whose last probe succeeded. Their grace begins when this
// client sees that they have expired. An error that matches [ErrExpired] reports
// each of them once. Another error reports once why a server fails its probes.
func FollowBackends(ctx context.Context, store kv.Source, prefix string, probe Probe) iter.Seq2[[]balance.Backend, error] {
	return func(yield func([]balance.Backend, error) bool) {
		if probe != nil {
			newProber(store, prefix, probe).run(ctx, yield)
			return
		}
		for backends, err := range followPrefix(ctx, store, prefix, decodeBackend) {
			var list []balance.Backend
			if err == nil {
				list = sortedByKey(backends)
			}
			if !yield(list, err) {
				return
			}
		}
	}
}

// prober is one run of FollowBackends with a probe. Its goroutines only wait for
// the store and the probes. They send what they learn to run, which owns the state.
type prober struct {
	rt     *sched.Scheduler
	store  kv.Source
	prefix string
	probe  Probe
	panics callback.Panics

	// A sender takes the slot first, so that events has room.
	events chan event
	slot   chan struct{}

	servers servers
	probes  map[string]runningProbe
}

type runningProbe struct {
	server *expiredServer
	stop   context.CancelFunc
}

// event changes the state, and may return an error for the caller.
type event func() error

func newProber(store kv.Source, prefix string, probe Probe) *prober {
	return &prober{
		rt: sched.Of(store), store: store, prefix: prefix, probe: probe,
		events: make(chan event, 1), slot: make(chan struct{}, 1),
		servers: servers{expired: map[string]*expiredServer{}},
		probes:  map[string]runningProbe{},
	}
}

func (p *prober) run(ctx context.Context, yield func([]balance.Backend, error) bool) {
	ctx, cancel := context.WithCancel(ctx)
	var followers sched.WaitGroup
	defer followers.Wait(p.rt)
	defer cancel()
	followers.Go(p.rt, func() { p.followRegistrations(ctx) })
	followers.Go(p.rt, func() { p.followRecords(ctx) })

	var inUse []balance.Backend // nil before the first list
	for {
		if err := p.next(ctx); err != nil {
			if !yield(nil, err) || closed(err) || errors.Is(err, ctx.Err()) {
				return
			}
		}
		// Without the registrations, every server would seem to have expired.
		if p.servers.registered == nil {
			continue
		}
		p.servers.update(inUse)
		p.updateProbes(ctx)

		list := p.servers.list()
		// A client that starts during a partition must not begin with an empty pool.
		if inUse == nil && len(list) == 0 && !p.servers.isComplete() {
			continue
		}
		if inUse != nil && slices.Equal(list, inUse) {
			continue
		}
		inUse = list
		if !yield(slices.Clone(list), nil) {
			return
		}
	}
}

// next waits for an event, and applies it.
func (p *prober) next(ctx context.Context) error {
	select {
	case apply := <-sched.Case(p.rt, p.events):
		<-sched.Wait(p.rt, p.slot)
		return apply()
	case <-sched.Wait(p.rt, ctx.Done()):
		return fmt.Errorf("discovery: follow %.100q: %w", p.prefix, ctx.Err())
	}
}

func (p *prober) send(ctx context.Context, e event) {
	select {
	case sched.Slot(p.rt, p.slot) <- struct{}{}:
		p.events <- e
	case <-sched.Wait(p.rt, ctx.Done()):
	}
}

func (p *prober) followRegistrations(ctx context.Context) {
	for registered, err := range followPrefix(ctx, p.store, p.prefix, decodeRegisteredServer) {
		// The empty prefix covers the records too.
		if invalid, ok := errors.AsType[*ValueError](err); ok && strings.HasPrefix(invalid.Key, GracePrefix) {
			continue
		}
		p.send(ctx, func() error {
			if err == nil {
				p.servers.registered = registered
			}
			return err
		})
	}
}

func (p *prober) followRecords(ctx context.Context) {
	for records, err := range followPrefix(ctx, p.store, GracePrefix+p.prefix, decodeGraceRecord) {
		p.send(ctx, func() error {
			if err == nil {
				p.servers.records = records
			}
			return err
		})
	}
}

// updateProbes starts to probe the servers that have just expired, and stops for
// those whose grace is over.
func (p *prober) updateProbes(ctx context.Context) {
	for _, name := range slices.Sorted(maps.Keys(p.probes)) {
		running := p.probes[name]
		if running.server.isOver {
			running.stop()
			delete(p.probes, name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(p.servers.expired)) {
		e := p.servers.expired[name]
		if _, isRunning := p.probes[name]; isRunning || e.isOver {
			continue
		}
		probing, stop := context.WithCancel(ctx)
		p.probes[name] = runningProbe{e, stop}
		p.rt.Go(func() { p.keepProbing(probing, name, e) })
		// The grace ends on time even if a probe does not return.
		p.rt.Go(func() { p.endGrace(probing, e) })
	}
}

func (p *prober) keepProbing(ctx context.Context, name string, e *expiredServer) {
	for {
		limited, cancel := p.rt.WithTimeout(ctx, probeTimeout)
		err := callback.Run("Probe", func() error { return p.probe(limited, e.Backend) })
		cancel()
		p.panics.Note(slog.Default(), p.rt.Now(), err)
		p.send(ctx, func() error { return p.probed(name, e, err) })
		if !pause(ctx, p.rt, probeInterval) {
			return
		}
	}
}

// reportedResult is the success, and the failure, of a server's probes that is
// reported. It is not the first: the two keys have separate watches, so a server
// that registers or deregisters can seem expired for a moment.
const reportedResult = 2

// probed records the result of a probe. It reports once that a server is kept, and
// once that it is not.
func (p *prober) probed(name string, e *expiredServer, result error) error {
	e.wasProbed = true
	e.responds = result == nil
	if e.isOver {
		return nil
	}
	if result != nil {
		e.failures++
		if e.failures != reportedResult {
			return nil
		}
		// The result is not wrapped, or it could be taken for an error of the store.
		return fmt.Errorf("discovery: %.100q has expired, and is not used while its probe fails: %s: if the server is running, check the probe",
			p.prefix+name, fmt.Sprint(result))
	}
	e.successes++
	if e.successes != reportedResult {
		return nil
	}
	return fmt.Errorf("discovery: %.100q: %w, but %.100s responds and stays in use for at most %v: check its connection to the store",
		p.prefix+name, ErrExpired, e.Backend.Address, e.Grace)
}

func (p *prober) endGrace(ctx context.Context, e *expiredServer) {
	select {
	case <-sched.Case(p.rt, p.rt.After(e.Grace)):
		p.send(ctx, func() error {
			e.isOver = true
			return nil
		})
	case <-sched.Wait(p.rt, ctx.Done()):
	}
}
