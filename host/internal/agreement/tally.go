package agreement

import (
	"errors"

	"github.com/tenet-go/tenet/host/internal/settings"
	"github.com/tenet-go/tenet/machine"
)

// required has the settings of one group at this node. Its maps never change.
type required struct {
	// all are compared with peers, and fixed are also stored.
	all, fixed settings.Values
}

// tally has the group settings of this node and of its peers.
type tally struct {
	self machine.NodeID
	own  map[uint64]required
	// announced has the last announcement of each peer.
	announced map[machine.NodeID]map[uint64]settings.Values
}

// difference returns how the settings of a group differ at a peer, or nil.
func (t *tally) difference(group uint64, peer machine.NodeID) error {
	return settings.CompareNodes(t.self, t.own[group].all, peer, t.announced[peer][group])
}

// verdict reports whether a majority of nodes has this node's settings of a group. The
// error reports why there cannot be such a majority.
func (t *tally) verdict(group uint64, nodes []machine.NodeID) (confirmed bool, _ error) {
	agreeing := 0
	var differences []error
	for _, id := range nodes {
		if id == t.self {
			agreeing++
			continue
		}
		if err := t.difference(group, id); err != nil {
			differences = append(differences, err)
			continue
		}
		// A peer that has announced nothing for the group counts for neither side.
		if t.announced[id][group] != nil {
			agreeing++
		}
	}
	if 2*len(differences) >= len(nodes) {
		return false, errors.Join(differences...)
	}
	return 2*agreeing > len(nodes), nil
}
