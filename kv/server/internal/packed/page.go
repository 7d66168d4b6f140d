package packed

import (
	"strings"

	"github.com/tenet-go/tenet/internal/kvindex"
	"github.com/tenet-go/tenet/internal/wire"
)

// page holds the entries whose keys are greater than the fence of the page
// before it, and not greater than its own. It is immutable and not empty.
type page struct {
	fence   kvindex.Key
	summary kvindex.Summary
	// records has a record for each entry, in key order.
	records string
}

// lastFence is greater than all keys.
var lastFence = kvindex.Key{Lease: 1}

func less(a, b kvindex.Key) bool { return a.Lease < b.Lease || a.Lease == b.Lease && a.Text < b.Text }

// Key and Summary implement kvindex.Item.
func (p page) Key() kvindex.Key         { return p.fence }
func (p page) Summary() kvindex.Summary { return p.summary }

// record is an entry in a page. Its key is the first shared bytes of the fence,
// followed by suffix. No record depends on another, so a change leaves the other
// records of its page as they are.
type record struct {
	shared int
	suffix string
	// body is the rest of the entry.
	body string
}

// appendRecord appends the record of a key for a page with the given fence.
func appendRecord[S string | []byte](b []byte, fence kvindex.Key, key string, body S) []byte {
	shared := commonPrefix(fence.Text, key)
	b = wire.AppendUint(b, shared)
	b = wire.AppendString(b, key[shared:])
	b = wire.AppendUint(b, len(body))
	return append(b, body...)
}

func commonPrefix(a, b string) (n int) {
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}

// cutRecord returns the first record, and those after it.
func cutRecord(records string) (r record, rest string) {
	shared, rest := cutUvarint(records)
	r.shared = int(shared)
	r.suffix, rest = cutString(rest)
	r.body, rest = cutString(rest)
	return r, rest
}

// cutUvarint checks nothing, unlike a wire.Reader: pages never leave the process,
// and every lookup decodes dozens of numbers.
func cutUvarint(s string) (n uint64, rest string) {
	for i := 0; ; i++ {
		n |= uint64(s[i]&0x7f) << (7 * uint(i))
		if s[i] < 0x80 {
			return n, s[i+1:]
		}
	}
}

func cutString(s string) (text, rest string) {
	length, rest := cutUvarint(s)
	return rest[:length], rest[length:]
}

// appendBody appends all of an entry but its key.
func appendBody(b []byte, e Entry) []byte {
	// Most keys have one version, so the difference takes one byte.
	b = wire.AppendUints(b, e.Last, e.Last-e.First)
	b = wire.AppendBool(b, e.Deleted)
	return append(b, e.Data...)
}

// entry returns the entry of a record, without its key.
func (r record) entry() Entry {
	last, rest := cutUvarint(r.body)
	age, rest := cutUvarint(rest)
	return Entry{First: last - age, Last: last, Deleted: rest[0] == 1, Data: rest[1:]}
}

// key returns the key of one of p's records.
func (p *page) key(r record) string { return p.fence.Text[:r.shared] + r.suffix }

// seek returns the offset of the first record whose key is not less than key,
// which must not be greater than the fence.
func (p *page) seek(key string) (offset int, found bool) {
	kvindex.Spend(1)
	shared := commonPrefix(p.fence.Text, key)
	suffix := key[shared:]
	for offset < len(p.records) {
		r, rest := cutRecord(p.records[offset:])
		// Of two keys up to the fence, the greater shares at least as much with it.
		if r.shared > shared || r.shared == shared && r.suffix >= suffix {
			return offset, r.shared == shared && r.suffix == suffix
		}
		offset = len(p.records) - len(rest)
	}
	return offset, false
}

// within returns the records of a range that is not empty.
func (p *page) within(r kvindex.Range) string {
	return p.records[p.offset(r.From):p.offset(r.To)]
}

// offset is seek for the bound of a range, which may be beyond the fence.
func (p *page) offset(bound kvindex.Key) int {
	if bound.Lease > 0 || less(p.fence, bound) {
		return len(p.records)
	}
	offset, _ := p.seek(bound.Text)
	return offset
}

// summarize returns the summary of records.
func summarize(records string) kvindex.Summary {
	sum := kvindex.Summary{First: kvindex.Never, Due: kvindex.Never}
	for records != "" {
		var r record
		r, records = cutRecord(records)
		sum = plus(sum, r.entry().summary())
	}
	return sum
}

func plus(a, b kvindex.Summary) kvindex.Summary {
	return kvindex.Summary{Live: a.Live + b.Live, First: min(a.First, b.First), Last: max(a.Last, b.Last), Due: min(a.Due, b.Due)}
}

// refenced returns p's records as they are encoded for another fence.
func (p *page) refenced(fence kvindex.Key) string {
	b := make([]byte, 0, 2*maxPage)
	for records := p.records; records != ""; {
		var r record
		r, records = cutRecord(records)
		b = appendRecord(b, fence, p.key(r), r.body)
	}
	return string(b)
}

// split divides a page near its middle. It fails if the page has only one record.
func (p *page) split() (left, right page, ok bool) {
	last, rest := cutRecord(p.records)
	if rest == "" {
		return page{}, page{}, false
	}
	for {
		next, after := cutRecord(rest)
		if len(after) < len(p.records)/2 {
			break
		}
		last = next
		rest = after
	}
	// The copies keep the whole page from staying in memory for the sake of a part.
	fence := kvindex.Key{Text: strings.Clone(p.key(last))}
	head := page{fence: p.fence, records: p.records[:len(p.records)-len(rest)]}
	return newPage(fence, head.refenced(fence)), newPage(p.fence, strings.Clone(rest)), true
}

func newPage(fence kvindex.Key, records string) page {
	return page{fence: fence, summary: summarize(records), records: records}
}

// pageWith returns a page of sorted entries, whose fence is the last key.
func pageWith(entries []Entry) page {
	fence := kvindex.Key{Text: strings.Clone(entries[len(entries)-1].Key)}
	records := make([]byte, 0, maxPage)
	body := make([]byte, 0, 256)
	for _, e := range entries {
		body = appendBody(body[:0], e)
		records = appendRecord(records, fence, e.Key, body)
	}
	return newPage(fence, string(records))
}

// replaceInSummary adjusts the summary after one of p's records has been replaced.
func (p *page) replaceInSummary(before, after kvindex.Summary) {
	if after.First > before.First || after.Last < before.Last || after.Due > before.Due {
		p.summary = summarize(p.records) // a bound may have become tighter
		return
	}
	p.summary = plus(p.summary, after)
	p.summary.Live -= before.Live
}
