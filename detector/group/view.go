package group

import (
	"cmp"
	"encoding/binary"
	"hash/crc32"
	"slices"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/machine"
)

// view is a copy of the machine's member list, sorted by ID. It is never changed.
type view []detector.Member

func (v view) find(id machine.NodeID) (at int, known bool) {
	return slices.BinarySearchFunc(v, id, func(m detector.Member, id machine.NodeID) int { return cmp.Compare(m.ID, id) })
}

// lists reports whether a node is a member that has not left.
func (v view) lists(id machine.NodeID) bool {
	at, known := v.find(id)
	return known && v[at].Status != detector.Left
}

// upTo returns the members with this status or an earlier one.
func (v view) upTo(status detector.Status) (ids []machine.NodeID) {
	for _, m := range v {
		if m.Status <= status {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

func (v view) alone() bool { return len(v.upTo(detector.Suspect)) <= 1 }

// digest returns a hash of the running members that is never 0.
func (v view) digest() uint32 {
	var b []byte
	for _, id := range v.upTo(detector.Suspect) {
		b = binary.AppendUvarint(b, uint64(id))
	}
	return max(crc32.ChecksumIEEE(b), 1)
}

func (d *Detector) lastView() view {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.view
}

// setView stores a view, and drops the state of the members that the machine has
// forgotten. An application that reads changes still gets their last ones.
func (d *Detector) setView(v view) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, m := range d.view {
		if _, known := v.find(m.ID); known {
			continue
		}
		d.unwatch(m.ID, d.rt.Since(d.begun))
		if !d.consumed {
			d.changes = slices.DeleteFunc(d.changes, func(c detector.Change) bool { return c.ID == m.ID })
		}
	}
	if d.view = v; !v.alone() {
		d.rejection = nil
	}
}
