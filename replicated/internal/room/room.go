// Package room keeps a leader from accepting commands that the logs cannot store, for lack
// of disk space or file descriptors.
//
// The leader refuses a command if its own log is full, or if the voters with room for it
// are no quorum. A refusal is final, unless the leader is about to hand over to a voter
// with room. It does so only if that voter and a quorum have room for the command, so
// leadership does not circle among nodes that all fill up.
//
// Entries without data for the application may use the logs' reserves, because reads wait
// for some of them.
package room

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/shortage"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/lifecycle"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/view"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// A search for another leader is repeated after one election timeout. If it has failed,
// refusals are final for finalTimeouts of them, which covers the next search.
const finalTimeouts = 3

// Host is the part of hostapi.Host that knows the logs.
type Host interface {
	LogFull() error
	AdmitCommand(bytes int) error
	AdmitReserved(bytes int) error
	FullPeers() map[machine.NodeID]string
	PeersWithoutRoom(bytes int) map[machine.NodeID]string
	SpendAtPeers(bytes int)
}

// Config connects a Guard to its node.
type Config struct {
	Life   *lifecycle.Life
	Views  *view.Tracker
	Host   Host
	Logger *slog.Logger
	Group  uint64

	ElectionTimeout time.Duration
	// Majority means that a majority of the voters commits an entry. Other logs exclude a
	// member once its disk has stalled, so they continue while any voter has room.
	Majority  bool
	Connected func(machine.NodeID) bool
	// HandOver transfers leadership to a voter with room, and reports whether it has.
	// lacking is a result of Host.PeersWithoutRoom.
	HandOver func(ctx context.Context, lacking map[machine.NodeID]string) bool
	// Compact takes a snapshot, if that may shorten the log.
	Compact func() error
}

// Guard is safe for concurrent use, except for Check.
type Guard struct {
	rt     *sched.Scheduler
	config Config

	// compacted means that Check has reacted since the log became full.
	compacted bool

	mu        sync.Mutex
	searching bool
	// failed is when the last search for another leader has failed, or zero.
	failed time.Time
}

// New returns a Guard.
func New(rt *sched.Scheduler, c Config) *Guard { return &Guard{rt: rt, config: c} }

// Refuses reports whether the log must not get these entries, and with which outcome. It
// does not block. Without a shortage, it takes no lock.
func (g *Guard) Refuses(entries []string) (_ rsm.Outcome, refused bool) {
	bytes := 0
	for _, e := range entries {
		bytes += len(e)
	}
	outcome, refused := g.refuses(entries, bytes)
	if !refused {
		// Only now, or the retry of a refused command would find its own room taken.
		g.config.Host.SpendAtPeers(bytes)
	}
	return outcome, refused
}

func (g *Guard) refuses(entries []string, bytes int) (_ rsm.Outcome, refused bool) {
	host := g.config.Host
	own := host.LogFull()
	peers := host.PeersWithoutRoom(bytes)
	if own == nil && peers == nil {
		own = host.AdmitCommand(bytes) // a large command may not fit although the log is not full
		if own == nil {
			return rsm.Outcome{}, false
		}
	}

	v := g.config.Views.Current()
	if !v.Leads() {
		return rsm.Outcome{}, false // the log refuses them, and the next leader may have room
	}
	if len(entries) == 1 && mayUseReserve(entries[0]) && host.AdmitReserved(bytes) == nil {
		return rsm.Outcome{}, false
	}
	if why := g.lacksQuorum(v, own, peers); why != "" {
		return proposal.LogFull(why), true
	}
	if own == nil {
		own = host.AdmitCommand(bytes)
	}
	if own == nil {
		return rsm.Outcome{}, false
	}
	if !g.config.Majority {
		return rsm.Outcome{}, false // the log stalls in the end, and another member takes over
	}
	// The first count may have included this node. No other leader could count it.
	if why := g.lacksQuorum(v, own, peers); why != "" {
		return proposal.LogFull(why), true
	}
	if g.handsOver(peers) {
		return rsm.Outcome{Kind: rsm.NotApplied}, true // the session retries
	}
	return proposal.LogFull(describe(v.Self, own.Error())), true
}

// mayUseReserve reports whether an entry has no data for the application: it is a node's
// own, a fence, a probe, or a client's check of its session.
func mayUseReserve(entry string) bool {
	if len(entry) > proposal.Overhead {
		return false
	}
	c, isCommand := proposal.Command(entry)
	return isCommand && c.Data == "" || proposal.IsControl(entry)
}

// lacksQuorum describes the full logs if too few voters are left without them, and returns
// "" otherwise. A voter that is only unreachable is no reason to refuse a command.
func (g *Guard) lacksQuorum(v *view.View, own error, peers map[machine.NodeID]string) string {
	var causes []string
	voters, withRoom := 0, 0
	for _, m := range v.Members {
		if m.Kind == replog.Learner {
			continue
		}
		voters++
		cause := peers[m.ID]
		if m.Kind == replog.Witness { // it stores no data, so the size of a command does not matter
			cause = g.config.Host.FullPeers()[m.ID]
		}
		switch {
		case m.ID == v.Self && own != nil:
			causes = append(causes, describe(m.ID, own.Error()))
		case cause != "":
			causes = append(causes, describe(m.ID, cause))
		case m.ID == v.Self || g.config.Connected(m.ID):
			withRoom++
		}
	}
	needed := 1
	if g.config.Majority {
		needed = voters/2 + 1
	}
	if withRoom >= needed {
		return ""
	}
	return strings.Join(causes, "; ")
}

func describe(id machine.NodeID, cause string) string { return fmt.Sprintf("node %d: %s", id, cause) }

// handsOver starts a search for another leader if one is due, and reports whether a
// command should wait for its result. Only a command starts it, so a quiet group stays quiet.
func (g *Guard) handsOver(lacking map[machine.NodeID]string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	sinceFailure := g.rt.Since(g.failed)
	if !g.searching && sinceFailure >= g.config.ElectionTimeout && g.config.Life.BeginTask() {
		g.searching = true
		g.rt.Go(func() { g.search(lacking) })
	}
	return sinceFailure >= finalTimeouts*g.config.ElectionTimeout
}

func (g *Guard) search(lacking map[machine.NodeID]string) {
	defer g.config.Life.EndTask()
	done := g.config.HandOver(g.config.Life.Running(), lacking)
	g.mu.Lock()
	defer g.mu.Unlock()
	g.searching = false
	g.failed = time.Time{}
	if !done {
		g.failed = g.rt.Now()
	}
}

// Problem returns why this node refuses commands although its own log has room, or nil.
func (g *Guard) Problem() error {
	v := g.config.Views.Current()
	peers := g.config.Host.FullPeers()
	if peers == nil || !v.Leads() || g.config.Host.LogFull() != nil {
		return nil
	}
	if why := g.lacksQuorum(v, nil, peers); why != "" {
		return shortage.Refusal(why)
	}
	return nil
}

// Check takes one snapshot when the log has become full. No further command would make one
// due, and it may let the log recycle its segments. Call it regularly, from one goroutine.
func (g *Guard) Check() {
	full := g.config.Host.LogFull() != nil
	due := full && !g.compacted
	g.compacted = full
	if !due {
		return
	}
	g.config.Life.Go(func() {
		if err := g.config.Compact(); err != nil {
			g.config.Logger.Info("a snapshot could not make room in the log", "group", g.config.Group, "error", err)
		}
	})
}
