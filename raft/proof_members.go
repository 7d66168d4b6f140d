//go:build proof

package raft

// From lists of members to the groups of voters in the rules.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft/quorum"
	"github.com/tenet-go/tenet/rsm/replog"
)

// group is the old or the new voters of a configuration of the rules.
type group struct {
	config proof.Atom
	isNew  bool
}

func oldOf(config proof.Atom) group { return group{config, false} }

func newOf(config proof.Atom) group { return group{config, true} }

func (g group) has(id machine.NodeID) bool {
	if g.isNew {
		return proof.Holds(`$2 \in New[$1]`, g.config, id)
	}
	return proof.Holds(`$2 \in Old[$1]`, g.config, id)
}

func (g group) isAmong(nodes func(machine.NodeID) bool) bool {
	if g.isNew {
		return proof.Holds(`New[$1] \subseteq $2`, g.config, nodes)
	}
	return proof.Holds(`Old[$1] \subseteq $2`, g.config, nodes)
}

func isListed(ids []machine.NodeID, id machine.NodeID) bool {
	return proof.Exists(0, len(ids), func(k int) bool { return ids[k] == id })
}

func votesAmong(members []replog.Member, id machine.NodeID) bool {
	return proof.Exists(0, len(members), func(k int) bool { return members[k].ID == id && members[k].Kind != replog.Learner })
}

// isListedIn says that a majority counts each voter of the group once, and no other node.
func (g group) isListedIn(voters quorum.Majority) {
	ascending(voters)
	proof.Each(0, len(voters), func(k int) { proof.Assert("a majority counts only voters", g.has(voters[k])) })
	proof.Assert("a majority counts all voters", g.isAmong(func(id machine.NodeID) bool { return isListed(voters, id) }))
}

// votesIn says that the group is the members that are no learners.
func (g group) votesIn(members []replog.Member) {
	proof.Each(0, len(members), func(k int) {
		proof.Assert("a member is a learner or in the group", members[k].Kind == replog.Learner || g.has(members[k].ID))
	})
	proof.Assert("the voters are members", g.isAmong(func(id machine.NodeID) bool { return votesAmong(members, id) }))
}

func ascending(ids []machine.NodeID) {
	proof.Each(0, len(ids), func(i int) {
		proof.Each(0, i, func(k int) { proof.Assert("no voter is listed twice", ids[k] < ids[i]) })
	})
}

func haveNoWitness(members []replog.Member) {
	proof.Each(0, len(members), func(k int) { proof.Assert("no member is a witness", members[k].Kind != replog.Witness) })
}

// deciding returns the members whose voters are the groups Old and New of the rules.
// While nodes catch up, nothing changes for the rules.
func (c Configuration) deciding() (old, next []replog.Member) {
	switch c.Phase {
	case CatchingUp:
		return c.Old, c.Old
	case Joint:
		return c.Old, c.New
	default:
		return c.New, c.New
	}
}

func (c Configuration) isSupported() {
	proof.Assert("the phase is known", c.Phase <= Final)
	haveNoWitness(c.Old)
	haveNoWitness(c.New)
}

// standsFor says that a command of the rules has the voters of c.
func (c Configuration) standsFor(command proof.Atom) {
	old, next := c.deciding()
	oldOf(command).votesIn(old)
	newOf(command).votesIn(next)
}

// areKnown is false for the first members of a node that joins without Config.Voters.
func (m *members) areKnown() bool { return m.index > 0 || len(m.quorum[0]) > 0 }

// followRules says that the members have the voters of their configuration in the rules.
func (m *members) followRules() {
	command := m.entry().command
	m.isSupported()
	proof.Assert("the members are a configuration without witnesses", isConfig(command) && len(m.witnesses) == 0)
	proof.Assert("only a joint configuration has two groups", m.Phase == Joint || proof.Holds(`Old[$1] = New[$1]`, command))
	m.haveQuorum()
	switch {
	case !m.areKnown():
	case m.Phase == CatchingUp:
		newOf(command).votesIn(m.Old)
	default:
		newOf(command).votesIn(m.New)
	}
}

