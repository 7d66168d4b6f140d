package replicated

import (
	"encoding/binary"
	"hash/crc32"
	"io"
	"slices"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/rsm"
)

// database is a persistent application as the replica sees it. It makes two facts
// survive a restart: that a Restore has begun, and the hashes of the results.
type database struct {
	rsm.Persistent
	n *Node
	// saved is the index up to which the records have the hashes.
	saved uint64
	// restored means that the comparer's hashes belong to a replaced state.
	restored bool
}

// ApplicationVersion implements rsm.Versioned.
func (d *database) ApplicationVersion() uint64 { return private.VersionOf(d.Persistent) }

// Restore marks the database as incomplete, until [Node.finishRestore]. The mark
// cannot be a record, because the application may delete those.
func (d *database) Restore(in io.Reader) error {
	if err := d.n.host.SetIncomplete(d.n.number, true); err != nil {
		return err
	}
	d.restored = true
	return d.Persistent.Restore(in)
}

// finishRestore makes a restored database durable, and then removes its mark.
func (n *Node) finishRestore() error {
	if n.database == nil {
		return nil
	}
	if err := n.database.Sync(); err != nil {
		return err
	}
	return n.host.SetIncomplete(n.number, false)
}

// Commit adds the hashes of the transaction's results to its records.
func (d *database) Commit(records []rsm.Record) error {
	c := &d.n.comparing
	c.mu.Lock()
	hashes := &c.hashes
	if d.restored {
		hashes = &resultHashes{}
	}
	records = hashes.appendRecords(records, d.saved, d.n.applier.Replica.Applied())
	d.saved, d.restored = hashes.last, false
	c.mu.Unlock()
	return d.Persistent.Commit(records)
}

// loadHashes gives the comparer the hashes of a database that ends at applied.
func (d *database) loadHashes(applied uint64) error {
	c := d.n.comparing.comparer // the node has not started
	err := c.hashes.load(d.Record, applied)
	d.saved, c.self.passed = c.hashes.last, applied
	return err
}

// The hashes are stored in a ring of pages, each written once it is full. The tail
// has the later hashes, and is written with each transaction. The keys are above
// those of package rsm.
const (
	tailKey  = 1 << 13
	pageSize = 64
)

// pageKey returns the key of the page that ends at an index.
func pageKey(end uint64) uint32 { return tailKey + 1 + uint32(end%resultWindow/pageSize) }

// appendRecords appends the pages that were filled after the index saved, and the
// tail of a transaction that ends at applied.
func (h *resultHashes) appendRecords(records []rsm.Record, saved, applied uint64) []rsm.Record {
	from := max(saved, h.base) / pageSize * pageSize
	for ; from+pageSize <= h.last; from += pageSize {
		records = append(records, rsm.Record{Key: pageKey(from + pageSize), Value: h.page(from, from+pageSize, from+pageSize).encode()})
	}
	return append(records, rsm.Record{Key: tailKey, Value: h.page(from, h.last, applied).encode()})
}

// load adds the stored hashes, back to the first page that is missing or corrupt.
// It adds none if a release without hashes has made the last transaction.
func (h *resultHashes) load(record func(uint32) (string, error), applied uint64) error {
	var pages []hashPage
	for key, stamp := uint32(tailKey), applied; ; key = pageKey(stamp) {
		text, err := record(key)
		if err != nil {
			return err
		}
		p, ok := decodePage(text)
		if !ok || p.stamp != stamp {
			break
		}
		pages, stamp = append(pages, p), p.from
		if stamp <= pages[0].base {
			break
		}
	}
	for _, p := range slices.Backward(pages) {
		h.addPage(p)
	}
	return nil
}

func (h *resultHashes) addPage(p hashPage) {
	for i, hash := range p.hashes {
		h.add(p.from+uint64(i)+1, hash)
	}
}

// hashPage has the hashes of the results after the index from.
type hashPage struct {
	// stamp is the index at which the page, its transaction or its snapshot ends.
	// Pages up to base may belong to a replaced state.
	stamp, base, from uint64
	hashes            []uint64
}

// page returns the known hashes in (from, to].
func (h *resultHashes) page(from, to, stamp uint64) hashPage {
	p := hashPage{stamp: stamp, base: h.base, from: min(max(from, h.base), to)}
	p.hashes = make([]uint64, 0, to-p.from)
	for index := p.from; index < to; index++ {
		p.hashes = append(p.hashes, h.digest(index, index+1))
	}
	return p
}

func (p hashPage) encode() string {
	b := make([]byte, 0, (len(p.hashes)+6)*binary.MaxVarintLen64)
	b = wire.AppendUintList(wire.AppendUints(b, noteFormat, p.stamp, p.base, p.from), p.hashes)
	return string(binary.BigEndian.AppendUint32(b, crc32.Checksum(b, castagnoli)))
}

func decodePage(text string) (p hashPage, ok bool) {
	r := wire.OfString(text)
	r.Uvarint("the format")
	p.stamp, p.base, p.from = r.Uvarint("the stamp"), r.Uvarint("the base"), r.Uvarint("the first index")
	for range r.AtMost("the number of hashes", maxNoted) {
		p.hashes = append(p.hashes, r.Uvarint("a hash"))
	}
	return p, p.encode() == text // which checks the format and the checksum
}
