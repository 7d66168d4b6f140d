package replay

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/backoff"
	"github.com/tenet-go/tenet/replicated/internal/compare"
	"github.com/tenet-go/tenet/replicated/internal/resulthash"
	"github.com/tenet-go/tenet/replicated/internal/view"
	"github.com/tenet-go/tenet/rsm/replog"
)

// ErrStopped means that the node has stopped while it waited for its peers.
var ErrStopped = errors.New("replicated: the node has stopped")

// maxMissed is how many inquiries in a row a connected peer may miss, before a node
// decides without it.
const maxMissed = 3

// finding is what a node knows about a command that this node cannot decode.
type finding int

const (
	// silent means that the node has not responded.
	silent finding = iota
	// behind means that it has not applied the command yet.
	behind
	// unknown means that it is past the command, and has no record of the result.
	unknown
	skipped
	executed
)

// command identifies an undecodable command, by its index and the hash of the result
// that skips it. For a shared entry, it stands for all that the hash lists.
type command struct {
	index, hash uint64
	isShared    bool
}

// count returns how many commands are undecodable.
func (c command) count() int {
	if c.isShared {
		return resulthash.SkipsOf(c.hash).Len()
	}
	return 1
}

// compareWith returns what the hash of an earlier result shows.
func (c command) compareWith(earlier uint64) finding {
	switch {
	case earlier == 0 || resulthash.CommandsDiffer(earlier, c.hash):
		return unknown
	case !resulthash.ResultsDiffer(earlier, c.hash):
		return skipped
	case c.isShared && resulthash.SkipsOf(c.hash)&^resulthash.SkipsOf(earlier) == 0:
		return skipped
	}
	return executed
}

// findIn returns what an answer shows about the command.
func (c command) findIn(a compare.Answer) finding {
	switch {
	case !a.Covers(c.index):
		return silent
	case a.Hash(c.index) != 0:
		return c.compareWith(a.Hash(c.index))
	case a.Reached >= c.index:
		return unknown
	}
	return behind
}

// Inquirer is the part of a compare.Monitor that requests results from peers.
type Inquirer interface {
	Inquire(ids []machine.NodeID, index uint64) map[machine.NodeID]compare.Answer
	InquireCurrent(ids []machine.NodeID, index uint64) map[machine.NodeID]compare.Answer
	InquireMembers(ids []machine.NodeID, index uint64) map[machine.NodeID]compare.Answer
	InquireLeader(leader machine.NodeID, index uint64) (_ compare.Answer, responded bool)
}

// PeersConfig connects Peers to its node.
type PeersConfig struct {
	Inquirer Inquirer
	View     func() *view.View
	// Connected reports whether the outgoing connection to a node is up.
	Connected func(machine.NodeID) bool
	Stopped   <-chan struct{}
	// IsFinal is host.Host.IsFinal.
	IsFinal func() bool
}

// Peers finds out what other nodes have done with a command. It is for one goroutine.
type Peers struct {
	rt     *sched.Scheduler
	config PeersConfig
	// answers has the latest answer of each node. It covers several indexes, so a series
	// of undecodable commands needs fewer round trips.
	answers map[machine.NodeID]compare.Answer
	// missed counts the inquiries that each node has missed since its last answer.
	missed map[machine.NodeID]int
}

// NewPeers returns Peers that know nothing yet.
func NewPeers(rt *sched.Scheduler, c PeersConfig) *Peers {
	return &Peers{
		rt:      rt,
		config:  c,
		answers: map[machine.NodeID]compare.Answer{},
		missed:  map[machine.NodeID]int{},
	}
}

// find returns skipped or executed with the node that has done so, or unknown. It needs
// a leader and a quorum, like everything else that the node could do meanwhile.
func (p *Peers) find(c command) (finding, machine.NodeID, error) {
	var retry backoff.Delay
	for {
		if found, by := p.try(c); found >= unknown {
			return found, by, nil
		}
		if !p.pause(&retry) {
			return silent, 0, ErrStopped
		}
	}
}

// try makes one attempt for find. silent and behind mean that it must be repeated.
func (p *Peers) try(c command) (finding, machine.NodeID) {
	v := p.config.View()
	if v.Leader == 0 {
		return silent, 0
	}
	// The leader decides, because its result is the one that the caller has got.
	if v.Follows() {
		if c.findIn(p.answers[v.Leader]) < unknown {
			p.inquire(c, []machine.NodeID{v.Leader})
		}
		if found := c.findIn(p.answers[v.Leader]); found != unknown {
			return found, v.Leader
		}
	}
	return p.tryVoters(c, v)
}

