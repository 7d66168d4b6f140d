package paxoscommittest

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit"
)

// The names of the properties that always hold.
const (
	Atomicity          = "no transaction is both committed and aborted"
	Unanimity          = "what is committed has all votes"
	CommitIsChosen     = "a majority keeps a commit while anybody is in doubt"
	PromiseIsDurable   = "a vote is in storage"
	CommitIsDurable    = "what the application commits is in storage"
	Locking            = "exactly the open branches hold locks"
	WorkIsKept         = "applications get the work that was enlisted"
	AnswersFit         = "answers fit their requests"
	NamesAreUnique     = "no two transactions have one name"
	ReportsAreDurable  = "what an acceptor reports is in storage"
	BallotsAreUsedOnce = "a ballot that was claimed is in storage"
)

// The names of the properties that hold in the end.
const (
	// NobodyStaysInDoubt holds without the coordinator and a minority of the
	// acceptors. So do BranchesEnd and ClientsAreTold.
	NobodyStaysInDoubt = "no node that runs stays in doubt"
	BranchesEnd        = "every branch ends at the nodes that run"
	ClientsAreTold     = "every client is told, unless its node crashes"
	// AllIsForgotten needs all nodes.
	AllIsForgotten = "coordinators and acceptors forget everything"
)

func properties(p *paxoscommit.Protocol) []explore.Property {
	always := func(name string, holds func(w *explore.World) error) explore.Property {
		return explore.Property{Name: name, Kind: explore.Always, Holds: holds}
	}
	eventually := func(name string, holds func(w *explore.World) error) explore.Property {
		return explore.Property{Name: name, Kind: explore.Eventually, Holds: holds}
	}
	return []explore.Property{
		always(Atomicity, eachClient(atomicity)),
		always(Unanimity, eachClient(unanimity)),
		always(CommitIsChosen, eachClient(func(w *explore.World, c *Client) error { return commitIsChosen(p, w, c) })),
		always(PromiseIsDurable, eachClient(promiseIsDurable)),
		always(CommitIsDurable, eachClient(commitIsDurable)),
		always(Locking, eachClient(locking)),
		always(WorkIsKept, func(w *explore.World) error { return unless(ghost(w).WrongWork, "an application got other work") }),
		always(AnswersFit, func(w *explore.World) error {
			return unless(ghost(w).WrongAnswer, "a client got an answer that is not its own")
		}),
		always(NamesAreUnique, namesAreUnique),
		always(ReportsAreDurable, eachMessage(reportIsDurable)),
		always(BallotsAreUsedOnce, eachMessage(claimIsDurable)),
		eventually(NobodyStaysInDoubt, noBranchIs(twopc.BranchPrepared)),
		eventually(BranchesEnd, func(w *explore.World) error {
			return errors.Join(noBranchIs(twopc.BranchEnlisted)(w), noBranchIs(twopc.BranchPrepared)(w))
		}),
		eventually(ClientsAreTold, eachClient(func(_ *explore.World, c *Client) error { return unless(len(c.Waiting) > 0, "its client waits") })),
		eventually(AllIsForgotten, allIsForgotten),
	}
}

func unless(wrong bool, what string) error {
	if wrong {
		return errors.New(what)
	}
	return nil
}

func ghost(w *explore.World) *Ghost                        { return w.Ghost.(*Ghost) }
func storage(n *explore.Node) *paxoscommit.Storage         { return n.Durable.(*paxoscommit.Storage) }
func running(n *explore.Node) *paxoscommit.Node            { return n.Innermost().(*paxoscommit.Node) }
func at(w *explore.World, id machine.NodeID) *explore.Node { return w.Nodes[id-1] }

func eachClient(holds func(w *explore.World, c *Client) error) func(*explore.World) error {
	return func(w *explore.World) error {
		clients := ghost(w).Clients
		for k := range clients {
			if c := &clients[k]; c.Txn.Number == 0 {
				continue
			} else if err := holds(w, c); err != nil {
				return fmt.Errorf("transaction %v: %w", c.Txn, err)
			}
		}
		return nil
	}
}

func eachMessage(holds func(sender *paxoscommit.Storage, m machine.Message) bool) func(*explore.World) error {
	return func(w *explore.World) error {
		for _, inbox := range w.Inboxes {
			for i := range inbox.Len() {
				if e := inbox.At(i); !holds(storage(at(w, e.From)), unstamped(e.Message)) {
					return fmt.Errorf("node %d has sent %v, which is not durable", e.From, e.Message)
				}
			}
		}
		return nil
	}
}

func (c *Client) isCommitted() bool { return c.Told[twopc.Committed] || len(c.Committed) > 0 }
func (c *Client) isAborted() bool   { return c.Told[twopc.Aborted] || len(c.Aborted) > 0 }

