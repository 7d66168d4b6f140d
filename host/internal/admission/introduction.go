package admission

import (
	"encoding/json"
	"time"

	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/machine"
)

// A node that has run alone may get a longer list of Peers, and start together with the
// new nodes. They must not found a cluster beside its data, even if it exits before they
// can survey it. So it describes itself in the handshakes that they refuse.

// foundingTime is the age up to which a cluster accepts an introduction. The sender does
// not know yet which cluster wins, so it could later give way too. In this time, no
// restart can have left the nodes of the new cluster with different ages.
const foundingTime = time.Minute

// Introduction returns the text for a handshake with a peer, or "".
func (m *Monitor) Introduction(peer machine.NodeID) string {
	c := &m.config
	if !c.Node.Dynamic || c.Node.Peers[peer] == "" {
		return ""
	}
	own := c.Describe()
	alwaysAlone := len(own.Nodes) == 1 && len(own.DirectoryIDs) == 1
	if !alwaysAlone || !own.Quorum {
		return ""
	}
	// A handshake has room only for what the rules need.
	short := survey.Description{
		Node:         own.Node,
		Origin:       own.Origin,
		Nodes:        own.Nodes,
		DirectoryIDs: own.DirectoryIDs,
		Age:          own.Age,
		Quorum:       own.Quorum,
		Voters:       own.Voters,
		Addresses:    map[machine.NodeID]string{own.Node: c.Node.Address(), peer: c.Node.Peers[peer]},
	}
	text, _ := json.Marshal(short) // it has only strings and numbers
	return string(text)
}

// IntroducedBy receives the Introduction of a node.
func (m *Monitor) IntroducedBy(from machine.NodeID, text string) {
	c := &m.config
	var theirs survey.Description
	if err := json.Unmarshal([]byte(text), &theirs); err != nil || theirs.Node != from {
		c.Logger.Debug("dropped an invalid introduction", "from", from, "error", err)
		return
	}
	if theirs.Addresses[c.Node.ID] != c.Node.Address() {
		return // it means another node with this ID
	}
	now := m.rt.Now()
	if now.Sub(c.History.DatesAt(now).EarliestFounded) > foundingTime {
		return
	}
	m.Introduced(&theirs)
}