// areValid is followRules for the proofs that only pass it on. Its quantifiers trigger
// each other, so the solver sees them only in the small contracts of this file.
func (m *members) areValid() { hidden(m, (*members).followRules) }

func hidden(m *members, claim func(*members)) {
	proof.Whichever(m, func(m *members) { proof.Hide(func() { claim(m) }) })
}

// haveQuorum says that the first majority counts the old voters, and the last the new ones.
func (m *members) haveQuorum() {
	proof.Assert("a quorum has one or two majorities", len(m.quorum) == 1 || len(m.quorum) == 2 && m.index > 0)
	if m.areKnown() {
		command := m.entry().command
		oldOf(command).isListedIn(m.quorum[0])
		newOf(command).isListedIn(m.quorum[len(m.quorum)-1])
	}
}

// The encoding. For the data of a configuration without witnesses, the constants Old and
// New of the rules are the voters that DecodeConfiguration returns. It is not proved that
// a leader's lists are in order, as decoding requires: a leader with other lists would
// panic before it uses them. TestTheoremsHoldInRuns evaluates these two contracts.

//proof:trusted DecodeConfiguration it has no effects, and returns the members that were encoded, in order
func decodeContract(data string) (Configuration, error) {
	c, err := DecodeConfiguration(data)
	if command := membersCommand(data); isConfig(command) {
		proof.Assert("a configuration of the rules can be decoded", err == nil)
		c.isSupported()
		c.standsFor(command)
		areOrdered(c.Old)
		areOrdered(c.New)
	}
	return c, err
}

//proof:trusted (Configuration).Data it has no effects, and what a leader encodes can be decoded; otherwise the leader panics
func dataContract(c Configuration) string {
	c.isSupported()
	data := c.Data()
	proof.Assert("the data is a configuration of the rules", isConfig(membersCommand(data)))
	c.standsFor(membersCommand(data))
	return data
}

func areOrdered(members []replog.Member) {
	proof.Each(0, len(members), func(i int) {
		proof.Each(0, i, func(k int) { proof.Assert("decoded members are in order", members[k].ID < members[i].ID) })
	})
}

//proof:contract checkConfiguration
func checkConfigurationContract(data string) error {
	err := checkConfiguration(data)
	proof.Assert("a configuration of the rules is valid", err == nil || !isConfig(membersCommand(data)))
	return err
}

//proof:contract decodedMembers
//proof:split newMembers
func decodedMembersContract(data string, index Index) *members {
	command := membersCommand(data)
	proof.Assert("an entry has valid members", index > 0 && isConfig(command))
	m := decodedMembers(data, index)
	proof.Assert("the members have their entry", m != nil && m.index == index && m.data == data)
	m.areValid()
	return m
}

// An invariant applies only where the callers have variables with the names of its
// parameters. This one needs command, which the contracts about the rules have.
//
//proof:loop voting 1
//nolint:unparam // the name of command selects where it applies
func votingLoop(command proof.Atom, members []replog.Member, ids quorum.Majority, done int) {
	proof.Assert("the voters have new memory", proof.Fresh(proof.Entry(), ids))
	proof.Each(0, len(ids), func(k int) { proof.Assert("only voters are listed", votesAmong(members[:done], ids[k])) })
	proof.Each(0, done, func(k int) {
		isLast := len(ids) > 0 && ids[len(ids)-1] == members[k].ID // spares the solver a search
		proof.Assert("each voter is listed", members[k].Kind == replog.Learner || isLast || isListed(ids, members[k].ID))
	})
}

// Only the voters of a quorum need to be in order.
//
//proof:loop voting 1
//nolint:unparam // the name of command selects where it applies
func quorumLoop(command proof.Atom, c Configuration, ids quorum.Majority) { ascending(ids) }

//proof:loop newMembers 1
func learnersLoop(m *members) {
	haveNoWitness(m.all)
	keepsKinds(m.Old)
	keepsKinds(m.New)
}

func keepsKinds(members []replog.Member) {
	proof.Each(0, len(members), func(k int) {
		proof.Assert("a configuration keeps its kinds", members[k].Kind == atEntry(func() replog.Kind { return members[k].Kind }))
	})
}

//proof:loop newMembers 2
func witnessesLoop(m *members) { proof.Assert("no member is a witness", len(m.witnesses) == 0) }