// tryVoters is try for a command of which the leader has no record.
func (p *Peers) tryVoters(c command, v *view.View) (finding, machine.NodeID) {
	voters := p.otherVoters(v)
	isSilent := func(id machine.NodeID) bool { return c.findIn(p.answers[id]) == silent }
	p.inquire(c, p.reachable(voters, isSilent))

	found := unknown
	for _, id := range voters {
		switch c.findIn(p.answers[id]) {
		case executed:
			return executed, id
		case skipped:
			found = skipped
		}
	}
	// A peer that has executed the command may be about to respond, or may just have
	// stopped because its own build cannot decode it either.
	for _, id := range p.reachable(voters, isSilent) {
		if p.missed[id] < maxMissed {
			return silent, 0
		}
	}
	heard := func(id machine.NodeID) bool { return id == v.Self || !isSilent(id) }
	if !v.HasQuorum(heard) {
		return silent, 0
	}
	return found, 0
}

// hashOf returns the hash with which a node has answered about a command.
func (p *Peers) hashOf(id machine.NodeID, c command) uint64 { return p.answers[id].Hash(c.index) }

// AwaitDispensable waits until the cluster needs neither the vote nor the record of a node
// that has refused a command. It also returns when the node stops. grace is how long the
// other voters get to reach that command.
func (p *Peers) AwaitDispensable(r *Refusal, grace time.Duration) {
	begun := p.rt.Now()
	c := r.command
	isOpen := func(id machine.NodeID) bool { return !p.hasApplied(id, c) }
	var retry backoff.Delay
	for {
		v := p.config.View()
		p.inquire(c, p.reachable(p.otherVoters(v), isOpen))
		expired := p.rt.Since(begun) >= grace
		if p.isDispensable(c, v, expired) || !p.pause(&retry) {
			return
		}
	}
}

func (p *Peers) isDispensable(c command, v *view.View, expired bool) bool {
	// A node that joins may not know the members yet, or may be about to get a vote.
	if v.Changing || len(v.Members) == 0 {
		return false
	}
	if self, _ := replog.Find(v.Members, v.Self); self.Kind == replog.Learner {
		return true
	}
	hasApplied := func(id machine.NodeID) bool { return p.hasApplied(id, c) }
	if slices.ContainsFunc(p.otherVoters(v), hasApplied) {
		// Some node can serve, so the question is whether it has a quorum.
		return compare.Majority(v.Membership, hasApplied)
	}
	if !expired && len(p.otherVoters(v)) > 0 {
		return false // they may be replaying their logs
	}
	// No node can serve. Those without a record must not be left with a quorum, because
	// they would skip the command.
	return compare.Majority(v.Membership, func(id machine.NodeID) bool {
		return id == v.Self || c.findIn(p.answers[id]) == executed
	})
}

// hasApplied reports whether a node is past a command, and is not known to have skipped it.
func (p *Peers) hasApplied(id machine.NodeID, c command) bool {
	answer := p.answers[id]
	found := c.findIn(answer)
	return answer.Reached >= c.index && (found == executed || found == unknown)
}

// otherVoters returns the other members that have a vote, in ascending order.
func (p *Peers) otherVoters(v *view.View) []machine.NodeID {
	voters := map[machine.NodeID]bool{}
	for _, m := range slices.Concat(v.Members, v.Outgoing) {
		if m.Kind != replog.Learner && m.ID != v.Self {
			voters[m.ID] = true
		}
	}
	return slices.Sorted(maps.Keys(voters))
}

// reachable returns the wanted nodes that can be expected to respond.
func (p *Peers) reachable(ids []machine.NodeID, wanted func(machine.NodeID) bool) (found []machine.NodeID) {
	for _, id := range ids {
		if wanted(id) && p.config.Connected(id) {
			found = append(found, id)
		}
	}
	return found
}

func (p *Peers) inquire(c command, ids []machine.NodeID) {
	if len(ids) == 0 {
		return
	}
	answers := p.config.Inquirer.Inquire(ids, c.index)
	for _, id := range ids {
		answer, responded := answers[id]
		if !responded {
			p.missed[id]++
			continue
		}
		p.answers[id] = answer
		delete(p.missed, id)
	}
}

// pause waits before the next attempt. It returns false if the node has stopped.
func (p *Peers) pause(retry *backoff.Delay) bool {
	_ = retry.Wait(context.Background(), p.rt, p.config.Stopped) // only the context could fail it
	select {
	case <-p.config.Stopped:
		return false
	default:
		return true
	}
}
