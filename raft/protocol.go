package raft

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// None means no node: the node has not voted, or no leader is known. No node
// may have this number.
const None machine.NodeID = 0

// Config describes a cluster. All of its nodes must have the same Voters and
// Witnesses, unless they join. The other fields may differ between nodes, for
// example while they are being changed.
type Config struct {
	// Voters and Witnesses are the first members. They stay the same here when
	// the members change: those in a node's storage take their place. A witness
	// votes and keeps no data. There must be fewer witnesses than voters.
	Voters, Witnesses []machine.NodeID
	// Join is 0 at the nodes that found the cluster, and a random number at
	// those that come later, which need no Voters. If such a node has empty
	// storage, it may have lost it: it begins as after Protocol.Repair, with
	// this nonce. A founder that comes back so still needs Voters and Witnesses.
	Join uint64
	// Contacts are nodes that may be members. A node under repair has lost the
	// membership, so it also calls these to wake a quiet group. Without a live
	// member among them, its repair may wait for the group's next request.
	Contacts []machine.NodeID
	// NoPreVote turns pre-vote off. With pre-vote, nodes ask whether they would be
	// elected before they begin a term (thesis §9.6). Without it, a node that was
	// cut off interrupts the leader when it comes back.
	NoPreVote bool
	// NoCheckQuorum turns check-quorum off. With it, a leader steps down if it hears
	// from no quorum for an election timeout, and followers refuse to vote while they
	// hear from a leader (thesis §6.2, §4.2.3). Without it, a leader that is cut off
	// takes proposals that it cannot commit.
	NoCheckQuorum bool
	// PreVote and CheckQuorum need not be set: New sets each unless it is turned off.
	PreVote, CheckQuorum bool
	// Quiet makes a group stop all timers and messages when it has had no work
	// for one to two election timeouts, and all members have the log. Any
	// request that a node takes wakes the group. Until then a dead leader is not
	// noticed: if the leader does not answer, ask a follower to Read. Quiet needs
	// pre-vote and check-quorum.
	Quiet bool

	// MaxMessageBytes limits the total size of the entries of one message. 0
	// means 1 MiB. A single entry is sent whatever its size is.
	MaxMessageBytes int
	// MaxInflightEntries and MaxInflightBytes limit the entries on their way to
	// one follower. 0 means 65,536 entries and 64 MiB. When a limit is reached,
	// nothing more is sent before the follower answers.
	MaxInflightEntries uint64
	MaxInflightBytes   int
	// MaxUncommittedBytes limits the size of the entries that wait to be
	// committed. The leader refuses proposals that would exceed this limit. 0
	// means 256 MiB. A single entry is accepted whatever its size is.
	MaxUncommittedBytes int
	// ChunkBytes is the size of the chunks in which a snapshot is sent. 0 means
	// 1 MiB.
	ChunkBytes uint64
	// TrailingEntries is how many entries before a snapshot the log keeps for
	// followers that lag a little. 0 means 10,000 entries, and at most 16 MiB
	// of them. Without such entries, a follower that lags by one entry needs
	// the whole snapshot. The entry at index 1 is never kept, so a node with an
	// empty log gets the snapshot, and executes no command that it covers.
	TrailingEntries uint64
	// NoTrailingEntries makes the log keep no entries before a snapshot,
	// whatever TrailingEntries says.
	NoTrailingEntries bool

	// ElectionTimeout is the shortest time that a follower waits for its leader
	// before it begins an election. 0 means 1 s. It must be well above the time
	// that a message and a write to the disk take.
	ElectionTimeout time.Duration
	// HeartbeatInterval is the time between two heartbeats of a leader. 0 means
	// a tenth of ElectionTimeout. It must be below ElectionTimeout.
	HeartbeatInterval time.Duration

	trailingBytes int // limits the size of the trailing entries if it is not 0
	first         *members
	// lease is how long an entry lets its leader read, and leaseWait how long
	// others allow for that. Both are 0 without leases.
	lease, leaseWait time.Duration
}

// Protocol makes the nodes of a cluster. It is a machine.Protocol.
type Protocol struct{ config *Config }

