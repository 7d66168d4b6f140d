package admission

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/machine"
)

// A node remembers to whom it has given way. Otherwise it would found or serve a
// second cluster at its next start, if those nodes happen to be down.

// readYielded returns the addresses of the nodes to which this one has given way, except
// those that the configuration has corrected since. empty means that the data directory
// has no identity.
func (l Local) readYielded(empty bool) (map[machine.NodeID]string, error) {
	// Sub would create the directory, so look for it first.
	subs, err := l.Dir.Subs()
	if err != nil {
		return nil, err
	}
	if !slices.Contains(subs, datadir.RivalsFolder) {
		return nil, nil
	}
	sub, err := l.Dir.Sub(datadir.RivalsFolder)
	if err != nil {
		return nil, err
	}
	yieldedTo, err := layout.ReadTable(sub, datadir.RivalsFile)
	if err != nil {
		return nil, err
	}
	c := l.Node
	maps.DeleteFunc(yieldedTo, func(id machine.NodeID, address string) bool {
		// A node with data also gives way to dialers, which Peers does not list.
		listed := id != c.ID && c.Peers[id] != "" && !c.PeersAreHints
		return (empty || listed) && c.Peers[id] != address
	})
	return yieldedTo, nil
}

// storeYielded stores to whom this node gives way, and returns why it does.
func (l Local) storeYielded(to map[machine.NodeID]string, why error) error {
	sub, err := l.Dir.Sub(datadir.RivalsFolder)
	if err == nil {
		err = metafile.WriteJSON(sub, datadir.RivalsFile, to)
	}
	if err != nil {
		return errors.Join(why, fmt.Errorf("host: store the nodes of the other cluster: %w", err))
	}
	return why
}
