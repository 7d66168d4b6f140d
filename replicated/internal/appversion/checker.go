// Package appversion keeps a command from reaching a member whose application is
// too old for it. A [Checker] records a required version in the log once all members
// have announced it, which activates that version. An [Activator] has that done
// without a caller.
package appversion

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/backoff"
	"github.com/tenet-go/tenet/replicated/internal/compare"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// ErrVersion is replicated.ErrVersion.
var ErrVersion = errors.New("not all members run the required version")

// Error is the reason why a check has failed. It matches ErrVersion.
type Error string

func (e Error) Error() string { return string(e) }

// Unwrap returns ErrVersion.
func (Error) Unwrap() error { return ErrVersion }

// Entry returns the log entry that requires a version.
func Entry(version uint64) string {
	return string(rsm.RequireVersion{Version: version}.AppendTo(nil))
}

// Raise sets a to version, unless it is greater.
func Raise(a *atomic.Uint64, version uint64) {
	for {
		old := a.Load()
		if old >= version {
			return
		}
		if a.CompareAndSwap(old, version) {
			return
		}
	}
}

// Replicas is the part of a compare.Monitor that a Checker needs.
type Replicas interface {
	Poll(ctx context.Context, version uint64) (serial uint64, err error)
	Survey() compare.Survey
}

// Config configures a Checker.
type Config struct {
	Replicas Replicas
	// CatchUp waits until the node knows the members as of the call. Unless the node
	// is a witness, it must also have applied the log up to there.
	CatchUp func(context.Context) error
	// Propose makes one attempt to append an entry to the log.
	Propose func(ctx context.Context, entry string) (rsm.Outcome, error)
	// Witness reports whether this node is one, and so runs no application.
	Witness func() bool
	Stopped <-chan struct{}
}

// Checker checks the versions of the members. It is safe for concurrent use.
type Checker struct {
	rt       *sched.Scheduler
	config   Config
	required atomic.Uint64
}

// NewChecker returns a Checker that knows of no requirement.
func NewChecker(rt *sched.Scheduler, c Config) *Checker { return &Checker{rt: rt, config: c} }

// Required returns a version that the log is known to require.
func (c *Checker) Required() uint64 { return c.required.Load() }

// Observe records that the committed entries require a version.
func (c *Checker) Observe(version uint64) { Raise(&c.required, version) }

// Require returns nil once a committed entry requires at least this version. The
// error wraps an [Error] if a member is not known to run the version.
func (c *Checker) Require(ctx context.Context, version uint64) error {
	return c.require(ctx, version, func(context.Context) []machine.NodeID { return nil })
}

// exemption returns the members that need not have announced a version.
type exemption func(context.Context) []machine.NodeID

func (c *Checker) require(ctx context.Context, version uint64, exempt exemption) error {
	var retry backoff.Delay
	for c.Required() < version {
		// This node may be behind, and know neither the requirement nor the members.
		if err := c.config.CatchUp(ctx); err != nil {
			return err
		}
		if c.Required() >= version {
			return nil
		}
		if err := c.check(ctx, version, exempt); err != nil {
			return err
		}
		outcome, err := c.config.Propose(ctx, Entry(version))
		if outcome.Kind == rsm.Applied {
			// The outcome is the leader's. This node applies the entry later, or never.
			c.Observe(version)
			return nil
		}
		if err != nil {
			return err
		}
		if err := retry.Wait(ctx, c.rt, c.config.Stopped); err != nil {
			return err
		}
	}
	return nil
}

// check returns an error unless all members run at least this version.
func (c *Checker) check(ctx context.Context, version uint64, exemptions exemption) error {
	// Even if the poll is cut short, the error names the members that are behind.
	_, pollErr := c.config.Replicas.Poll(ctx, version)
	exempt := exemptions(ctx)
	reasons := obstacles(c.config.Replicas.Survey(), version, c.config.Witness(), exempt)
	if len(reasons) == 0 {
		return pollErr
	}
	err := Error(fmt.Sprintf("version %d of the application is not active: all members must run it, but %s",
		version, strings.Join(reasons, ", and ")))
	if pollErr != nil {
		return fmt.Errorf("%w: %w", err, pollErr)
	}
	return err
}

// obstacles returns the reasons why the log cannot require a version yet. witness
// means that this node is one. The exempt nodes need not have announced a version.
func obstacles(s compare.Survey, version uint64, witness bool, exempt []machine.NodeID) (reasons []string) {
	add := func(format string, args ...any) { reasons = append(reasons, fmt.Sprintf(format, args...)) }
	// A node that is no member may know none of the members.
	if _, member := replog.Find(s.Members.Members, s.Self.ID); !member {
		add("node %d cannot check that, because it is not a member", s.Self.ID)
	}
	if !witness && s.Self.Version < version {
		add("node %d runs version %d", s.Self.ID, s.Self.Version)
	}
	for _, p := range s.Peers {
		switch {
		case !p.Announced() && slices.Contains(exempt, p.ID):
		case !p.Announced():
			add("node %d has announced no version (it is down, or runs an older Tenet)", p.ID)
		case p.Version < version:
			add("node %d runs version %d", p.ID, p.Version)
		}
	}
	return reasons
}

func unannounced(s compare.Survey, id machine.NodeID) bool {
	return slices.ContainsFunc(s.Peers, func(p compare.Replica) bool { return p.ID == id && !p.Announced() })
}
