// Package handover transfers leadership away from a node that is closing, whose
// application cannot keep up, or whose log is full.
package handover

import (
	"context"
	"log/slog"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/peers"
	"github.com/tenet-go/tenet/replicated/internal/view"
	"github.com/tenet-go/tenet/rsm/replog"
)

var markRelieved = sched.NewMark("replicated: a slow leader transfers leadership")

// Config connects a Handover to its node.
type Config struct {
	Views  *view.Tracker
	Peers  peers.Host
	Logger *slog.Logger
	Group  uint64
	// Transfer requests a transfer to a node, or to any if to is 0, and waits for the
	// log's response.
	Transfer func(ctx context.Context, to machine.NodeID) (replog.Answer, error)
	// Applied returns this node's applied index.
	Applied func() uint64
	// AppliedBy requests that of another member. It returns 0 if that member does not
	// respond or is paused.
	AppliedBy func(machine.NodeID) uint64
	// RoomyAppliedBy is AppliedBy, but also returns 0 if that member's log is full.
	RoomyAppliedBy func(machine.NodeID) uint64
}

// Handover is safe for concurrent use.
type Handover struct {
	rt     *sched.Scheduler
	config Config
}

// New returns a Handover.
func New(rt *sched.Scheduler, c Config) *Handover { return &Handover{rt: rt, config: c} }

// ToAny transfers leadership if this node is the leader, which saves the others an
// election timeout. A failure costs only that timeout, so it is only logged.
func (h *Handover) ToAny(ctx context.Context) {
	v := h.config.Views.Current()
	if !v.Leads() || len(v.Members) == 1 {
		return
	}
	answer, err := h.config.Transfer(ctx, 0)
	switch {
	case err != nil:
		h.config.Logger.Info("leadership transfer failed", "error", err)
	case answer.Outcome != replog.Done:
		h.config.Logger.Info("leadership transfer failed: no other node took over in time")
	}
}

// ToFaster transfers leadership to the voter that has applied most, if that is
// clearly ahead of this node. The caller retries after a failure.
func (h *Handover) ToFaster(ctx context.Context, committed uint64) {
	best, theirs := h.fastestVoter(h.config.AppliedBy)
	own := h.config.Applied() // only now, because the search takes time
	if !clearlyAhead(theirs, own, committed) {
		return
	}
	h.config.Logger.Warn("the leader's application is behind, so leadership is transferred",
		"group", h.config.Group, "to", best, "applied", own, "committed", committed)
	h.rt.Reach(markRelieved)
	_, _ = h.config.Transfer(ctx, best)
}

// ToRoomier transfers leadership to a voter that confirms that it has room, and reports
// whether it has. Without such a voter, this node stays the leader, and serves reads.
//
// It skips the voters in lacking, which have no room for the command that this node has
// refused. They would pass leadership back.
func (h *Handover) ToRoomier(ctx context.Context, lacking map[machine.NodeID]string) bool {
	best, _ := h.fastestVoter(func(id machine.NodeID) uint64 {
		if lacking[id] != "" {
			return 0
		}
		return h.config.RoomyAppliedBy(id)
	})
	if best == 0 {
		return false
	}
	h.config.Logger.Warn("the leader's log is full, so leadership is transferred", "group", h.config.Group, "to", best)
	answer, err := h.config.Transfer(ctx, best)
	return err == nil && answer.Outcome == replog.Done
}

// fastestVoter returns the other voter with the highest applied index, or 0.
func (h *Handover) fastestVoter(appliedBy func(machine.NodeID) uint64) (best machine.NodeID, highest uint64) {
	v := h.config.Views.Current()
	for _, m := range v.Members {
		if m.Kind != replog.Voter || m.ID == v.Self {
			continue
		}
		if !peers.Reachable(h.config.Peers, m) {
			continue
		}
		if applied := appliedBy(m.ID); applied > highest {
			best = m.ID
			highest = applied
		}
	}
	return best, highest
}

// clearlyAhead reports whether another node has at most half of this node's backlog.
// So nodes that are equally slow do not pass leadership around.
func clearlyAhead(theirs, own, committed uint64) bool {
	return theirs > own && 2*theirs >= own+committed
}
