package packed

import (
	"iter"

	"github.com/tenet-go/tenet/internal/kvindex"
)

// Cursor iterates over entries in key order. Meanwhile, the entries that it has
// returned may be replaced, but none may be added or deleted.
type Cursor struct {
	index  *Index
	filter kvindex.Filter
	// records is what is left of page, and rest the range after that page.
	page    page
	records string
	rest    kvindex.Range
}

// Cursor returns a cursor for the entries of r that f selects.
func (x *Index) Cursor(r kvindex.Range, f kvindex.Filter) Cursor {
	return Cursor{index: x, filter: f, rest: r}
}

// Next returns the next entry, or false at the end.
func (c *Cursor) Next() (e Entry, found bool) {
	for c.records != "" || c.nextPage() {
		var r record
		r, c.records = cutRecord(c.records)
		e = r.entry()
		if c.filter(e.summary()) {
			e.Key = c.page.key(r)
			return e, true
		}
	}
	return Entry{}, false
}

// nextPage moves to the next selected page that has records in the range. It
// searches from the root each time, because replacing an entry can split a page,
// which a cursor of the tree does not allow.
func (c *Cursor) nextPage() bool {
	for c.records == "" && less(c.rest.From, c.rest.To) {
		p, found := c.index.pages.First(c.rest, c.filter)
		if !found {
			// The range ends in a page whose fence is outside of it.
			p = c.index.pageOf(c.rest.To)
		}
		if c.filter(p.summary) {
			c.page = p
			c.records = p.within(c.rest)
		}
		if !found {
			c.rest = kvindex.Range{}
			break
		}
		c.rest.From = successor(p.fence)
	}
	return c.records != ""
}

// successor returns the least key that is greater than k.
func successor(k kvindex.Key) kvindex.Key {
	return kvindex.Key{Lease: k.Lease, Text: k.Text + "\x00"}
}

// All yields what a [Cursor] returns.
func (x *Index) All(r kvindex.Range, f kvindex.Filter) iter.Seq[Entry] {
	return func(yield func(Entry) bool) {
		c := x.Cursor(r, f)
		for {
			e, found := c.Next()
			if !found || !yield(e) {
				return
			}
		}
	}
}

// Count returns how many keys of r exist at a revision. It calls existed for the
// keys that have changed since, and takes logarithmic time for all others.
func (x *Index) Count(r kvindex.Range, revision uint64, existed func(Entry) bool) uint64 {
	if less(lastFence, r.To) {
		r.To = lastFence // or pageOf would not find the last page
	}
	if !less(r.From, r.To) {
		return 0
	}
	first := x.pageOf(r.From)
	n := first.count(first.within(r), revision, existed)
	if !less(first.fence, r.To) {
		return n
	}
	last := x.pageOf(r.To)
	n += last.count(last.within(r), revision, existed)

	// The pages in between are in the range as a whole. The tree adds up those that
	// have not changed. It would count each of the others as one key at most.
	between := kvindex.Range{From: successor(first.fence), To: last.fence}
	unchanged := x.pages.Count(between, revision, func(p page) bool {
		n += p.count(p.records, revision, existed)
		return false
	})
	return n + unchanged
}

// count is Index.Count for some of p's records.
func (p *page) count(records string, revision uint64, existed func(Entry) bool) (n uint64) {
	kvindex.Spend(1)
	for records != "" {
		var r record
		r, records = cutRecord(records)
		e := r.entry()
		switch {
		case e.Last <= revision:
			n += e.summary().Live
		case e.First <= revision:
			e.Key = p.key(r)
			if existed(e) {
				n++
			}
		}
	}
	return n
}
