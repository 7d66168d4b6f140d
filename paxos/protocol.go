package paxos

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
)

// Config names the nodes of a cluster, and says how long they wait. No node is
// both a proposer and an acceptor.
type Config struct {
	// Acceptors are the nodes that vote, and says which of them are enough.
	Acceptors quorum.System
	// Proposers are the nodes that serve clients.
	Proposers []machine.NodeID
	// RetryInterval is the shortest time after which a ballot that gets no answer
	// is given up for another one. 0 means 200 ms. It must be above the time that
	// four messages and three writes to the disk take. Otherwise no ballot may ever
	// end. A proposer that is told that it was overtaken waits for less: it begins
	// with a 64th to a 32nd of this time.
	RetryInterval time.Duration
}

// Protocol makes the nodes of a cluster. It is a machine.Protocol.
type Protocol struct {
	acceptors quorum.System
	proposers []machine.NodeID // ascending
	retry     time.Duration
}

// New returns the protocol of a cluster, or an error that lists all that is wrong
// with the configuration.
func New(c Config) (*Protocol, error) {
	p := &Protocol{c.Acceptors, slices.Clone(c.Proposers), cmp.Or(c.RetryInterval, 200*time.Millisecond)}
	slices.Sort(p.proposers)
	var wrong []error
	if p.retry < 0 {
		wrong = append(wrong, fmt.Errorf("RetryInterval is %v, expected more than 0, or 0 for 200 ms", p.retry))
	}
	if len(p.acceptors.Members()) == 0 {
		wrong = append(wrong, errors.New("there are no acceptors"))
	}
	if len(p.proposers) == 0 {
		wrong = append(wrong, errors.New("there are no proposers"))
	}
	for i, id := range p.proposers {
		if i > 0 && p.proposers[i-1] == id {
			wrong = append(wrong, fmt.Errorf("proposer %d is listed twice", id))
		}
		if p.acceptors.Has(id) {
			wrong = append(wrong, fmt.Errorf("node %d is both a proposer and an acceptor", id))
		}
	}
	if len(wrong) > 0 {
		return nil, fmt.Errorf("paxos: configuration: %w", errors.Join(wrong...))
	}
	return p, nil
}

// Acceptors returns the nodes that vote.
func (p *Protocol) Acceptors() quorum.System { return p.acceptors }

// Proposers returns the nodes that serve clients, in ascending order.
func (p *Protocol) Proposers() []machine.NodeID { return slices.Clone(p.proposers) }

func (p *Protocol) proposes(id machine.NodeID) bool {
	_, found := slices.BinarySearch(p.proposers, id)
	return found
}

// Empty returns the storage of a node that has never written. It panics if the
// node is not in the cluster.
func (p *Protocol) Empty(id machine.NodeID) machine.Durable {
	switch {
	case p.proposes(id):
		return &ProposerStorage{}
	case p.acceptors.Has(id):
		return &AcceptorStorage{}
	}
	panic(fmt.Sprintf("paxos: node %d is neither a proposer nor an acceptor", id))
}

// Recover makes a node from its storage (action Recover in spec/paxos/Synod.tla).
// A proposer has forgotten everything but its last round. An acceptor tells its
// last vote again: the message may have been lost with the crash. It panics if the
// storage is not of the type that Empty returns for the node.
func (p *Protocol) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	switch storage := storage.(type) {
	case *ProposerStorage:
		if p.proposes(id) {
			out.Action = ActionRecover
			return &Proposer{id: id, protocol: p, round: storage.round}
		}
	case *AcceptorStorage:
		if p.acceptors.Has(id) {
			out.Action = ActionRecover
			if b := storage.vote.Ballot; b != (Ballot{}) {
				out.Send(b.Proposer, Accepted{b}, 0)
			}
			if storage.standing == Silent {
				out.SetTimer(InquiryTimer{})
			}
			return &Acceptor{id: id, protocol: p, state: *storage}
		}
	}
	panic(fmt.Sprintf("paxos: node %d cannot recover from a %T", id, storage))
}
