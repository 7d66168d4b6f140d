package roster

import (
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// card is what a node tells others about itself. It is sent as JSON.
type card struct {
	Name     string         `json:"name"`
	ID       machine.NodeID `json:"id"`
	Address  string         `json:"address"`
	Zone     string         `json:"zone,omitempty"`
	Founders []string       `json:"founders"`
	// Proposal has the node IDs with which an empty founder offers to found a
	// cluster, in ascending order.
	Proposal []machine.NodeID `json:"proposal,omitempty"`
	// Cluster is the cluster to which the node's data directory belongs.
	Cluster cluster `json:"cluster,omitzero"`
	// Joining means that the node may need an admission, Serving that it knows
	// a leader, and Leaving that it is shutting down.
	Joining bool `json:"joining,omitempty"`
	Serving bool `json:"serving,omitempty"`
	Leaving bool `json:"leaving,omitempty"`
	// Released are the leaving nodes that are not active, and that this node is no
	// longer trying to admit.
	Released []machine.NodeID `json:"released,omitempty"`
	// Neighbors are the addresses of the nodes that have just responded to it,
	// except for those of other clusters.
	Neighbors []string `json:"neighbors,omitempty"`
	registry
}

func (c *card) check() error {
	if !validName.MatchString(c.Name) || c.ID == 0 || !dialable(c.Address) {
		return errors.New("it lacks a valid name, node ID or address")
	}
	return nil
}

// cluster identifies a cluster, by the fields of host.Identity.
type cluster struct {
	Origin string           `json:"origin,omitempty"`
	Nodes  []machine.NodeID `json:"nodes"`
}

func (c cluster) exists() bool { return len(c.Nodes) > 0 }

func (c cluster) equal(other cluster) bool {
	return c.Origin == other.Origin && slices.Equal(c.Nodes, other.Nodes)
}

// rivals reports whether both clusters exist, and differ.
func (c cluster) rivals(other cluster) bool { return c.exists() && other.exists() && !c.equal(other) }

// survey is the result of one round of requests. No decision uses an older
// round: the safety of enroll depends on that.
type survey struct {
	// cards are those of the other nodes, sorted by node ID.
	cards []card
	// mute are the addresses of nodes that have accepted a connection, but sent
	// no card. They have no name, or are starting.
	mute []string
	// failures describe the requests that have failed.
	failures []string
	// leaving means that the requests have announced that this node is leaving.
	leaving bool
}

// where returns the cards that match.
func where(cards []card, match func(card) bool) []card {
	return slices.DeleteFunc(slices.Clone(cards), func(c card) bool { return !match(c) })
}

func sameName(a, b card) string {
	return fmt.Sprintf("the nodes at %s and %s are both named %q: stop one of them", a.Address, b.Address, a.Name)
}

func twoClusters(a, b card) string {
	return fmt.Sprintf("the nodes %q and %q have the data of different clusters: correct the seeds, or empty the data directories of the wrong cluster", a.Name, b.Name)
}
