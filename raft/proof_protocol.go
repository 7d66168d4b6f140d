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
	proof.Assume("the cluster has no leases and no witnesses, and no node joins or is repaired",
		c.lease == 0 && c.leaseWait == 0 && len(c.Witnesses) == 0 && c.Join == 0)
}

// isBuilt is true of each Protocol from New.
func isBuilt(p *Protocol) {
	proof.Assert("the Protocol has members", p != nil && p.config != nil && p.config.first != nil)
	c := p.config
	proof.Assert("the first members are plain voters", c.isPlain())
	proof.Assert("a quorum counts each voter", len(c.voters()) == len(c.Voters))
	proof.Each(0, len(c.Voters), func(i int) {
		proof.Assert("a quorum counts the configured voters", c.voters()[i] == c.Voters[i])
	})
	areDistinct(c.Voters)
}

// areDistinct says that each node is listed once, and is not None.
func areDistinct(ids []machine.NodeID) {
	proof.Each(0, len(ids), func(i int) {
		proof.Assert("no voter is None", ids[i] != None)
		proof.Each(0, i, func(k int) { proof.Assert("no voter is listed twice", ids[k] < ids[i]) })
	})
}

func (n *member) configured() {
	all := n.Protocol.config.first.all
	proof.Assume("each node is among `Config.Voters`", proof.Exists(0, len(all), func(i int) bool { return all[i].ID == n.ID }))
}

func (c *Config) isPlain() bool {
	m := c.first
	return c.lease == 0 && c.leaseWait == 0 && c.Join == 0 &&
		m.index == 0 && m.Phase == Final && len(m.Gone) == 0 && len(m.witnesses) == 0 &&
		len(m.quorum) == 1 && len(m.all) > 0 && len(m.all) == len(c.voters()) &&
		proof.Forall(0, len(m.all), func(i int) bool { return m.all[i].ID == c.voters()[i] })
}

func (c *Config) voters() quorum.Majority { return c.first.quorum[0] }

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
		areDistinct(all[:done])
	}
}

//proof:loop ofKind 1
func ofKindLoop(kind replog.Kind, ids []machine.NodeID, members []replog.Member, done int) {
	proof.Assert("each node is a member", len(members) == done)
	proof.Each(0, done, func(i int) {
		proof.Assert("a member has its ID and kind", members[i].ID == ids[i] && members[i].Kind == kind)
	})
}

//proof:loop voting 1
func votingLoop(members []replog.Member, ids quorum.Majority, done int) {
	proof.Assert("each member votes", len(ids) == done)
	proof.Each(0, done, func(i int) { proof.Assert("the voters have the order of the members", ids[i] == members[i].ID) })
}

//proof:loop newMembers 2
func witnessesLoop(m *members) { proof.Assert("no member is a witness", len(m.witnesses) == 0) }
