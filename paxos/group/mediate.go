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
	m = a.values.send(to, m, a.negotiate(to))
	if accept, whole := m.(paxos.Accept); whole {
		a.arbiter.beginTransfer(len(accept.Value))
	}
	return m
}

// Incoming is called by the host with each message for the machine.
func (a *application) Incoming(from machine.NodeID, m machine.Message) (received, response machine.Message) {
	if len(stateOf(m)) >= largeValue { // the next ballot may be that of any node
		for _, id := range a.nodes.Members() {
			a.negotiate(id)
		}
	}
	return a.values.receive(from, m)
}

// negotiate reports whether a peer is known to decode abbreviated messages, and
// greets it if not. Behind a new connection there may be an older release.
func (a *application) negotiate(id machine.NodeID) bool {
	link := a.host.Peer(id)
	if at, ok := a.noticed.Load(id); ok && link.Connected && at.(time.Time).After(link.Since) {
		return true
	}
	a.group.Tell(id, notice{kind: greeting})
	return false
}

func (a *application) handleNotice(from machine.NodeID, n notice) {
	a.noticed.Store(from, a.rt.Now())
	switch n.kind {
	case claiming:
		a.arbiter.claimed(claim{from, n.ticket, n.lease})
	case greeting:
		a.group.Tell(from, notice{kind: welcoming})
	case welcoming:
	}
}

// forgetAllBut forgets the nodes that are not peers.
func (a *application) forgetAllBut(peers map[machine.NodeID]string) {
	for id := range a.noticed.Range {
		if _, stays := peers[id.(machine.NodeID)]; !stays {
			a.noticed.Delete(id)
		}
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
