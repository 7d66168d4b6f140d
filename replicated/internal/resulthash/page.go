package resulthash

import (
	"encoding/binary"
	"hash/crc32"
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
)

// MaxPage is how many hashes a Page may have.
const MaxPage = 1 << 16

// looseFormat is that of a Page with loose hashes.
const looseFormat = 2

// Page has the hashes of consecutive results, for storage.
type Page struct {
	// stamp is the index at which the page, its transaction or its snapshot ends.
	stamp uint64
	// base is that of the Window. Pages up to it may belong to a replaced state.
	base uint64
	// hashes are those of the results after the index from.
	from   uint64
	hashes []uint64
	// loose is nil if it would equal hashes.
	loose []uint64
}

// Page returns the known hashes in (from, to]. stamp is the index at which the
// page, its transaction or its snapshot ends.
func (w *Window) Page(from, to, stamp uint64) Page {
	from = min(max(from, w.base), to)
	hashes := make([]uint64, 0, to-from)
	for index := from; index < to; index++ {
		hashes = append(hashes, w.Digest(index, index+1))
	}
	p := Page{stamp: stamp, base: w.base, from: from, hashes: hashes}
	if w.LastLoose() <= from {
		return p
	}
	loose := make([]uint64, 0, to-from)
	for index := from; index < to; index++ {
		loose = append(loose, w.Pair(index, index+1).Loose)
	}
	if !slices.Equal(loose, hashes) {
		p.loose = loose
	}
	return p
}

// AddPage adds the hashes of a page.
func (w *Window) AddPage(p Page) {
	for i, hash := range p.hashes {
		pair := Pair{Exact: hash, Loose: hash}
		if p.loose != nil {
			pair.Loose = p.loose[i]
		}
		w.AddPair(p.from+uint64(i)+1, pair)
	}
}

// Empty reports whether the page has no hashes.
func (p Page) Empty() bool { return len(p.hashes) == 0 }

// Encode returns the stored form, which ends with a checksum.
func (p Page) Encode() []byte {
	format := uint64(Format)
	if p.loose != nil {
		format = looseFormat
	}
	b := make([]byte, 0, (len(p.hashes)+len(p.loose)+6)*binary.MaxVarintLen64)
	b = wire.AppendUints(b, format, p.stamp, p.base, p.from)
	b = wire.AppendUintList(b, p.hashes)
	b = wire.AppendUints(b, p.loose...)
	return binary.BigEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
}

// DecodePage returns false unless text is an intact page with this stamp.
func DecodePage(text string, stamp uint64) (Page, bool) {
	r := wire.OfString(text)
	format := r.Uvarint("the format")
	p := Page{
		stamp: r.Uvarint("the stamp"),
		base:  r.Uvarint("the base"),
		from:  r.Uvarint("the first index"),
	}
	for range r.AtMost("the number of hashes", MaxPage) {
		p.hashes = append(p.hashes, r.Uvarint("a hash"))
	}
	if format == looseFormat {
		for range p.hashes {
			p.loose = append(p.loose, r.Uvarint("a loose hash"))
		}
	}
	// Encoding the page again checks the format and the checksum.
	if string(p.Encode()) != text {
		return Page{}, false
	}
	if p.stamp != stamp {
		return Page{}, false
	}
	return p, true
}
