package paxoscommittest

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc/paxoscommit"
)

// cluster has the protocol of each node, in order. They differ only in their
// acceptors.
type cluster []*paxoscommit.Protocol

// Empty implements machine.Protocol.
func (c cluster) Empty(id machine.NodeID) machine.Durable { return c[id-1].Empty(id) }

// Recover implements machine.Protocol.
func (c cluster) Recover(id machine.NodeID, s machine.Durable, out *machine.Output) machine.Machine {
	return c[id-1].Recover(id, s, out)
}

// withStamps returns the protocol of a cluster whose nodes stamp their output.
func (c *Config) withStamps(nodes []machine.NodeID) (all cluster, err error) {
	all = make(cluster, len(nodes))
	for i, id := range nodes {
		acceptors, wrong := c.Misconfigured[id]
		if !wrong {
			acceptors = c.Acceptors
		}
		if all[i], err = paxoscommit.New(paxoscommit.Config{Nodes: nodes, Acceptors: acceptors, Stamp: true}); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// unstamped returns a message or a record without its stamp, if it has one.
func unstamped(d machine.Data) machine.Data {
	if s, is := d.(paxoscommit.Stamped); is {
		return s.Data
	}
	return d
}

// hasForeignPrepare reports whether a misconfigured node was sent a Prepare
// with the acceptors of the other nodes.
func hasForeignPrepare(w *explore.World, id machine.NodeID) bool {
	own, wrong := ghost(w).config.Misconfigured[id]
	inbox := w.Inboxes[id-1]
	for i := range inbox.Len() {
		s, _ := inbox.At(i).Message.(paxoscommit.Stamped)
		if _, is := s.Data.(paxoscommit.Prepare); is && wrong && !s.Acceptors.Equal(own) {
			return true
		}
	}
	return false
}