// New returns the protocol of a cluster, or an error that lists all that is
// wrong with the configuration.
func New(c Config) (*Protocol, error) {
	c.Voters = sorted(c.Voters)
	orElse(&c.ElectionTimeout, time.Second)
	orElse(&c.HeartbeatInterval, c.ElectionTimeout/10)
	if wrong := c.mistakes(); len(wrong) > 0 {
		return nil, fmt.Errorf("raft: configuration: %w", errors.Join(wrong...))
	}
	c.PreVote = !c.NoPreVote
	c.CheckQuorum = !c.NoCheckQuorum
	orElse(&c.MaxMessageBytes, 1<<20)
	orElse(&c.MaxInflightEntries, 1<<16)
	orElse(&c.MaxInflightBytes, 64<<20)
	orElse(&c.MaxUncommittedBytes, 256<<20)
	orElse(&c.ChunkBytes, 1<<20)
	if c.TrailingEntries == 0 {
		c.TrailingEntries, c.trailingBytes = 10_000, 16<<20
	}
	if c.NoTrailingEntries {
		c.TrailingEntries = 0
	}
	c.Contacts = slices.Clone(c.Contacts)
	first := union(ofKind(replog.Voter, c.Voters), ofKind(replog.Witness, c.Witnesses))
	c.first = newMembers(Configuration{Phase: Final, Old: first, New: first}, 0, "")
	return &Protocol{&c}, nil
}

// sorted returns a copy of ids, in order.
func sorted(ids []machine.NodeID) []machine.NodeID {
	ids = slices.Clone(ids)
	slices.Sort(ids)
	return ids
}

func ofKind(kind replog.Kind, ids []machine.NodeID) (members []replog.Member) {
	for _, id := range ids {
		members = append(members, replog.Member{ID: id, Kind: kind})
	}
	return members
}

// mistakes returns all that is wrong with c, whose Voters are in order.
func (c *Config) mistakes() []error {
	var wrong []error
	if len(c.Voters) == 0 && c.Join == 0 {
		wrong = append(wrong, errors.New("there are no voters"))
	}
	if len(c.Witnesses) >= max(len(c.Voters), 1) {
		wrong = append(wrong, fmt.Errorf("%d of the members are witnesses, expected fewer than the %d voters", len(c.Witnesses), len(c.Voters)))
	}
	if c.Quiet && (c.NoPreVote || c.NoCheckQuorum) {
		wrong = append(wrong, errors.New("the option Quiet excludes NoPreVote and NoCheckQuorum"))
	}
	if c.PreVote && c.NoPreVote || c.CheckQuorum && c.NoCheckQuorum {
		wrong = append(wrong, errors.New("PreVote or CheckQuorum is both set and turned off"))
	}
	all := c.Voters
	if len(c.Witnesses) > 0 {
		all = sorted(slices.Concat(c.Voters, c.Witnesses))
	}
	for i, id := range all {
		if id == None {
			wrong = append(wrong, fmt.Errorf("node ID %d is reserved", id))
		}
		if i > 0 && all[i-1] == id {
			wrong = append(wrong, fmt.Errorf("node %d is listed twice", id))
		}
	}
	for _, limit := range []struct {
		name string
		is   int
	}{
		{"MaxMessageBytes", c.MaxMessageBytes}, {"MaxInflightBytes", c.MaxInflightBytes}, {"MaxUncommittedBytes", c.MaxUncommittedBytes},
	} {
		if limit.is < 0 {
			wrong = append(wrong, fmt.Errorf("%s is %d, expected 0 or more", limit.name, limit.is))
		}
	}
	if c.ElectionTimeout < 0 || c.HeartbeatInterval < 0 || c.HeartbeatInterval >= c.ElectionTimeout {
		wrong = append(wrong, fmt.Errorf("HeartbeatInterval is %v, expected less than ElectionTimeout, which is %v", c.HeartbeatInterval, c.ElectionTimeout))
	}
	return wrong
}

func orElse[N int | uint64 | time.Duration](n *N, byDefault N) {
	if *n == 0 {
		*n = byDefault
	}
}

// Voters returns the first voters, in order. The zero Protocol has none.
func (p *Protocol) Voters() []machine.NodeID {
	if p.config == nil {
		return nil
	}
	return slices.Clone(p.config.Voters)
}

// Empty returns the storage of a node that has never written. Before Recover,
// the host adds to it what the node has written, record by record. Empty panics
// if the node is not among the first members, and does not join.
func (p *Protocol) Empty(id machine.NodeID) machine.Durable {
	p.mustHave(id)
	return &Storage{}
}

// Recover makes a node, a *Node, from its storage. It panics where Empty
// does, or if the storage belongs to another protocol.
func (p *Protocol) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	p.mustHave(id)
	s, ok := storage.(*Storage)
	if !ok {
		panic(fmt.Sprintf("raft: node %d cannot recover from a %T", id, storage))
	}
	return recoverNode(p.config, id, s, out)
}

func (p *Protocol) mustHave(id machine.NodeID) {
	if id == None || p.config.Join == 0 && !isMember(p.config.first.all, id) {
		panic(fmt.Sprintf("raft: node %d is not one of %v", id, p.config.Voters))
	}
}
