// Package packed is an index of keys that needs little memory.
//
// It packs neighboring entries into pages of up to 1 KiB, which are the items of a
// [kvindex.Tree]. A page is a string of varints, in which the keys lack the prefix
// that they share with the page's upper bound. So an entry needs neither an
// allocation nor a pointer, and the garbage collector does not scan it. In return,
// each change copies a page.
package packed

import (
	"iter"
	"strings"

	"github.com/tenet-go/tenet/internal/kvindex"
)

// Entry is what the index knows about a key.
type Entry struct {
	Key string
	// First and Last bound the revisions of the key's versions.
	First, Last uint64
	// Deleted means that the last version is a deletion.
	Deleted bool
	// Data is opaque to the index. When the index returns it, it is part of a page.
	Data string
}

func (e Entry) summary() kvindex.Summary {
	if e.Deleted {
		return kvindex.Summary{First: e.First, Last: e.Last, Due: e.Last}
	}
	return kvindex.Summary{Live: 1, First: e.First, Last: e.Last, Due: kvindex.Never}
}

// Index is a set of entries, sorted by key. The zero value is empty. Load, Set and
// Delete must not run concurrently with other methods.
type Index struct{ pages kvindex.Tree[page] }

const (
	// maxPage is the size in bytes above which a page is split. A page costs about
	// 150 bytes beyond its records, whereas a larger one takes longer to search and
	// to copy.
	maxPage = 1 << 10
	// minPage is the size below which a deletion joins a page with the next.
	minPage = maxPage / 4
)

// Freeze returns an independent copy, in constant time.
func (x *Index) Freeze() Index { return Index{x.pages.Freeze()} }

// pageOf returns the page to which a key belongs. If there is none, it returns an
// empty last page.
func (x *Index) pageOf(key kvindex.Key) page {
	p, found := x.pages.First(kvindex.Range{From: key, To: kvindex.Everything.To}, kvindex.Any)
	if !found {
		return newPage(lastFence, "")
	}
	return p
}

// Get returns the entry of a key.
func (x *Index) Get(key string) (e Entry, found bool) {
	p := x.pageOf(kvindex.Key{Text: key})
	offset, found := p.seek(key)
	if !found {
		return Entry{}, false
	}
	r, _ := cutRecord(p.records[offset:])
	e = r.entry()
	e.Key = key
	return e, true
}

// Set adds an entry, or replaces the one with its key. It retains no part of e.
func (x *Index) Set(e Entry) {
	p := x.pageOf(kvindex.Key{Text: e.Key})
	offset, found := p.seek(e.Key)
	before := p.records[:offset]
	after := p.records[offset:]
	var replaced record
	if found {
		replaced, after = cutRecord(after)
	}
	// These buffers are on the stack, unless the entry is unusually large.
	body := appendBody(make([]byte, 0, 256), e)
	added := appendRecord(make([]byte, 0, 512), p.fence, e.Key, body)
	p.records = before + string(added) + after
	if found {
		p.replaceInSummary(replaced.entry().summary(), e.summary())
	} else {
		p.summary = plus(p.summary, e.summary())
	}
	x.store(p)
}

// store adds a page or replaces it, in as many parts as its size requires.
func (x *Index) store(p page) {
	if len(p.records) > maxPage {
		if left, right, ok := p.split(); ok {
			x.store(left)
			x.store(right)
			return
		}
	}
	if only, rest := cutRecord(p.records); rest == "" && len(only.suffix) > maxPage/2 {
		// As the fence, a long key takes no room in its page. Otherwise each key that
		// is added right before it would copy it, and be split off into a tiny page.
		x.pages.Delete(p.fence)
		fence := kvindex.Key{Text: strings.Clone(p.key(only))}
		p = newPage(fence, p.refenced(fence))
	}
	x.pages.Set(p)
}

// Delete removes the entry of a key, if there is one.
func (x *Index) Delete(key string) {
	p := x.pageOf(kvindex.Key{Text: key})
	offset, found := p.seek(key)
	if !found {
		return
	}
	_, after := cutRecord(p.records[offset:])
	p = newPage(p.fence, p.records[:offset]+after)
	if len(p.records) >= minPage {
		x.store(p)
		return
	}
	// Without this page, its keys belong to the next one.
	x.pages.Delete(p.fence)
	if p.records != "" {
		next := x.pageOf(p.fence)
		x.store(newPage(next.fence, p.refenced(next.fence)+next.records))
	}
}

// Load fills an empty index with entries that are sorted by key. Unlike Set, it
// makes full pages, and does not copy a page for each entry.
func (x *Index) Load(sorted iter.Seq[Entry]) {
	var batch []Entry
	// size is that of the batch's records if they shared nothing with their fence.
	size := 0
	for e := range sorted {
		size += recordSize(e)
		if len(batch) > 0 {
			// With e as the fence, each key would share at least what the first does.
			saved := (len(batch) + 1) * commonPrefix(batch[0].Key, e.Key)
			if size-saved > maxPage {
				x.store(pageWith(batch))
				batch = batch[:0]
				size = recordSize(e)
			}
		}
		batch = append(batch, e)
	}
	if len(batch) > 0 {
		x.store(pageWith(batch))
	}
}

// recordSize returns about how long the record of an entry is with its whole key.
// A page that turns out too large is split.
func recordSize(e Entry) int {
	const numbers = 10
	return numbers + len(e.Key) + len(e.Data)
}
