package paxoscommit

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/twopc"
)

// Config names the nodes of a cluster, and says for how long they wait.
type Config struct {
	// Nodes are all nodes. Each can begin transactions, hold branches, and take
	// over.
	Nodes []machine.NodeID
	// Acceptors are those of the nodes that keep the votes; nil means all. With
	// 2F+1 of them, F may be down. They must be the same at all nodes, and must
	// never change: otherwise atomicity is lost.
	Acceptors []machine.NodeID
	// Stamp makes each message and record a Stamped, with the node's Acceptors.
	// Majorities of different lists need not intersect, so a node ignores
	// messages with another list, and its storage rejects such records. All
	// nodes must agree on Stamp, for good. Decode with Protocol.Codec.
	//
	// Nodes that share a wrong list can still decide if they are a majority of
	// it. Package group, which sets Stamp, keeps clients away from such nodes.
	Stamp bool

	// TransactionTimeout is the longest time from Begin or Enlist to Commit. 0
	// means 10 s. If a client dies, locks are held for this time.
	TransactionTimeout time.Duration
	// TakeoverTimeout is the shortest time after which a node that waits for a
	// decision takes over, or sends again. 0 means 500 ms. It must be above the
	// time of four messages and two writes to the disk. Otherwise transactions
	// are aborted needlessly.
	TakeoverTimeout time.Duration
}

// Protocol makes the nodes of a cluster. It is a machine.Protocol.
type Protocol struct {
	nodes, acceptors      twopc.NodeSet
	quorums               quorum.System
	transaction, takeover time.Duration
	stamp                 stamp
}

// longest bounds the timeouts, so that their multiples do not overflow.
const longest = 365 * 24 * time.Hour

// New returns the protocol of a cluster, or an error that lists all that is
// wrong with the configuration.
func New(c Config) (*Protocol, error) {
	if c.Acceptors == nil {
		c.Acceptors = c.Nodes
	}
	p := &Protocol{
		nodes: twopc.NewNodeSet(c.Nodes...), acceptors: twopc.NewNodeSet(c.Acceptors...),
		transaction: cmp.Or(c.TransactionTimeout, 10*time.Second), takeover: cmp.Or(c.TakeoverTimeout, 500*time.Millisecond),
	}
	if c.Stamp {
		p.stamp = stamp(p.acceptors)
	}
	var wrong []error
	demand := func(ok bool, format string, args ...any) {
		if !ok {
			wrong = append(wrong, fmt.Errorf(format, args...))
		}
	}
	demand(len(p.nodes) > 0, "there are no nodes")
	demand(len(p.nodes) == len(c.Nodes), "a node is listed twice in %v", c.Nodes)
	demand(p.acceptors.Within(p.nodes), "the acceptors %v are not all among the nodes %v", p.acceptors, p.nodes)
	demand(p.transaction > 0 && p.transaction <= longest, "TransactionTimeout is %v, expected 0 to %v", p.transaction, longest)
	demand(p.takeover > 0 && p.takeover <= longest, "TakeoverTimeout is %v, expected 0 to %v", p.takeover, longest)
	var err error
	p.quorums, err = quorum.Majority(c.Acceptors...)
	demand(err == nil, "the acceptors: %w", err)
	if len(wrong) > 0 {
		return nil, fmt.Errorf("paxoscommit: configuration: %w", errors.Join(wrong...))
	}
	return p, nil
}

// Nodes returns all nodes.
func (p *Protocol) Nodes() twopc.NodeSet { return p.nodes }

// Acceptors returns the nodes that keep the votes.
func (p *Protocol) Acceptors() twopc.NodeSet { return p.acceptors }

// Quorums returns the majorities of the acceptors.
func (p *Protocol) Quorums() quorum.System { return p.quorums }

// Empty returns the storage of a node that has never written. It panics if the
// node is not in the cluster.
func (p *Protocol) Empty(id machine.NodeID) machine.Durable {
	if !p.nodes.Has(id) {
		panic(fmt.Sprintf("paxoscommit: node %d is not among the nodes %v", id, p.nodes))
	}
	return &Storage{stamp: p.stamp}
}

// Recover makes a node from its storage, which must be a *Storage.
func (p *Protocol) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	return p.recoverNode(id, storage.(*Storage), out)
}

// Timeout returns the shortest and the longest time for which a timer runs,
// according to Config. It makes Protocol a machine.Timed.
func (p *Protocol) Timeout(t machine.Timer) (least, most time.Duration) {
	timer, _ := t.(Timer)
	if timer.Kind == WorkTimer {
		return p.transaction, p.transaction
	}
	return p.takeover, 2 * p.takeover << timer.Backoff
}
