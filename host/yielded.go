package host

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/machine"
)

// A node remembers to whom it has given way. Otherwise it would found or serve a
// second cluster at its next start, if those nodes happen to be down.

// readYielded returns the addresses of the nodes to which this one has given way,
// except those that the configuration has corrected since.
func (c *Config) readYielded(folder disk.Folder, empty bool) (map[machine.NodeID]string, error) {
	subs, err := folder.Subs()
	if err != nil || !slices.Contains(subs, datadir.RivalsFolder) {
		return nil, err
	}
	sub, err := folder.Sub(datadir.RivalsFolder)
	if err != nil {
		return nil, err
	}
	yielded, err := readTable(sub, datadir.RivalsFile)
	maps.DeleteFunc(yielded, func(id machine.NodeID, address string) bool {
		// A node with data also gives way to callers, which Peers does not list.
		listed := id != c.ID && c.Peers[id] != "" && !c.PeersAreHints
		return (empty || listed) && c.Peers[id] != address
	})
	return yielded, err
}

// yield stores to whom this node gives way, and returns why it does. The caller holds
// admission.ranking.
func (h *Host) yield(to map[machine.NodeID]string, why error) error {
	h.admission.yielded = true
	sub, err := h.folder.Sub(datadir.RivalsFolder)
	if err == nil {
		err = metafile.WriteJSON(sub, datadir.RivalsFile, to)
	}
	if err != nil {
		return errors.Join(why, fmt.Errorf("host: store the nodes of the other cluster: %w", err))
	}
	return why
}

// stillYields returns an error if the nodes to which this one has given way are
// all silent. Silence does not show that their cluster is gone.
func (s *standing) stillYields(yieldedTo map[machine.NodeID]string) error {
	ids := slices.Sorted(maps.Keys(yieldedTo))
	responding := filter(ids, func(id machine.NodeID) bool { return s.witnesses[id].address == yieldedTo[id] })
	// If its cluster runs without it, this node would not start a second one.
	running := s.which(func(w witness) bool { return s.ally(w) && (w.hasQuorum() || s.empty && w.established()) })
	if len(ids) == 0 || len(responding) > 0 || len(running) > 0 {
		return nil
	}
	kind := ErrTwoClusters
	if s.empty { // it may have been either
		kind = fmt.Errorf("%w, or node %d is %w", ErrTwoClusters, s.own.Node, ErrRejected)
	}
	return fmt.Errorf("host: %w: nodes %v have stopped this node before, and do not respond now. %s. If their cluster is gone for good, delete %s in the data directory",
		kind, ids, s.remedy(yieldedTo[ids[0]]), datadir.RivalsFolder)
}

// confront applies the rule for two clusters to the nodes at some addresses,
// which a service has found in another cluster. If this node must give way, the
// host stops with the returned error.
func (h *Host) confront(addresses []string) error {
	if !h.config.trustsPeers() {
		return nil
	}
	s := h.standing(h.surveyPeers())
	var rivals []witness
	for _, address := range addresses[:min(len(addresses), maxSurveyed)] {
		if w, ok := h.askRival(address); ok {
			rivals = append(rivals, w)
		}
	}
	defer h.beginRanking(s)()
	h.shareAge(s)
	if i := slices.IndexFunc(rivals, s.yields); i >= 0 {
		w := rivals[i]
		err := h.yield(map[machine.NodeID]string{w.Node: w.address}, s.twoClusters([]machine.NodeID{w.Node}, w))
		h.fail(err)
		return err
	}
	h.breakTie(s, rivals)
	return nil
}

func (h *Host) askRival(address string) (_ witness, responded bool) {
	ctx, cancel := h.rt.WithTimeout(h.ctx, surveyTimeout)
	defer cancel()
	w, err := ask(ctx, &h.config, address)
	if err != nil {
		return witness{}, false
	}
	found := witness{welcome: w, address: address, founded: w.foundedAt(h.rt.Now())}
	// A node of this cluster may have taken the address since.
	return found, !sameCluster(h.describe(), w)
}

// sameCluster reports whether nothing shows two nodes to be of different clusters.
func sameCluster(a, b *welcome) bool {
	differing := filter(a.Nodes, func(id machine.NodeID) bool {
		return a.Folders[id] != "" && b.Folders[id] != "" && a.Folders[id] != b.Folders[id]
	})
	return a.Origin == b.Origin && slices.Equal(a.Nodes, b.Nodes) && len(differing) == 0
}