func atomicity(_ *explore.World, c *Client) error {
	if c.isCommitted() && c.isAborted() {
		return fmt.Errorf("it is committed at %v and aborted at %v; its client received commit: %t, abort: %t",
			c.Committed, c.Aborted, c.Told[twopc.Committed], c.Told[twopc.Aborted])
	}
	return nil
}

func unanimity(_ *explore.World, c *Client) error {
	if c.isCommitted() && !(c.Enlisted.Within(c.Voted) && c.Voted.Has(c.Txn.Coordinator)) {
		return fmt.Errorf("it is committed without all votes: its coordinator and %v must vote, but only %v did", c.Enlisted, c.Voted)
	}
	return nil
}

// commitIsChosen says that a participant in doubt of a commit finds it, whichever
// majority it asks.
func commitIsChosen(p *paxoscommit.Protocol, w *explore.World, c *Client) error {
	if !c.isCommitted() {
		return nil
	}
	for _, id := range c.Enlisted {
		if storage(at(w, id)).State(c.Txn) != twopc.BranchPrepared {
			continue
		}
		keepers := 0
		for _, a := range p.Acceptors() {
			if s := storage(at(w, a)); s.Gone(c.Txn) {
				return fmt.Errorf("it is committed and node %d is in doubt, but acceptor %d has forgotten it", id, a)
			} else if s.Report(c.Txn).Outcome() == twopc.Committed {
				keepers++
			}
		}
		if 2*keepers <= len(p.Acceptors()) {
			return fmt.Errorf("it is committed and node %d is in doubt, but only %d of the acceptors %v keep the votes", id, keepers, p.Acceptors())
		}
	}
	return nil
}

// promiseIsDurable does not look at branches that have only read: they hold no
// locks after their vote.
func promiseIsDurable(w *explore.World, c *Client) error {
	for _, id := range c.Voted {
		if c.Locked.Has(id) && storage(at(w, id)).State(c.Txn) == twopc.BranchAbsent {
			return fmt.Errorf("node %d has voted, but its storage has no branch", id)
		}
	}
	return nil
}

func commitIsDurable(w *explore.World, c *Client) error {
	for _, id := range c.Committed {
		if state := storage(at(w, id)).State(c.Txn); state != twopc.BranchCommitted && !c.Forgotten.Has(id) {
			return fmt.Errorf("the application at node %d commits, but in storage the branch is %v", id, state)
		}
	}
	return nil
}

func locking(w *explore.World, c *Client) error {
	for _, id := range c.Enlisted {
		n := at(w, id)
		if !n.Up() {
			continue
		}
		state := running(n).State(c.Txn)
		open := state == twopc.BranchEnlisted || state == twopc.BranchPrepared ||
			state == twopc.BranchCommitted && storage(n).State(c.Txn) != twopc.BranchCommitted
		if open != c.Locked.Has(id) {
			return fmt.Errorf("the branch at node %d is %v, and holds locks: %t", id, state, !open)
		}
	}
	return nil
}

func namesAreUnique(w *explore.World) error {
	clients := ghost(w).Clients
	for k := range clients {
		for j := range k {
			if t := clients[k].Txn; t.Number != 0 && t == clients[j].Txn {
				return fmt.Errorf("clients %d and %d both have the transaction %v", j+1, k+1, t)
			}
		}
	}
	return nil
}

func reportIsDurable(s *paxoscommit.Storage, m machine.Message) bool {
	sent, is := m.(paxoscommit.Report)
	if !is || s.Gone(sent.Txn) {
		return true
	}
	kept := s.Report(sent.Txn)
	order := kept.Accepted.Compare(sent.Accepted)
	return kept.Promised.Compare(sent.Promised) >= 0 && (order > 0 || order == 0 && sent.Yes.Within(kept.Yes))
}

func claimIsDurable(s *paxoscommit.Storage, m machine.Message) bool {
	claim, is := m.(paxoscommit.Claim)
	return !is || claim.Ballot.Round <= s.Round()
}

func noBranchIs(state twopc.BranchState) func(*explore.World) error {
	return eachClient(func(w *explore.World, c *Client) error {
		for _, id := range c.Enlisted {
			if n := at(w, id); n.Up() && running(n).State(c.Txn) == state {
				return fmt.Errorf("the branch at node %d is %v", id, state)
			}
		}
		return nil
	})
}

func allIsForgotten(w *explore.World) error {
	for _, n := range w.Nodes {
		if !n.Up() {
			return fmt.Errorf("node %d is down", n.ID)
		}
		m, s := running(n), storage(n)
		if len(m.Transactions())+len(m.Leads())+len(m.Reports())+len(s.Open())+len(s.Reports()) > 0 {
			return fmt.Errorf("node %d keeps %d transactions, %d ballots and %d reports; its storage has %d transactions and %d reports",
				n.ID, len(m.Transactions()), len(m.Leads()), len(m.Reports()), len(s.Open()), len(s.Reports()))
		}
	}
	return nil
}
