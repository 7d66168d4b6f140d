package format

import (
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
)

// MaxRuns limits Decoded.Skipped.
const MaxRuns = 1024

// Run is the commands with the indexes First to Last.
type Run struct {
	First, Last uint64
	// Reason is the decoder's complaint about the first one. It is not encoded.
	Reason string
}

// Decoded says which commands a node's application has decoded: those after the index
// After and up to Through, except for Skipped. It says nothing about other commands.
type Decoded struct {
	After, Through uint64
	// Skipped is in ascending order, and its runs do not touch.
	Skipped []Run
}

// Skip adds a command that could not be decoded. Its index is above Through, and the
// commands between the two were decoded.
func (d *Decoded) Skip(index uint64, reason string) {
	d.Through = index
	if last := len(d.Skipped) - 1; last >= 0 && d.Skipped[last].Last == index-1 {
		d.Skipped[last].Last = index
		return
	}
	if len(d.Skipped) == MaxRuns {
		// The oldest run must not count as decoded once it is forgotten.
		d.After = d.Skipped[0].Last
		d.Skipped = d.Skipped[1:]
	}
	d.Skipped = append(d.Skipped, Run{First: index, Last: index, Reason: reason})
}

// Covers reports whether d says anything about a command.
func (d *Decoded) Covers(index uint64) bool { return d.After < index && index <= d.Through }

// HasAny reports whether any of the commands first to last was decoded.
func (d *Decoded) HasAny(first, last uint64) bool {
	if d.After >= d.Through {
		return false
	}
	first, last = max(first, d.After+1), min(last, d.Through)
	if first > last {
		return false
	}
	// Runs do not touch, so commands that were all skipped are in one run.
	i, found := slices.BinarySearchFunc(d.Skipped, first, func(r Run, index uint64) int {
		switch {
		case r.Last < index:
			return -1
		case r.First > index:
			return 1
		}
		return 0
	})
	return !found || d.Skipped[i].Last < last
}

// AppendTo appends the encoding to b.
func (d *Decoded) AppendTo(b []byte) []byte {
	b = wire.AppendUints(b, d.After, d.Through, uint64(len(d.Skipped)))
	for _, r := range d.Skipped {
		b = wire.AppendUints(b, r.First, r.Last)
	}
	return b
}

// ReadDecoded reads what Decoded.AppendTo wrote.
func ReadDecoded(r *wire.Reader) (d Decoded) {
	d.After, d.Through = r.Uvarint("first index"), r.Uvarint("last index")
	for range count(r, "runs", MaxRuns) {
		d.Skipped = append(d.Skipped, Run{First: r.Uvarint("first of a run"), Last: r.Uvarint("last of a run")})
	}
	return d
}
