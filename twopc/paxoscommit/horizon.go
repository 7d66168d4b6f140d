package paxoscommit

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// Covers reports whether t is behind the horizon. Then it can never commit, or
// all of its voters have acknowledged its commit.
func (h Horizon) Covers(t twopc.Txn) bool {
	_, open := slices.BinarySearchFunc(h.Open, t, twopc.Txn.Compare)
	return t.Coordinator == h.Next.Coordinator && t.Compare(h.Next) < 0 && !open
}

// Horizons returns those that the node knows as an acceptor, in order.
func (n *Node) Horizons() []Horizon { return slices.Clone(n.acceptor.horizons) }

// gone reports whether t is behind a horizon that the acceptor knows.
func (a *acceptor) gone(t twopc.Txn) bool {
	h := a.horizons.find(twopc.Txn{Coordinator: t.Coordinator})
	return h != nil && h.Covers(t)
}

// isNews reports whether h is later than the horizon that the acceptor knows.
// Between two horizons of a coordinator, transactions begin or end.
func (a *acceptor) isNews(h Horizon) bool {
	old := a.horizons.find(h.key())
	return old == nil || h.Next.Compare(old.Next) > 0 || h.Next == old.Next && len(h.Open) < len(old.Open)
}

// sweep keeps h in the place of all that it covers.
func (a *acceptor) sweep(h Horizon) {
	a.horizons.put(h)
	a.reports = slices.DeleteFunc(a.reports, func(r Report) bool { return h.Covers(r.Txn) })
}

// inquire asks a coordinator which of its transactions the acceptor may forget
// (action Inquire in spec/paxoscommit/PaxosCommit.tla).
func (n *Node) inquire(coordinator machine.NodeID, out *machine.Output) {
	out.Action = ActionInquire
	out.Send(coordinator, Inquiry{}, 0)
}

// handleInquiry tells the horizon (action HandleInquiry in
// spec/paxoscommit/PaxosCommit.tla). It waits for the disk, so that no crash
// takes a horizon back.
func (n *Node) handleInquiry(from machine.NodeID, out *machine.Output) {
	out.Action = ActionHandleInquiry
	h := Horizon{Next: n.next}
	for _, txn := range n.txns {
		h.Open = append(h.Open, txn.Txn)
	}
	out.Send(from, h, n.written())
}

// handleHorizon forgets transactions (action HandleHorizon in
// spec/paxoscommit/PaxosCommit.tla). A horizon that frees nothing is not worth
// a record.
func (n *Node) handleHorizon(h Horizon, out *machine.Output) {
	frees := slices.ContainsFunc(n.acceptor.reports.of(h.Next.Coordinator), func(r Report) bool { return h.Covers(r.Txn) })
	if frees && n.acceptor.isNews(h) {
		out.Action = ActionHandleHorizon
		n.acceptor.sweep(h)
		n.write(h, out)
	}
}

// handleGone ends a ballot that came too late (action HandleGone in
// spec/paxoscommit/PaxosCommit.tla). A branch in doubt has not acknowledged a
// commit, so there was none. Other nodes cannot tell how the transaction ended.
func (n *Node) handleGone(t twopc.Txn, out *machine.Output) {
	if n.leads.find(t) == nil {
		return
	}
	out.Action = ActionHandleGone
	if n.State(t) == twopc.BranchPrepared {
		n.learn(t, twopc.Aborted, out)
	} else {
		n.resign(t, twopc.OutcomeUnknown, out)
	}
}