//proof:contract union
func unionContract(a, b []replog.Member) []replog.Member {
	haveNoWitness(a)
	haveNoWitness(b)
	then := proof.Now()
	all := union(a, b)
	proof.Assert("the union has new memory", proof.Fresh(then, all))
	unionLoop(a, all, len(b))
	return all
}

//proof:loop union 1
func unionLoop(a, all []replog.Member, done int) {
	haveNoWitness(all)
	if done == 0 {
		proof.Assert("the union begins as a copy", len(all) == len(a))
		proof.Each(0, len(a), func(k int) { proof.Assert("the union begins as a copy", all[k] == a[k]) })
	}
}

// The next configuration.

//proof:contract (*members).towards
func towardsContract(m *members, to []replog.Member) string {
	proof.Assert("a change begins from known members that are not joint", m != nil && m.areKnown() && m.Phase != Joint)
	m.followRules()
	haveNoWitness(to)
	command := m.entry().command
	data := m.towards(to)
	next := membersCommand(data)
	follows(command, next)
	proof.Assert("a change begins with the same voters", proof.Holds(`Old[$1] = New[$1]`, next))
	return data
}

//proof:contract (*members).advanced
func advancedContract(m *members) string {
	proof.Assert("a change is under way", m != nil && m.areKnown() && m.Phase != Final)
	m.followRules()
	command := m.entry().command
	data := m.advanced()
	follows(command, membersCommand(data))
	return data
}

func follows(last, next proof.Atom) {
	proof.Assert("a configuration begins with the voters to which the last one led", isConfig(next) && proof.Holds(`Old[$2] = New[$1]`, last, next))
}

//proof:contract afterCatchingUp
func afterCatchingUpContract(from, to []replog.Member, command proof.Atom) Phase {
	present := newOf(command)
	present.votesIn(from)
	phase := afterCatchingUp(from, to)
	if phase != Joint {
		proof.Assert("catching up ends", phase == Final)
		present.votesIn(to)
	}
	return phase
}

//proof:contract (*members).next
func nextContract(m *members, phase Phase, from, to []replog.Member) string {
	proof.Assert("there are members", m != nil)
	c, last := Configuration{Phase: phase, Old: from, New: to}, m.entry().command
	c.isSupported()
	old, _ := c.deciding()
	newOf(last).votesIn(old)
	data := m.next(phase, from, to)
	next := membersCommand(data)
	follows(last, next)
	proof.Assert("only a joint configuration has two groups", phase == Joint || proof.Holds(`Old[$1] = New[$1]`, next))
	return data
}

// Safety does not depend on the results of the functions below. Their contracts say
// that they have no effects, and do not panic.

//proof:contract (*Node).ready
func readyContract(n *Node, members []replog.Member) bool {
	proof.Assert("a leader has members", n != nil && n.role == Leader && n.lead != nil && n.members != nil)
	return n.ready(members)
}

//proof:contract (*Node).successors
func successorsContract(n *Node) []machine.NodeID {
	proof.Assert("a node has members", n != nil && n.members != nil)
	return n.successors()
}

//proof:contract without
func withoutContract(a, b []replog.Member) []replog.Member { return without(a, b) }

//proof:contract checkMembers
func checkMembersContract(members []replog.Member) error { return checkMembers(members) }

//proof:loop checkMembers 1
func countKindsLoop(count [replog.Witness + 1]int, done int) {
	proof.Assert("each member is counted once", max(count[0], count[1], count[2]) <= done)
}

//proof:loop replog.CheckMembers 1
func knownKindsLoop(members []replog.Member, done int) {
	proof.Each(0, done, func(k int) { proof.Assert("the kinds are known", members[k].Kind <= replog.Witness) })
}

//proof:contract replog.CheckChange
func checkChangeContract(from, to []replog.Member) error { return replog.CheckChange(from, to) }

//proof:loop replog.CheckChange 1
func togetherLoop(from, together []replog.Member) {
	proof.Assert("the old members stay", len(together) >= len(from))
}

//proof:loop replog.checkSize 1
func sizeLoop(voting, done int) { proof.Assert("each member is counted once", voting <= done) }
