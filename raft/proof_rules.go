//go:build proof

package raft

// Which rules a step of the code applies. That is read off the node's state
// before and after the step, and off its records.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// past is what the proof remembers of a node before a step.
type past struct {
	view  view
	image image
	reads int
	// flushes says that the step is the Flush of a leader.
	flushes bool
	// The IDs of the pending transfer and change, and of the step's request for a snapshot.
	transfer, change, snapshot machine.RequestID
}

func (n *Node) past(in machine.Input) past {
	was := past{view: n.view(), image: n.image(), reads: n.waitingReads(), transfer: n.pendingTransfer(), change: n.pendingChange()}
	was.flushes = is[machine.Flush](in) && n.role == Leader
	if request, _ := in.(machine.Request); is[TakeSnapshot](request.Op) || is[ReplaceSnapshot](request.Op) {
		was.snapshot = request.ID
	}
	return was
}

func (n *Node) waitingReads() int {
	if n.lead == nil {
		return 0
	}
	return len(n.lead.reads.Waiting)
}

// consults calls the lemmas about the logs that a step may read.
func (n *member) consults(in machine.Input) {
	v := n.was.view
	if v.role == Leader {
		v.isElected()
	}
	receive, _ := in.(machine.Receive)
	switch m := decoded(receive.Message).(type) {
	case AppendRequest:
		end := position{m.PrevIndex, m.PrevTerm}
		if len(m.Entries) > 0 {
			end = Append{m.PrevIndex, m.Entries}.end()
		}
		v.hears(m.Term, end)
		compare(v.end.term, m.Term, end)
	case SnapshotRequest:
		v.hears(m.Term, m.Snapshot.end())
	default:
		if v.role == Leader {
			inherits(v.term, v.end)
		}
		if v.role != Follower {
			n.consultsConfig()
		}
	}
}

func (v view) hears(leader Term, e position) {
	if leader >= v.term {
		v.meets(leader, e)
		isFunction(v.end.term)
	}
}

// retires reports whether a leader has stepped down after its Flush, because it is no
// voter any more. In all other steps, it steps down before it does anything else.
func (n *member) retires() bool { return n.was.flushes && n.Machine.lead == nil }

// round returns the leader's round. That of one that retires is lost with its
// leadership. It may have begun the next round, so the rules do.
func (n *member) round() uint64 {
	if n.retires() {
		return n.was.view.round + 1
	}
	return n.Machine.round()
}

func (n *member) applyRules(in machine.Input, out *machine.Output) {
	m := n.Machine
	v, now := n.was.view, m.view()
	// A jump to the assumed bound would make all later steps vacuous.
	proof.Assert("a step begins at most the next round", now.round <= v.round+1)
	proof.Assert("a candidate enters the next term", now.role != Candidate || now.term <= v.term+1)
	switch {
	case now.term != v.term:
		v = v.entersTerm(now.term, now.role == Candidate)
	case now.role == v.role || n.retires():
	case now.role == Leader:
		v = v.wins(n.followed)
	default:
		v = v.stepsDown()
	}
	v = n.applyLogRules(v, logRecord(out))
	switch {
	case now.commit == v.commit:
	case v.role == Leader:
		v = v.commits(m.log.at(now.commit), n.followed)
	default:
		v = v.learns(m.log.at(now.commit))
	}
	m.applyReadRules(n.was, in)
	if n.round() != v.round {
		v = v.beginsRound(n.round())
	}
	if n.retires() {
		v = v.stepsDown()
	}
	proof.Assert("the rules lead to the node's state", v == now)
}

func (n *member) applyLogRules(v view, r machine.Record) view {
	m := n.Machine
	switch r := r.(type) {
	case Append:
		if v.role == Leader {
			return v.appends(r.Entries, n.followed, m.members.entry(), m.snapshot)
		}
		compare(v.end.term, v.term, m.log.at(r.PrevIndex))
		inherits(v.term, r.end())
		return v.accepts(r.PrevIndex, r.end())
	case Install:
		inherits(v.term, r.Snapshot.end())
		return v.installs(r.Snapshot.end())
	case Compact:
		v.settles(r.Snapshot.end())
	}
	return v
}

func (n *Node) applyReadRules(was past, in machine.Input) {
	if request, ok := in.(machine.Request); ok {
		if _, ok := request.Op.(Read); ok {
			beginsRead(readOf(n.id, request.ID))
		}
	}
	if n.waitingReads() > was.reads {
		r := n.lead.reads.Waiting[was.reads]
		proof.Rule(`ReceiveRead($1, $2, $3)`, n.id, readOf(r.From, r.ID), r.Index)
	}
}
