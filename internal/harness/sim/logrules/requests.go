package logrules

import (
	"reflect"
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/recovery/vr"
	"github.com/tenet-go/tenet/rsm/replog"
)

const owedWork = "owed work gets done"

// owed is a request to which the node must respond, unless it crashes.
type owed struct {
	id       machine.RequestID
	action   machine.Action
	term     uint64
	index    uint64 // of a proposal in Raft or Multi-Paxos
	timeouts int    // of the timer that ends a transfer
}

// checkRequests checks that no request is forgotten. A caller's timeout and retry would hide that.
func (n *Node) checkRequests(in machine.Input, m replog.Node, out *machine.Output) {
	if q, ok := in.(machine.Request); ok {
		n.noteOwed(q.ID, m, out.Action)
	}
	if len(n.owed) == 0 || out.Action == raft.ActionPropose {
		return
	}
	responded := map[machine.RequestID]bool{}
	for _, r := range out.Replies {
		responded[r.ID] = true
	}
	for _, e := range applied(out) {
		responded[e.Request] = true
	}
	if len(responded) > 0 {
		n.owed = slices.DeleteFunc(n.owed, func(o owed) bool { return responded[o.id] })
	}
	_, views := m.(*vr.Node)
	for i := range n.owed {
		o := &n.owed[i]
		if out.Action == raft.ActionQuorumTimeout || out.Action == "Watch" {
			o.timeouts++
		}
		if n.isOverdue(o, views) {
			n.failf(owedWork, "has not responded to the request %+v, after %s in term %d with the commit index %d", *o, out.Action, n.last.term, n.last.commit)
		}
	}
}

func (n *Node) noteOwed(id machine.RequestID, m replog.Node, action machine.Action) {
	o := owed{id: id, action: action, term: n.last.term}
	switch m := m.(type) {
	case *raft.Node:
		o.index, _ = m.Last()
		if action == raft.ActionChangeMembers { // in Multi-Paxos, a change outlasts its ballot
			n.owed = append(n.owed, o)
		}
	case *multipaxos.Node:
		o.index = m.Last()
	}
	switch action {
	case raft.ActionPropose, raft.ActionRead, raft.ActionTransferLeadership, "HandOver":
		n.owed = append(n.owed, o)
	}
}

func (n *Node) isOverdue(o *owed, views bool) bool {
	deposed := o.term != n.last.term || !n.last.leads
	switch {
	case o.action == "HandOver":
		return o.timeouts > 10 // which are one election timeout
	case o.action == raft.ActionTransferLeadership:
		return deposed || o.timeouts > 0
	case o.action == raft.ActionPropose && !views:
		return n.last.commit >= o.index
	case o.action == raft.ActionRead && views:
		return o.term != n.last.term
	}
	return deposed
}

// checkDrained checks a count of flow control at an idle leader. Its limit is so
// high that a leak would not stop a simulated run.
func (n *Node) checkDrained(what string, bytes int64) {
	if bytes != 0 {
		n.failf("queues are bounded", "is idle, and counts %d bytes as %s", bytes, what)
	}
}

// field reads a field that a log does not export.
func field(m replog.Node, path ...string) reflect.Value {
	v := reflect.ValueOf(m)
	for _, name := range path {
		v = reflect.Indirect(v).FieldByName(name)
	}
	return v
}
