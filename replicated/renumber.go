package replicated

import (
	"context"
	"errors"
	"time"

	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/replicated/internal/guard"
	"github.com/tenet-go/tenet/replicated/internal/parts"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/renumber"
	"github.com/tenet-go/tenet/rsm"
)

// Renumberer is implemented by applications that issue monotonic numbers, such
// as revisions or fencing tokens. A cluster created by Restore or Recover may
// not know the latest numbers issued, and without Renumber would issue them
// again.
type Renumberer interface {
	// Renumber skips all numbers that the lost cluster may have issued. Like
	// Apply, it is called at the same log position on all replicas, before the
	// restored cluster serves a command or read. origin identifies the backup
	// or recovery, and now is the wall clock time of one node.
	//
	// Renumber is called again whenever one of the initial members starts. The
	// application must store origin, include it in snapshots, and ignore later
	// calls with the same origin.
	Renumber(origin string, now time.Time)
}

// guardedRenumberer keeps a panic in Renumber from being blamed on Apply.
type guardedRenumberer struct {
	guard *guard.Guard
	app   Renumberer
}

func (r guardedRenumberer) Renumber(origin string, now time.Time) {
	err := r.guard.Change(guard.Renumber, func() error {
		r.app.Renumber(origin, now)
		return nil
	})
	if e, panicked := errors.AsType[*PanicError](err); panicked {
		panic(describedPanic{e}) // the applier stops the node
	}
}

func (n *Node) newRenumberGate() *renumber.Gate {
	var app Renumberer
	if r, ok := n.app.(Renumberer); ok {
		app = guardedRenumberer{n.guard, r}
	}
	return renumber.New(n.rt, renumber.Config{
		App:      app,
		Identity: n.identity(),
		Time:     n.renumberTime(),
		Delay:    n.renumberDelay(),
		Stopped:  n.life.Open().Done(),
		Logger:   n.config.Logger,
		Propose:  n.proposeRenumbering,
		Explain:  n.leaderless,
	})
}

// shortNumberer is one of Tenet's own applications. It keeps its numbers short, by
// choosing the time that Renumber gets on all replicas, in milliseconds of Unix time.
type shortNumberer interface {
	RenumberTime(_ private.Key, now uint64) uint64
}

// renumberTime returns nil if Renumber gets the wall clock.
func (n *Node) renumberTime() func(uint64) uint64 {
	app, ok := n.app.(shortNumberer)
	if !ok || !datadir.AllowsShortNumbers(n.identity().Origin) {
		return nil
	}
	return func(now uint64) uint64 {
		// The application looks at its numbers, and is empty until the applier has
		// restored the snapshot. The wait fails only on a node that has stopped, whose
		// proposal fails too, or on a witness, which never has a state.
		_ = n.applier.AwaitAbove(context.Background(), 0)
		return app.RenumberTime(private.Key{}, now)
	}
}

// delayer is Tenet's lock service, whose earlier holders must expire first.
type delayer interface {
	RenumberDelay(_ private.Key, origin string) time.Duration
	// InitDelay is creation.Rule.Delay.
	InitDelay(private.Key) time.Duration
}

// findDelayers is called before the application runs, and after each Restore, which may
// have replaced its fields.
func (n *Node) findDelayers() { n.delayers.Store(new(parts.Find[delayer](n.app))) }

// renumberDelay returns nil if the application needs no delay.
func (n *Node) renumberDelay() func() time.Duration {
	n.findDelayers()
	if len(*n.delayers.Load()) == 0 {
		return nil
	}
	origin := n.identity().Origin
	return func() (longest time.Duration) {
		for _, locks := range *n.delayers.Load() {
			longest = max(longest, locks.RenumberDelay(private.Key{}, origin))
		}
		return longest
	}
}

// initDelay returns how long an init must wait for the sake of an application.
func initDelay(app rsm.StateMachine) (longest time.Duration) {
	for _, locks := range parts.Find[delayer](app) {
		longest = max(longest, locks.InitDelay(private.Key{}))
	}
	return longest
}

// proposeRenumbering is proposeOnce for the one entry that the gate does not hold back.
func (n *Node) proposeRenumbering(entry string) (rsm.Outcome, error) {
	ctx := context.Background()
	v, err := n.views.AwaitLeaderUngated(ctx)
	if err != nil {
		return rsm.Outcome{Kind: rsm.NotApplied}, err
	}
	return n.proposer.ProposeIn(ctx, v, entry, proposal.Priority{}, nil)
}
