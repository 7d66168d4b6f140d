package register

import (
	"fmt"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
)

// Protocol makes the nodes of a register. It is a machine.Protocol. Codec decodes
// its messages and records.
type Protocol struct {
	first  quorum.System
	timing *paxos.Protocol
	// remembers is set by Remembering.
	remembers bool
}

// New returns the protocol of a register that these nodes keep until it moves. For
// nodes that are not among the first ones, they may be the zero System. The retry
// interval is that of paxos.Config.
func New(first quorum.System, retry time.Duration) (*Protocol, error) {
	one, _ := quorum.Majority(1) // only the timers of this Synod are used
	timing, err := paxos.New(paxos.Config{Acceptors: one, Proposers: []machine.NodeID{2}, RetryInterval: retry})
	if err != nil {
		return nil, fmt.Errorf("register: %w", err)
	}
	return &Protocol{first: first, timing: timing}, nil
}

// Remembering returns the same protocol with nodes that keep the last state of
// a deleted register in memory until they restart, also when they store nothing
// of it. Such a node refuses every request with ErrDeleted, paxos.Join
// included, and responds to ballots with that state. Use it if a node may join
// after others have begun to serve clients, as package group does.
func (p *Protocol) Remembering() *Protocol {
	remembering := *p
	remembering.remembers = true
	return &remembering
}

// Timeout returns the shortest and the longest time for which a timer runs. It makes
// Protocol a machine.Timed.
func (p *Protocol) Timeout(t machine.Timer) (least, most time.Duration) { return p.timing.Timeout(t) }

// Empty returns the storage of a node that has never written.
func (p *Protocol) Empty(machine.NodeID) machine.Durable { return &paxos.AcceptorStorage{} }

// Recover makes a node from its storage (action Recover in spec/paxos/Register.tla). The
// node tells its last vote again, because the message may have been lost.
func (p *Protocol) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	s, ok := storage.(*paxos.AcceptorStorage)
	if !ok {
		panic(fmt.Sprintf("register: node %d cannot recover from a %T", id, storage))
	}
	out.Action = ActionRecover
	if b := s.Vote().Ballot; !opens(b) && b.Proposer != id {
		out.Send(b.Proposer, paxos.Accepted{Ballot: b}, 0)
	}
	if s.Standing() == paxos.Informed {
		out.SetTimer(reminder)
	}
	n := &Node{id: id, protocol: p, acceptor: *s, membership: membershipOf(s.Vote().Value)}
	n.locate()
	return n
}
