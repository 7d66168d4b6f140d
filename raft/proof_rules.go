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
	// The IDs of the pending transfer, and of the step's request for a snapshot.
	transfer, snapshot machine.RequestID
}

func (n *Node) past(in machine.Input) past {
	was := past{view: n.view(), image: n.image(), reads: n.waitingReads(), transfer: n.pendingTransfer()}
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
func (v view) consults(in machine.Input) {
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
	}
}

func (v view) hears(leader Term, e position) {
	if leader >= v.term {
		v.meets(leader, e)
		isFunction(v.end.term)
	}
}

func (n *Node) applyRules(was past, in machine.Input, out *machine.Output) {
	v, now := was.view, n.view()
	// A jump to the assumed bound would make all later steps vacuous.
	proof.Assert("a step begins at most the next round", now.round <= v.round+1)
	proof.Assert("a candidate enters the next term", now.role != Candidate || now.term <= v.term+1)
	switch {
	case now.term != v.term:
		v = v.entersTerm(now.term, now.role == Candidate)
	case now.role == v.role:
	case now.role == Leader:
		v = v.wins()
	default:
		v = v.stepsDown()
	}
	v = v.applyLogRules(&n.log, lastRecord(out))
	switch {
	case now.commit == v.commit:
	case v.role == Leader:
		v = v.commits(n.log.at(now.commit))
	default:
		v = v.learns(n.log.at(now.commit))
	}
	n.applyReadRules(was, in)
	if now.round != v.round {
		v = v.beginsRound(now.round)
	}
	proof.Assert("the rules lead to the node's state", v == now)
}

func (v view) applyLogRules(l *log, r machine.Record) view {
	switch r := r.(type) {
	case Append:
		if v.role == Leader {
			return v.appends(r.Entries)
		}
		compare(v.end.term, v.term, l.at(r.PrevIndex))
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
