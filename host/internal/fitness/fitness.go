// Package fitness keeps a machine from running on a node that is unfit: its data
// directory is an old copy, or a majority refuses its connections.
//
// That applies only once the Guard is enforced. Raft and Multi-Paxos do not need it: they
// commit nothing alone, and check for lost data themselves.
package fitness

import (
	"cmp"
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

	mu       sync.Mutex
	unfit    error
	enforced bool
}

// New returns a Guard that is not enforced.
func New(c Config) *Guard { return &Guard{config: c} }

// Enforce stops the host, now or later, as soon as the node is unfit. It returns the
// cause if it has stopped the host.
func (g *Guard) Enforce() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.unfit != nil {
		g.config.Fail(g.unfit)
		return g.unfit
	}
	if !g.enforced {
		g.enforced = true
		g.config.Progress.Enable()
	}
	return nil
}

// SetIsolation records why a majority refuses the node, or nil if none does. An old copy
// stays unfit in either case.
func (g *Guard) SetIsolation(why error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.unfit = cmp.Or(g.outdated(), why)
	if g.unfit != nil && g.enforced {
		g.config.Fail(g.unfit)
	}
}

// Isolated reports whether the node is unfit for a reason that may pass.
func (g *Guard) Isolated() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.unfit != nil && g.outdated() == nil
}

// CheckProgress compares this node's log with what a peer has seen of it.
func (g *Guard) CheckProgress(peer machine.NodeID, seen control.Progress) {
	if g.config.Identity.Repaired {
		return // a repair begins a new log, and has informed the groups of their loss
	}
	if !g.config.Progress.Lacks(seen) {
		return
	}
	g.config.History.MarkOutdated(peer)
	g.SetIsolation(nil) // it finds the mark, which overrides any isolation
}

// outdated returns an error if the data directory is known to be an old copy.
func (g *Guard) outdated() error {
	peer := g.config.History.Read().OutdatedBy
	if peer == 0 || g.config.Identity.Repaired {
		return nil
	}
	return fmt.Errorf("host: node %d is %w: it runs on an old copy of its data directory, "+
		"and lacks records that it had reported to node %d. "+
		`See "An old copy of a data directory" in docs/operate/failures.md`,
		g.config.Identity.Node, clusterid.ErrRejected, peer)
}
