package group

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/register"
)

// Postpone is called by the host with each timer that is due.
func (a *application) Postpone(t machine.Timer) time.Duration {
	if retry, ok := t.(paxos.RetryTimer); ok {
		return a.arbiter.postpone(retry)
	}
	return 0
}

// Outgoing is called by the host with each message of the machine.
func (a *application) Outgoing(to machine.NodeID, m machine.Message) machine.Message {
	if len(stateOf(m)) < largeValue {
		return m
	}
	m = a.values.send(to, m)
	if accept, whole := m.(paxos.Accept); whole {
		a.arbiter.beginTransfer(len(accept.Value))
	}
	return m
}

// Incoming is called by the host with each message for the machine.
func (a *application) Incoming(from machine.NodeID, m machine.Message) (received, response machine.Message) {
	return a.values.receive(from, m)
}

func (a *application) handleNotice(from machine.NodeID, n notice) {
	switch n.kind {
	case claiming:
		a.arbiter.claimed(claim{from, n.ticket, n.lease})
	case greeting:
		a.group.Tell(from, notice{kind: welcoming})
	case welcoming: // this build sends no greeting
	}
}

// tidyValues frees the values that are out of use.
func (a *application) tidyValues(n *register.Node) {
	if !n.Keeps() {
		a.values = nil
	}
	if a.tidying || !slices.ContainsFunc(a.values, func(v *value) bool { return v.idle < idleSweeps }) {
		return
	}
	a.tidying = true
	a.rt.AfterFunc(sweepInterval, func() {
		a.group.Decide(0, func(m machine.Machine) machine.Op {
			storage := m.(*register.Node).Acceptor()
			a.values.sweep(storage.Vote().Value)
			a.tidying = false
			return nil
		})
	})
}
