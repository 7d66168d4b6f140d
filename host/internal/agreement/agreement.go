// Package agreement compares the settings of a host with those of its peers, and stores
// a group's settings once a majority has confirmed them.
//
// The host's own settings are sent in the handshake. Groups start later than
// connections, so their settings are announced in a message: by Require, and on each
// new connection.
package agreement

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"

	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/internal/lifecycle"
	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/host/internal/settings"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Config connects an Agreement to its host.
type Config struct {
	Self machine.NodeID
	// Nodes are the nodes of which a majority must confirm a group's settings.
	Nodes []machine.NodeID
	// Shared are the settings that this node sends in the handshake.
	Shared  settings.Values
	Store   *settings.Store
	Network control.Sender
	// Peers returns the nodes to which Require announces.
	Peers func() []machine.NodeID
	// Recorded returns the groups that have records in the log.
	Recorded func() []uint64
	Stopped  <-chan struct{}
	Logger   *slog.Logger
}

// Agreement is safe for concurrent use.
type Agreement struct {
	rt     *sched.Scheduler
	config Config

	// announcing makes announcements leave in order. The transport calls ForgetPeer
	// with its lock held, so nothing calls the transport with mu held.
	announcing sync.Mutex

	mu    sync.Mutex
	tally tally
	// changed is closed when the tally changes. It is nil if no goroutine has waited
	// since the last change.
	changed chan struct{}
}

// New returns an Agreement that knows no group and no peer.
func New(rt *sched.Scheduler, c Config) *Agreement {
	return &Agreement{rt: rt, config: c, tally: tally{
		self:      c.Self,
		own:       map[uint64]required{},
		announced: map[machine.NodeID]map[uint64]settings.Values{},
	}}
}

// Require declares the settings of a group, and announces them. It fails if other
// values are stored.
func (a *Agreement) Require(group uint64, list []settings.Setting) error {
	all, fixed := settings.ValuesOf(list)
	if err := a.declare(group, required{all: all, fixed: fixed}); err != nil {
		return fmt.Errorf("group %d: %w", group, err)
	}
	for _, peer := range a.config.Peers() {
		a.Announce(peer)
		a.logDifference(group, peer)
	}
	if slices.Contains(a.config.Recorded(), group) {
		return a.store(group)
	}
	return a.storeConfirmed()
}

func (a *Agreement) declare(group uint64, r required) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if err := settings.CompareStored(a.config.Store.Group(group), r.fixed); err != nil {
		return err
	}
	a.tally.own[group] = r
	return nil
}

// ForgetGroup undoes Require, but does not change the stored settings.
func (a *Agreement) ForgetGroup(group uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.tally.own, group)
}

// Confirm waits until the settings of a group are stored. It fails if too many nodes
// have other values.
func (a *Agreement) Confirm(ctx context.Context, group uint64) error {
	for {
		a.mu.Lock()
		stored := a.config.Store.Group(group) != nil && a.unstored(group) == nil
		confirmed, err := a.tally.verdict(group, a.config.Nodes)
		// The channel is taken under the same lock, so no later change is missed.
		if a.changed == nil {
			a.changed = make(chan struct{})
		}
		changed := a.changed
		a.mu.Unlock()

		switch {
		case stored:
			return nil
		case confirmed:
			return a.store(group)
		case err != nil:
			return fmt.Errorf("host: group %d: %w", group, err)
		}
		select {
		case <-sched.Case(a.rt, changed):
		case <-sched.Case(a.rt, a.config.Stopped):
			return lifecycle.ErrClosed
		case <-sched.Wait(a.rt, ctx.Done()):
			return fmt.Errorf("host: no majority of the nodes has confirmed the settings of group %d: %w",
				group, ctx.Err())
		}
	}
}

// notify wakes the callers of Confirm. The caller holds mu.
func (a *Agreement) notify() {
	if a.changed != nil {
		close(a.changed)
		a.changed = nil
	}
}

// Unconfirmed returns an error if a group has required settings that are not stored,
// and that no majority has confirmed.
func (a *Agreement) Unconfirmed(group uint64) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	confirmed, err := a.tally.verdict(group, a.config.Nodes)
	if confirmed || a.unstored(group) == nil {
		return nil
	}
	if err != nil {
		return err
	}
	return errors.New("no quorum: no majority of the nodes has confirmed the settings")
}

// Outvoted returns an error if a majority of nodes has announced other settings for a
// group.
func (a *Agreement) Outvoted(group uint64, nodes []machine.NodeID) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	var differences []error
	for _, id := range nodes {
		if err := a.tally.difference(group, id); err != nil {
			differences = append(differences, err)
		}
	}
	if 2*len(differences) <= len(nodes) {
		return nil
	}
	return errors.Join(differences...)
}

// Problems describes each difference between this node and a peer.
func (a *Agreement) Problems() []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	var problems []string
	for _, group := range slices.Sorted(maps.Keys(a.tally.own)) {
		for _, peer := range nodeset.Sorted(a.tally.announced) {
			if err := a.tally.difference(group, peer); err != nil {
				problems = append(problems, fmt.Sprintf("group %d: %v", group, err))
			}
		}
	}
	return problems
}

// unstored returns the fixed settings of a group, or nil if all of them are stored.
// The caller holds mu.
func (a *Agreement) unstored(group uint64) settings.Values {
	fixed := a.tally.own[group].fixed
	if a.config.Store.Group(group).Includes(fixed) {
		return nil
	}
	return fixed
}

// store stores the settings of a group.
func (a *Agreement) store(group uint64) error {
	a.mu.Lock()
	fixed := a.unstored(group)
	a.mu.Unlock()
	if fixed == nil {
		return nil
	}
	return a.config.Store.AddToGroup(group, fixed)
}

// storeConfirmed stores the settings of the groups that a majority has confirmed.
func (a *Agreement) storeConfirmed() error {
	var groups []uint64
	a.mu.Lock()
	for _, group := range slices.Sorted(maps.Keys(a.tally.own)) {
		if confirmed, _ := a.tally.verdict(group, a.config.Nodes); confirmed {
			groups = append(groups, group)
		}
	}
	a.mu.Unlock()

	var err error
	for _, group := range groups {
		err = errors.Join(err, a.store(group))
	}
	return err
}
