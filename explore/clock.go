package explore

import (
	"encoding/binary"
	"slices"
	"time"
)

// Clocks describes the clocks that the machines of a machine.Clocked protocol
// read. Each node has one clock. It starts at 0 and advances with each Tick
// event, even while the node is down.
//
// An exhaustive search needs both Apart and Until. A simulation advances the
// clocks with virtual time and ignores these bounds.
type Clocks struct {
	// Unit is how far one Tick advances a clock, or 0 if machines read no
	// clock.
	Unit time.Duration
	// Apart is the maximum difference between two clocks, in units.
	Apart int
	// Until is the highest reading of a clock, in units.
	Until int
}

// MayTick reports whether the clock of the i-th node may advance, given the
// readings of all clocks.
func (c Clocks) MayTick(readings []time.Duration, i int) bool {
	next := int64(readings[i]/c.Unit) + 1
	return next <= int64(c.Until) && next-int64(slices.Min(readings)/c.Unit) <= int64(c.Apart)
}

// Clock is the clock of a node.
type Clock struct {
	// Now is the current reading.
	Now time.Duration
	// Unit equals System.Clocks.Unit.
	Unit time.Duration
}

// appendTo appends the reading, and nothing if machines read no clock.
func (c Clock) appendTo(b []byte) []byte {
	if c.Unit == 0 {
		return b
	}
	return binary.AppendUvarint(b, uint64(c.Now/c.Unit))
}

// Readings returns the clock readings of all nodes.
func (w *World) Readings() []time.Duration {
	readings := make([]time.Duration, len(w.Nodes))
	for i, n := range w.Nodes {
		readings[i] = n.Clock.Now
	}
	return readings
}
