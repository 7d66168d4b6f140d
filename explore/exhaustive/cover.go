package exhaustive

import (
	"encoding/binary"
	"math/big"

	"github.com/tenet-go/tenet/explore"
)

// shape is a world as a reduced search compares it.
type shape struct {
	// control is the fingerprint of cores and environment, the least one among
	// the symmetric worlds.
	control uint64
	// sets number the messages of each place, in that symmetric world.
	sets []uint32
	rank int
}

// shaper finds the shapes of worlds, as long as the outlooks do not change.
type shaper struct {
	x        *expander
	outlooks []*outlook
	images   []*image   // the identity first
	views    [][][]view // by place, site and image
	envs     [][]uint64 // hashes by environment and image
	waiting  dictionary[struct{}]
	// sets have bit 2c for class c in the inbox, and bit 2w+1 for the message w of
	// those that wait for the disk.
	sets dictionary[[]big.Word]
}

// view is a site after a permutation.
type view struct {
	hash             uint64 // of its core
	set, place, rank uint32
}

// shape writes the shape of a world to s.
func (h *shaper) shape(ids []uint32, s *shape) {
	last, chosen := len(ids)-1, 0
	for k, control := range h.environment(ids[last]) {
		for place, id := range ids[:last] {
			control += h.site(place, id)[k].hash
		}
		if k == 0 || control < s.control {
			s.control, chosen = control, k
		}
	}
	s.rank = 0
	for place, id := range ids[:last] {
		v := &h.site(place, id)[chosen]
		s.sets[v.place] = v.set
		s.rank += int(v.rank)
	}
}

// includes reports whether the sets a have all messages of the sets b.
func (h *shaper) includes(a, b []uint32) bool {
	for place := range a {
		if a[place] == b[place] {
			continue
		}
		more, fewer := h.sets.values[a[place]], h.sets.values[b[place]]
		if len(fewer) > len(more) {
			return false
		}
		for i, bits := range fewer {
			if bits&^more[i] != 0 {
				return false
			}
		}
	}
	return true
}

func (h *shaper) environment(id uint32) []uint64 {
	for int(id) >= len(h.envs) {
		h.envs = append(h.envs, nil)
	}
	if h.envs[id] == nil {
		env := h.x.environment(id)
		h.envs[id] = []uint64{env.hash}
		for _, im := range h.images[1:] {
			h.envs[id] = append(h.envs[id], im.envs[env].hash)
		}
	}
	return h.envs[id]
}

func (h *shaper) site(place int, id uint32) []view {
	if views := h.views[place]; int(id) < len(views) && views[id] != nil {
		return views[id]
	}
	for int(id) >= len(h.views[place]) {
		h.views[place] = append(h.views[place], nil)
	}
	at, own := h.x.site(place, id), h.outlooks[place]
	for k, im := range h.images {
		o, n := own, at.node
		if k > 0 {
			o, n = h.outlooks[im.to[place]], im.nodes[n]
		}
		c, set := o.core(n), new(big.Int)
		for _, a := range own.arrivals(at.inbox) {
			if k > 0 {
				a.envelope = o.envelope(im.envelope(own.envelopeOf(a.envelope)))
			}
			if class := c.class(a.envelope); class > 0 {
				set.SetBit(set, 2*int(class), 1)
			}
		}
		for i := range n.node.Unsynced {
			for _, m := range n.node.Unsynced[i].Sends {
				key := explore.Envelope{To: m.To, Message: m.Message}.AppendTo(binary.AppendUvarint(nil, uint64(i)))
				set.SetBit(set, 2*int(h.waiting.number(string(key), struct{}{}))+1, 1)
			}
		}
		v := view{c.hash, h.sets.number(string(set.Bytes()), set.Bits()), uint32(o.at), uint32(c.rank)}
		h.views[place][id] = append(h.views[place][id], v)
	}
	return h.views[place][id]
}
