package appversion

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/compare"
	"github.com/tenet-go/tenet/replicated/internal/view"
	"github.com/tenet-go/tenet/rsm/replog"
)

// ActivatorConfig connects an Activator to its node.
type ActivatorConfig struct {
	GroupID uint64
	Logger  *slog.Logger
	// Version is that of this node's application.
	Version uint64
	Checker *Checker
	Views   *view.Tracker
	// IsUnused reports whether no client has registered in the entries that this node has
	// applied. It is nil for an application whose new logs begin with version 0.
	IsUnused func() bool
	// Sleep waits for an election timeout. It returns false if the node stops.
	Sleep func() bool
}

// Activator activates the version of its node without a caller: in a new log, or once all
// members run that version. Only the leader acts. It is safe for concurrent use.
type Activator struct {
	config ActivatorConfig
	// founded means that Found has nothing more to do.
	founded atomic.Bool
}

// NewActivator returns an Activator.
func NewActivator(c ActivatorConfig) *Activator { return &Activator{config: c} }

func (a *Activator) isActive() bool { return a.config.Checker.Required() >= a.config.Version }

// IsFounding reports whether the first client has to wait for Found.
func (a *Activator) IsFounding() bool {
	if a.config.IsUnused == nil || a.founded.Load() {
		return false
	}
	return a.config.IsUnused() && !a.isActive()
}

// Found lets a new log begin with this version. Otherwise every new cluster, also that of
// a test, would have the bugs of all earlier versions until an operator acted.
func (a *Activator) Found(ctx context.Context) {
	defer a.founded.Store(true)
	for a.IsFounding() {
		v := a.config.Views.Current()
		if v.Leads() {
			a.foundAsLeader(ctx)
			return
		}
		if !a.config.Views.AwaitChange(ctx, v) {
			return
		}
	}
}

func (a *Activator) foundAsLeader(ctx context.Context) {
	checker := a.config.Checker
	// After a restart, a log looks unused until it is applied again.
	err := checker.config.CatchUp(ctx)
	if err != nil || !a.IsFounding() {
		return
	}
	err = checker.require(ctx, a.config.Version, func(context.Context) []machine.NodeID {
		return silentMinority(checker.config.Replicas.Survey())
	})
	// Founders with different builds must still serve. Any other error means that the
	// node stops.
	if errors.Is(err, ErrVersion) {
		a.config.Logger.Warn(`the new cluster begins with an earlier version of the application: `+
			`run "tenet node activate" when all members run this one`, "group", a.config.GroupID, "error", err)
	}
}

// silentMinority returns the members that have announced no version, if the other voters
// are a majority. An unused log need not wait for them: they have nothing to lose, and one
// with a lower version stops before the first command.
func silentMinority(s compare.Survey) (silent []machine.NodeID) {
	voters, silentVoters := 0, 0
	for _, m := range s.Members.Members {
		isSilent := unannounced(s, m.ID)
		if isSilent {
			silent = append(silent, m.ID)
		}
		if m.Kind == replog.Learner {
			continue
		}
		voters++
		if isSilent {
			silentVoters++
		}
	}
	if 2*silentVoters >= voters {
		return nil
	}
	return silent
}

// Follow tries once per election timeout to activate this version, until it is active.
func (a *Activator) Follow(ctx context.Context) {
	for !a.isActive() && a.config.Sleep() {
		if !a.config.Views.Current().Leads() {
			continue
		}
		// It is normal that this fails during a rolling deploy. The status shows the
		// versions of the members.
		_ = a.config.Checker.Require(ctx, a.config.Version)
	}
}
