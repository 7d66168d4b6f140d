// Package fitness keeps a machine from running on a node that is unfit: its data
// directory is an old copy, or a majority refuses its connections.
//
// That applies only once the Guard is enforced. Raft and Multi-Paxos commit nothing alone,
// so they may keep running while they are refused.
package fitness

import (
	"fmt"
	"sync"

	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/internal/history"
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/machine"
)

// Reporter is the part of progress.Reporter that a Guard uses.
type Reporter interface {
	Enable()
	Lacks(seen control.Progress) bool
}

// Config connects a Guard to its host.
type Config struct {
	Identity identity.Identity
	History  *history.History
	Progress Reporter
	// Fail stops the host.
	Fail func(error)
}

// Guard is safe for concurrent use.
type Guard struct {
	config Config

	mu          sync.Mutex
	isolation   error
	enforced    bool
	servesAlone bool
}

// New returns a Guard that is not enforced.
func New(c Config) *Guard { return &Guard{config: c} }

// Enforce stops the host, now or later, as soon as its directory is known to be an old copy.
// With servesAlone, it also does so if a majority refuses the node. It returns the cause if
// it has stopped the host.
func (g *Guard) Enforce(servesAlone bool) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	wasEnforced := g.enforced
	g.enforced = true
	g.servesAlone = g.servesAlone || servesAlone
	if err := g.check(); err != nil {
		return err
	}
	if !wasEnforced {
		g.config.Progress.Enable()
	}
	return nil
}

// check stops the host if it is unfit, and returns the cause. The caller holds mu.
func (g *Guard) check() error {
	if !g.enforced {
		return nil
	}
	unfit := g.outdated()
	if unfit == nil && g.servesAlone {
		unfit = g.isolation
	}
	if unfit != nil {
		g.config.Fail(unfit)
	}
	return unfit
}

// SetIsolation records why a majority refuses the node, or nil if none does.
func (g *Guard) SetIsolation(why error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.isolation = why
	_ = g.check() // the host reports it
}

// Isolated reports whether the node is unfit for a reason that may pass.
func (g *Guard) Isolated() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.isolation != nil && g.outdated() == nil
}

// CheckProgress compares this node's log with what a peer has seen of it.
func (g *Guard) CheckProgress(peer machine.NodeID, seen control.Progress) {
	if g.hasUnnumberedRepair() {
		return
	}
	if !g.config.Progress.Lacks(seen) {
		return
	}
	g.config.History.MarkOutdated(peer)
	g.mu.Lock()
	defer g.mu.Unlock()
	_ = g.check() // the host reports it
}

// hasUnnumberedRepair reports whether release 7 or an earlier one has begun a new log in the
// directory. The peers cannot tell that log from the one before it.
func (g *Guard) hasUnnumberedRepair() bool {
	return g.config.Identity.Repaired && g.config.Identity.Repair == 0
}

// outdated returns an error if the data directory is known to be an old copy.
func (g *Guard) outdated() error {
	peer := g.config.History.Read().OutdatedBy
	if peer == 0 || g.hasUnnumberedRepair() {
		return nil
	}
	return fmt.Errorf("host: node %d is %w: it runs on an old copy of its data directory, "+
		"and lacks records that it had reported to node %d. "+
		`See "An old copy of a data directory" in docs/operate/failures.md`,
		g.config.Identity.Node, clusterid.ErrRejected, peer)
}
