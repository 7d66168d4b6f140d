package compare

import (
	"context"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

const (
	// pollsPerTimeout is how often Await polls the peers in an election timeout.
	pollsPerTimeout = 2
	// silentPolls is how many polls a peer may miss, those of three election timeouts.
	silentPolls = 3 * pollsPerTimeout
	// pollTimeouts is for how many election timeouts Poll waits.
	pollTimeouts = 2
)

// Survey is a copy of the latest announcements.
type Survey struct {
	Members replog.Membership
	Self    Replica
	// Peers are the other members that apply entries, sorted by ID.
	Peers []Replica
}

// Replica is a node in a Survey.
type Replica struct {
	ID machine.NodeID
	Announcement
	// Echo is the serial of the latest request that the peer has responded to.
	Echo uint64
	// Unreachable means that the peer is disconnected, or has been silent for three
	// election timeouts. Only Await sets it.
	Unreachable bool
}

// Survey returns what is known, without polling the peers.
func (m *Monitor) Survey() Survey {
	c := m.lock()
	defer m.mu.Unlock()
	return c.survey()
}

func (c *comparer) survey() Survey {
	peers := make([]Replica, len(c.peers))
	for i, p := range c.peers {
		peers[i] = Replica{ID: p.id, Announcement: p.Announcement, Echo: p.echo}
	}
	return Survey{Members: c.members, Self: Replica{ID: c.id, Announcement: c.self}, Peers: peers}
}

// Poll requests the announcements of all peers, and waits for them for up to two
// election timeouts. It does not wait for an unreachable peer that has announced at
// least this version. A peer has responded if its Echo exceeds serial.
func (m *Monitor) Poll(ctx context.Context, version uint64) (serial uint64, err error) {
	deadline := m.rt.Now().Add(pollTimeouts * m.config.ElectionTimeout)
	c := m.lock()
	serial = c.serial
	m.mu.Unlock()
	err = m.Await(ctx, func(s Survey) bool {
		return s.complete(serial, version) || !m.rt.Now().Before(deadline)
	})
	return serial, err
}

// complete reports whether Poll has no peer to wait for.
func (s Survey) complete(serial, version uint64) bool {
	for _, p := range s.Peers {
		if p.Echo > serial {
			continue
		}
		if !p.Unreachable {
			return false
		}
		// The peer may be restarting with a later version.
		if !p.Announced() || p.Version < version {
			return false
		}
	}
	return true
}

// Await polls the peers twice in each election timeout. It calls done after each
// poll and each message, until done returns true.
func (m *Monitor) Await(ctx context.Context, done func(Survey) bool) error {
	ticker := m.rt.NewTicker(m.config.ElectionTimeout / pollsPerTimeout)
	defer ticker.Stop()
	var polls recentPolls
	due := true
	for {
		survey, changed := m.surveyReachable(&polls, due)
		if done(survey) {
			return nil
		}
		select {
		case <-sched.Case(m.rt, changed):
			due = false
		case <-sched.Case(m.rt, ticker.C):
			due = true
		case <-sched.Case(m.rt, ctx.Done()):
			return ctx.Err()
		case <-sched.Wait(m.rt, m.config.Stopped):
			return m.config.Err()
		}
	}
}

// recentPolls has the serials that preceded the latest polls, the oldest first. It
// begins with zeros, so no peer counts as silent before enough polls were sent.
type recentPolls [silentPolls]uint64

func (r *recentPolls) add(serial uint64) {
	copy(r[:], r[1:])
	r[len(r)-1] = serial
}

// surveyReachable polls the peers if that is due. It returns a survey that marks the
// unreachable ones, and a channel that is closed when the survey is out of date.
func (m *Monitor) surveyReachable(polls *recentPolls, due bool) (Survey, <-chan struct{}) {
	connections := m.config.Connections()
	c := m.lock()
	defer m.mu.Unlock()
	if due {
		polls.add(c.serial)
		c.poll()
	}
	s := c.survey()
	for i, p := range s.Peers {
		connection, maintained := connections[p.ID]
		// The host dials a member that is no neighbor only on demand.
		onDemand := !maintained && c.neighbors.Sparse
		disconnected := !connection.Connected && !onDemand
		silent := p.Echo < polls[0]
		s.Peers[i].Unreachable = disconnected || silent
	}
	return s, m.changed.Next(m.rt)
}
