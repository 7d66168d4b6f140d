//go:build proof

package raft

// What New makes of a Config.

import (
	"errors"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft/quorum"
	"github.com/tenet-go/tenet/rsm/replog"
)

// supports states the settings that the proof covers. All others, such as
// PreVote, CheckQuorum, Quiet and the limits, may have any value.
func supports(c Config) {
	proof.Assume("the cluster has no leases and no witnesses", c.lease == 0 && c.leaseWait == 0 && len(c.Witnesses) == 0)
}

// isBuilt is true of each Protocol from New.
func isBuilt(p *Protocol) {
	proof.Assert("the Protocol has members", p != nil && p.config != nil && p.config.first != nil)
	c := p.config
	m := c.first
	proof.Assert("the cluster has no leases", c.hasNoLeases())
	proof.Assert("the first members are final, and have no entry", m.Phase == Final && m.index == 0 && m.data == "")
	proof.Assert("they are one list without witnesses", proof.Same(m.Old, m.New) && proof.Same(m.all, m.New) && len(m.witnesses) == 0)
	proof.Assert("they have all configured voters", len(m.New) == len(c.Voters) && len(m.quorum) == 1 && len(m.quorum[0]) == len(c.Voters))
	proof.Each(0, len(c.Voters), func(i int) {
		proof.Assert("a configured voter is a member", m.New[i].ID == c.Voters[i] && m.New[i].Kind == replog.Voter)
		proof.Assert("a quorum counts the configured voters", m.quorum[0][i] == c.Voters[i])
	})
	proof.Hide(func() { ascending(c.Voters) })
}

func (n *member) configured() {
	c := n.Protocol.config
	proof.Hide(func() {
		proof.Assume("each node is among `Config.Voters`, or joins", c.admits(n.ID))
		proof.Assume("all nodes that have `Config.Voters` have the same", c.hasFirstVoters())
	})
	n.Protocol.mayStart(n.ID)
}

func (c *Config) admits(id machine.NodeID) bool {
	return id != None && (c.Join != 0 || isListed(c.Voters, id))
}

func (c *Config) hasFirstVoters() bool {
	first := newOf(configEntry{}.command)
	return len(c.Voters) == 0 || proof.Forall(0, len(c.Voters), func(k int) bool { return first.has(c.Voters[k]) }) &&
		first.isAmong(func(id machine.NodeID) bool { return isListed(c.Voters, id) })
}

//proof:lemma
func (p *Protocol) mayStart(id machine.NodeID) {
	proof.Given(func() {
		isBuilt(p)
		ascending(p.config.Voters)
		proof.Assert("the node is configured", p.config.admits(id) && p.config.hasFirstVoters())
	})
	c := p.config
	c.hasFirstMembers()
	all := c.first.all
	proof.Assert("the node is a member, or joins", c.Join != 0 || proof.Exists(0, len(all), func(k int) bool { return all[k].ID == id }))
}

func (c *Config) hasNoLeases() bool { return c.lease == 0 && c.leaseWait == 0 }

// sortedContract leaves out where the elements come from, which would send the
// solver in circles.
//
//proof:contract sorted
func sortedContract(ids []machine.NodeID) []machine.NodeID {
	then := proof.Now()
	result := sorted(ids)
	proof.Assert("the nodes are a copy", len(result) == len(ids) && proof.Fresh(then, result))
	proof.Each(0, len(result), func(i int) {
		proof.Each(0, i, func(k int) { proof.Assert("the nodes are in order", result[k] <= result[i]) })
	})
	return result
}

//proof:trusted errors.Join it has no effects
func joinContract(errs []error) error { return errors.Join(errs...) }

//proof:loop (*Config).mistakes 1
func mistakesLoop(all []machine.NodeID, wrong, wrong0 []error, done int) {
	proof.Assert("no mistake is forgotten", len(wrong) >= len(wrong0))
	if len(wrong) == 0 {
		ascending(all[:done])
	}
}

//proof:loop ofKind 1
func ofKindLoop(kind replog.Kind, ids []machine.NodeID, members []replog.Member, done int) {
	proof.Assert("each node is a member", len(members) == done)
	proof.Each(0, done, func(i int) {
		proof.Assert("a member has its ID and kind", members[i].ID == ids[i] && members[i].Kind == kind)
	})
}

// The variable first exists only in New.
//
//proof:loop voting 1
func firstVotersLoop(first []replog.Member, ids quorum.Majority, done int) {
	proof.Assert("each member votes", len(ids) == done)
	proof.Each(0, done, func(i int) { proof.Assert("the voters have the order of the members", ids[i] == first[i].ID) })
}
