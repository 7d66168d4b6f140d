package kv

import (
	"iter"
	"slices"
	"sort"

	"github.com/tenet-go/tenet/internal/kvindex"
	"github.com/tenet-go/tenet/internal/kvsnapshot"
)

// memory is the Storage in memory.
type memory struct {
	kvindex.Attached
	index kvindex.Tree[history]
	// changes only grows at its end or is replaced, so frozen copies can share it.
	changes []*Pair
	garbage uint64
	edited  history
}

var _ indexed = (*memory)(nil)

func newMemory() *memory { return &memory{} }

// history returns the versions of a key, which may be none.
func (m *memory) history(key string) history {
	h, _ := m.index.Get(kvindex.Key{Text: key})
	return h
}

func (m *memory) Find(key string, revision uint64, _ bool) *Pair {
	h := m.history(key)
	return h.at(revision)
}

func (m *memory) Scan(span Span, revision uint64, _ bool) Cursor {
	return &keyCursor{m.index.Cursor(kvindex.Span(span.Key, span.End), kvindex.Any), revision}
}

func (m *memory) Live(span Span, revision, _ uint64, _ bool) Cursor {
	return &keyCursor{m.index.Cursor(kvindex.Span(span.Key, span.End), kvindex.LiveAt(revision)), revision}
}

type keyCursor struct {
	keys     kvindex.Cursor[history]
	revision uint64
}

func (c *keyCursor) Next() *Pair {
	for h := c.keys.Next(); h != nil; h = c.keys.Next() {
		if p := h.at(c.revision); p != nil {
			return p
		}
	}
	return nil
}

func (*keyCursor) Close() {}

func (m *memory) Count(span Span, revision uint64) uint64 {
	return m.index.Count(kvindex.Span(span.Key, span.End), revision, func(h history) bool { return h.at(revision).Version != 0 })
}

func (m *memory) ChangedKeys(span Span, from uint64) iter.Seq[string] {
	return m.index.Changed(kvindex.Span(span.Key, span.End), from)
}

func (m *memory) NextChange(key string, from uint64) uint64 {
	h := m.history(key)
	return h.next(from)
}

func (m *memory) Position(revision uint64) uint64 { return uint64(m.changed(revision)) }
func (m *memory) KeyAt(_, position uint64) string { return m.changes[position].Key }
func (m *memory) Garbage(uint64) uint64           { return m.garbage }

func (m *memory) Changes(from uint64, _ Span) Cursor {
	return &changeCursor{m.changes[m.changed(from):]}
}

type changeCursor struct{ left []*Pair }

func (c *changeCursor) Next() (p *Pair) {
	if len(c.left) > 0 {
		p, c.left = c.left[0], c.left[1:]
	}
	return p
}

func (*changeCursor) Close() {}

// changed returns where the changes of a revision and later ones begin.
func (m *memory) changed(revision uint64) int {
	return sort.Search(len(m.changes), func(i int) bool { return m.changes[i].ModRevision >= revision })
}

func (m *memory) Edit(key string, _ bool) *Pair {
	m.edited = m.history(key)
	return m.edited.newest
}

func (m *memory) Add(p *Pair, size uint64) {
	if replaced := m.edited.newest; replaced != nil && replaced.Version != 0 {
		m.garbage += replaced.size()
	}
	if p.Version == 0 {
		m.garbage += size
	}
	m.edited.key = p.Key
	m.edited.add(p)
	m.index.Set(m.edited)
	m.edited = history{}
	m.changes = append(m.changes, p)
}

func (m *memory) AddBase(p *Pair, _ uint64) { m.index.Set(history{key: p.Key, newest: p}) }

func (m *memory) Middle(uint64) uint64 {
	if len(m.changes) == 0 {
		return 0
	}
	return m.changes[len(m.changes)/2].ModRevision
}

func (m *memory) Compact(_, revision uint64) (freed Limits) {
	for _, p := range m.changes[:m.changed(revision+1)] {
		h := m.history(p.Key)
		if h.newest == nil {
			continue
		}
		size := h.compact(revision)
		freed.Total, m.garbage = freed.Total+size, m.garbage-size
		switch {
		case h.newest == nil:
			m.index.Delete(h.Key())
		case size > 0:
			m.index.Set(h)
		}
	}
	left := m.changed(revision)
	for _, p := range m.changes[:left] {
		freed.History += p.size()
	}
	m.changes = slices.Clone(m.changes[left:])
	return freed
}

func (m *memory) Freeze() Storage {
	return &memory{Attached: m.Attached.Freeze(), index: m.index.Freeze(), changes: m.changes}
}

func (*memory) Blank() Storage { return newMemory() }

// The State itself has the only copy of its counters and leases.
func (*memory) Load() (_ kvsnapshot.Header, _ Limits, _ []kvsnapshot.Lease) { return }
func (*memory) SetLease(kvsnapshot.Lease)                                   {}
func (*memory) Save(kvsnapshot.Header, Limits)                              {}

func (*memory) Err() error { return nil }
func (*memory) Seal()      {}
func (*memory) Release()   {}
func (*memory) Install()   {}
