package shardtest

import (
	"encoding/binary"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
)

// set is a set of transactions.
type set uint16

func (s set) has(t int) bool { return s&(1<<t) != 0 }
func (s set) with(t int) set { return s | 1<<t }

func (s set) members() (all []int) {
	for t := 1; s>>t != 0; t++ {
		if s.has(t) {
			all = append(all, t)
		}
	}
	return all
}

// Ghost are the callers of the transactions, and the order of their calls in real
// time.
type Ghost struct {
	config          *Config
	began, returned set
	// after has for each transaction those that had returned when it began.
	after []set
}

// Offers implements explore.Ghost.
func (g *Ghost) Offers() (offers []explore.Offer) {
	for i := range g.after {
		if !g.began.has(i+1) && (g.returned == 0 || g.config.Programs[i].Kind != Snapshot) {
			offers = append(offers, explore.Offer{Node: machine.NodeID(i + 1), Request: machine.Request{ID: 1, Op: Begin{}}})
		}
	}
	return offers
}

// Observe implements explore.Ghost.
func (g *Ghost) Observe(step *explore.Step) explore.Ghost {
	if step.Action != ActionBegin && len(step.Applies) == 0 {
		return g
	}
	next, t := *g, int(step.Event.Node)
	if step.Action == ActionBegin {
		next.began, next.after = g.began.with(t), slices.Clone(g.after)
		next.after[t-1] = g.returned
	}
	if len(step.Applies) > 0 {
		next.returned = g.returned.with(t)
	}
	return &next
}

// AppendTo implements explore.Ghost.
func (g *Ghost) AppendTo(b []byte) []byte {
	for _, s := range append([]set{g.began, g.returned}, g.after...) {
		b = binary.AppendUvarint(b, uint64(s))
	}
	return b
}
