//go:build proof

package multipaxos

// The first members, which New makes of a Config, and which never change.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/rsm/replog"
)

// supports states the settings that the proof covers. All others, such as the limits
// and the quorum system, may have any value.
func supports(c Config) {
	proof.Assume("the cluster has no leases, and no node joins or is repaired", c.lease == 0 && c.Join == 0)
	voters := c.Nodes.Listed()
	proof.Assume("`Config.Nodes` lists at most 64 nodes in order, as the constructors of package `quorum` do",
		len(voters) <= quorum.MostMembers && ascends(voters))
}

// isBuilt is true of each Protocol from New.
func isBuilt(p *Protocol) {
	proof.Assert("the Protocol has members", p != nil && p.config != nil && p.config.first != nil)
	p.config.isPlain()
	proof.Hide(p.config.hasVoters)
	proof.Assert("the first voters are those of the Config", isCopy(p.config.first.nodes, p.config.Nodes))
}

func (c *Config) hasVoters() {
	proof.Assert("the nodes of the Config are in order", ascends(c.Nodes.Listed()))
}

func (n *member) configured() {
	proof.Assume("all nodes have the same `Config.Nodes`, which lists them", n.ID != None && lists(n.Protocol.config.Nodes.Listed(), n.ID))
}

func (c *Config) isPlain() {
	proof.Assert("the settings are those that the proof covers", c.lease == 0 && c.Join == 0 && c.MaxMessageBytes >= 0)
	proof.Hide(c.first.isFirst) // only the contracts below need its quantifiers
}

func (r *Roster) isFirst() {
	voters := r.nodes.Listed()
	proof.Assert("the first roster has no past", r.Index == 0 && r.data == "" && len(r.Retired) == 0)
	proof.Assert("the voters are few, and in order", len(voters) <= quorum.MostMembers && ascends(voters))
	proof.Assert("each voter is a member with a seat", len(r.Members) == len(voters) && len(r.Seats) == len(voters))
	proof.Each(0, len(voters), func(i int) {
		proof.Assert("members and seats are in the order of the voters", r.Members[i].ID == voters[i] && r.Seats[i] == Seat{ID: voters[i]})
	})
}

func lists(nodes []machine.NodeID, id machine.NodeID) bool {
	return proof.Exists(0, len(nodes), func(i int) bool { return nodes[i] == id })
}

func ascends(nodes []machine.NodeID) bool {
	return proof.Forall(0, len(nodes), func(j int) bool {
		return proof.Forall(0, j, func(i int) bool { return nodes[i] < nodes[j] })
	})
}

//proof:trusted configError it has no effects, and returns an error
func configErrorContract(wrong []error) error {
	err := configError(wrong)
	proof.Assert("there is an error", err != nil)
	return err
}

//proof:contract (*Protocol).mustHave
func mustHaveContract(p *Protocol, id machine.NodeID) {
	proof.Assert("the Protocol has a Config", p != nil && p.config != nil)
	p.config.hasVoters()
	proof.Assert("the node is listed", id != None && lists(p.config.Nodes.Listed(), id))
	p.mustHave(id)
}

//proof:trusted quorumsOf it has no effects
func quorumsContract(members []replog.Member, phase2 int) (quorum.System, error) {
	return quorumsOf(members, phase2)
}

//proof:loop replog.Voters 1
func votersLoop(ids []machine.NodeID, members []replog.Member, done int) {
	proof.Assert("each node is a member", len(members) == done)
	proof.Each(0, done, func(i int) { proof.Assert("a member has its ID", members[i].ID == ids[i]) })
}

//proof:loop firstRoster 1
func seatsLoop(r *Roster, done int) {
	proof.Assert("each member has a seat", len(r.Seats) == done)
	proof.Each(0, done, func(i int) { proof.Assert("a seat has its ID", r.Seats[i] == Seat{ID: r.Members[i].ID}) })
}

//proof:contract (*Roster).vote
func seatContract(r *Roster, s Seat, n *Node) quorum.Set {
	proof.Assert("the roster is the first one", r == n.config.first)
	n.config.first.isFirst()
	set := r.vote(s)
	n.standsFor(set, s.ID)
	if s.Life == 0 && lists(r.nodes.Listed(), s.ID) {
		proof.Assert("a voter counts", proof.Exists(0, len(r.Seats), func(j int) bool { return r.nodes.Listed()[j] == s.ID && proof.Bit(set, j) }))
	}
	return set
}

//proof:contract (*Node).enlist
func enlistContract(n *Node) {
	l := n.lead
	proof.Assert("a new leader enlists the first members", n.roster == n.config.first && len(l.followers) == 0 && len(l.change.Members) == 0)
	bounded(n.log.base)
	proof.Assert("the written slots are in the log", l.written <= n.log.end())
	n.config.first.isFirst()
	proof.Modifies(&l.members, &l.followers)

	n.enlist()

	n.hasFollowers(l.followers)
}

//proof:loop (*Node).enlist 1
func (n *Node) hasFollowers(followers []follower) {
	proof.Each(0, len(followers), func(k int) {
		n.isSeated(&followers[k])
		n.tracks(&followers[k])
	})
}

// arePlain says that no entry is a roster.
func arePlain(entries []Entry) {
	proof.Each(0, len(entries), func(k int) {
		proof.Assert("no entry is a roster", entries[k].Ballot.Round > 0 || entries[k].Data == "")
	})
}

//proof:contract (*Roster).next
func nextContract(r *Roster, first Index, entries []Entry) *Roster {
	arePlain(entries)
	next := r.next(first, entries)
	proof.Assert("no roster follows", next == nil)
	return next
}

//proof:loop (*Roster).after 1
func afterLoop(r, r0 *Roster, entries, entries0 []Entry) {
	proof.Assert("the roster stays", r == r0 && proof.Same(entries, entries0))
}

//proof:around DecodeRoster
func aroundDecodeRoster(data string) (*Roster, error) {
	proof.Assert("no entry and no snapshot has a roster", false)
	return DecodeRoster(data)
}

//proof:around (*Node).readmits
func aroundReadmits(n *Node) bool {
	readmits := n.readmits()
	proof.Assert("no voter has lost its storage", !readmits)
	return readmits
}
