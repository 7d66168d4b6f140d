// Package pace keeps the periodic traffic of a node constant as its peers grow
// in number, by stretching the interval between its messages to each peer.
package pace

import (
	"sync/atomic"
	"time"
)

// Peers is the number of peers up to which intervals are not stretched.
const Peers = 8

// Pace is the factor by which intervals are stretched. The zero value is 1. It
// is safe for concurrent use.
type Pace struct{ extra atomic.Int64 }

// Set adapts intervals that were chosen for the number planned, or at least
// [Peers], to the number of peers.
func (p *Pace) Set(peers, planned int) { p.extra.Store(int64(max(peers-1, 0) / max(planned, Peers))) }

// Factor returns the factor, which is at least 1.
func (p *Pace) Factor() int { return int(p.extra.Load()) + 1 }

// Stretch multiplies the bounds of a timeout by the factor.
func (p *Pace) Stretch(least, most time.Duration) (time.Duration, time.Duration) {
	factor := time.Duration(p.Factor())
	return least * factor, most * factor
}
