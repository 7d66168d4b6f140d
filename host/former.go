package host

import (
	"maps"
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// A host remembers a peer that has left, to refuse the reuse of its node ID and to
// reach it if it returns. Node IDs are arbitrary, so that takes an entry for each
// peer, and only the latest are kept.

// maxFormerPeers returns how many former peers the host remembers. The limit is
// small in a simulation, so that runs reach it.
func (h *Host) maxFormerPeers() int {
	if h.rt != nil {
		return 8
	}
	return 1000
}

type nodeSet map[machine.NodeID]bool

func (s nodeSet) add(ids []machine.NodeID) {
	for _, id := range ids {
		s[id] = true
	}
}

func deleteAll[V any](table map[machine.NodeID]V, ids []machine.NodeID) {
	for _, id := range ids {
		delete(table, id)
	}
}

// members returns the nodes that the configuration or a group lists. It reports
// false if there may be others, whose votes could count.
func (h *Host) members() (_ nodeSet, complete bool) {
	groups, runs := h.running(), map[uint64]bool{}
	for _, g := range groups {
		runs[g.config.ID] = true
	}
	if slices.ContainsFunc(h.Recorded(), func(id uint64) bool { return !runs[id] }) {
		return nil, false
	}
	members, complete := h.listed()
	members.add(h.identity.Nodes)
	members.add(h.config.nodes())
	h.keeping.Lock()
	defer h.keeping.Unlock()
	members.add(slices.Sorted(maps.Keys(h.kept)))
	for _, g := range groups {
		maps.Copy(members, g.addressed)
		maps.Copy(members, g.distant)
	}
	return members, complete && (!h.config.Dynamic || len(h.kept) > 0)
}

// formerPeers returns the remembered nodes that are neither members nor present,
// in the order in which they have left.
func (h *Host) formerPeers(past storedHistory, members nodeSet) (former []machine.NodeID) {
	seen := maps.Clone(members)
	for _, id := range slices.Concat(past.Former, slices.Sorted(maps.Keys(h.known.all())), h.Addressed(), slices.Sorted(maps.Keys(past.Progress))) {
		if !seen[id] && !h.known.isPresent(id) {
			former = append(former, id)
		}
		seen[id] = true
	}
	return former
}

// forgetFormerPeers bounds PEERS, ADDRESSES and NODE-HISTORY.
func (h *Host) forgetFormerPeers() {
	members, complete := h.members()
	if !complete {
		return
	}
	past := h.history.read()
	former := h.formerPeers(past, members)
	excess := max(len(former)-h.maxFormerPeers(), 0)
	if excess > 0 {
		h.forget(former[:excess])
	}
	if kept := slices.Clone(former[excess:]); !slices.Equal(kept, past.Former) {
		h.history.change(func(s *storedHistory) { s.Former = kept })
	}
}

// forget removes all entries of these peers. The handshake of one that returns
// waits until that is done.
func (h *Host) forget(ids []machine.NodeID) {
	h.rt.Lock(&h.known.writing)
	defer h.known.writing.Unlock()
	forgotten, err := h.known.forget(ids)
	if err != nil {
		h.config.Logger.Warn("cannot remove former peers from the data directory", "error", err)
	}
	h.directory.remove(forgotten)
	h.history.change(func(s *storedHistory) { deleteAll(s.Progress, forgotten) })
}
