package resulthash

import (
	"slices"

	"github.com/tenet-go/tenet/rsm"
)

// A database stores the hashes in a ring of pages, each written once it is full.
// The tail has the later hashes, and is written with each transaction. The keys
// are above those of package rsm.
const (
	tailKey  = 1 << 13
	pageSize = 64
)

// pageKey returns the key of the page that ends at an index.
func pageKey(end uint64) uint32 { return tailKey + 1 + uint32(end%WindowSize/pageSize) }

// AppendRecords appends the pages that were filled after the index saved, and the
// tail of a transaction that ends at applied.
func (w *Window) AppendRecords(records []rsm.Record, saved, applied uint64) []rsm.Record {
	// Pages begin at multiples of their size.
	from := max(saved, w.base) / pageSize * pageSize
	for ; from+pageSize <= w.last; from += pageSize {
		end := from + pageSize
		page := w.Page(from, end, end)
		records = append(records, rsm.Record{Key: pageKey(end), Value: string(page.Encode())})
	}
	tail := w.Page(from, w.last, applied)
	return append(records, rsm.Record{Key: tailKey, Value: string(tail.Encode())})
}

// Load adds the hashes in the records of a database that ends at applied, back to
// the first page that is missing or corrupt. It adds none if a release without
// hashes has made the last transaction.
func (w *Window) Load(record func(key uint32) (string, error), applied uint64) error {
	var pages []Page // the newest first
	key := uint32(tailKey)
	stamp := applied
	for {
		text, err := record(key)
		if err != nil {
			return err
		}
		// The stamp exposes a stale tail, and a page of another turn of the ring.
		page, ok := DecodePage(text, stamp)
		if !ok {
			break
		}
		pages = append(pages, page)
		// Earlier pages may belong to a replaced state.
		if page.from <= pages[0].base {
			break
		}
		stamp = page.from
		key = pageKey(stamp)
	}
	for _, page := range slices.Backward(pages) {
		w.AddPage(page)
	}
	return nil
}
