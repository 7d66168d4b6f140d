package kv

import (
	"iter"
	"maps"
	"slices"
	"sort"

	"github.com/tenet-go/tenet/internal/kvsnapshot"
)

// memory is the Storage in memory.
type memory struct {
	index index
	// changes only grows at its end or is replaced, so frozen copies can share it.
	changes  []*Pair
	attached map[uint64]map[string]struct{}
	edited   *history
}

func newMemory() *memory {
	return &memory{index: newIndex(), attached: map[uint64]map[string]struct{}{}}
}

func (m *memory) Find(key string, revision uint64, _ bool) *Pair {
	return m.index.get(key).at(revision)
}

func (m *memory) Scan(span Span, revision uint64, _ bool) Cursor {
	in, at, _ := m.index.find(span.Key)
	return &keyCursor{m.index.pieces[in].keys[at:], m.index.pieces[in+1:], span, revision}
}

type keyCursor struct {
	keys     []history
	pieces   []piece
	span     Span
	revision uint64
}

func (c *keyCursor) Next() *Pair {
	for {
		for len(c.keys) == 0 && len(c.pieces) > 0 {
			c.keys, c.pieces = c.pieces[0].keys, c.pieces[1:]
		}
		if len(c.keys) == 0 || c.span.endsBefore(c.keys[0].key) {
			return nil
		}
		p := c.keys[0].at(c.revision)
		if c.keys = c.keys[1:]; p != nil {
			return p
		}
	}
}

func (*keyCursor) Close() {}

func (m *memory) Count(span Span, revision uint64) (count uint64) {
	for h := range m.index.within(span) {
		if p := h.at(revision); p != nil && p.Version != 0 {
			count++
		}
	}
	return count
}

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

func (m *memory) LeaseKeys(lease uint64) iter.Seq[string] {
	return slices.Values(slices.Sorted(maps.Keys(m.attached[lease])))
}

func (m *memory) Edit(key string, _ bool) *Pair {
	m.edited = m.index.change(key)
	return m.edited.newest
}

func (m *memory) Add(p *Pair, _ uint64) {
	m.edited.key = p.Key
	m.edited.add(p)
	m.changes = append(m.changes, p)
}

func (m *memory) AddBase(p *Pair, _ uint64) { m.index.change(p.Key).add(p) }

func (m *memory) Middle(uint64) uint64 {
	if len(m.changes) == 0 {
		return 0
	}
	return m.changes[len(m.changes)/2].ModRevision
}

func (m *memory) Compact(_, revision uint64) (freed Limits) {
	for _, p := range m.changes[:m.changed(revision+1)] {
		h := m.index.get(p.Key)
		if h == nil {
			continue
		}
		compacted := *h
		size := compacted.compact(revision)
		freed.Total += size
		switch {
		case compacted.newest == nil:
			m.index.remove(p.Key)
		case size > 0:
			*m.index.change(p.Key) = compacted
		}
	}
	left := m.changed(revision)
	for _, p := range m.changes[:left] {
		freed.History += p.size()
	}
	m.changes = slices.Clone(m.changes[left:])
	return freed
}

func (m *memory) Attach(lease uint64, key string) {
	if m.attached[lease] == nil {
		m.attached[lease] = map[string]struct{}{}
	}
	m.attached[lease][key] = struct{}{}
}

func (m *memory) Detach(lease uint64, key string) { delete(m.attached[lease], key) }

func (m *memory) SetLease(l kvsnapshot.Lease) {
	if l.TTL == 0 {
		delete(m.attached, l.ID)
	}
}

func (m *memory) Freeze() Storage { return &memory{index: m.index.freeze(), changes: m.changes} }
func (*memory) Blank() Storage    { return newMemory() }

// The State itself has the only copy of its counters and leases.
func (*memory) Load() (_ kvsnapshot.Header, _ Limits, _ []kvsnapshot.Lease) { return }
func (*memory) Save(kvsnapshot.Header, Limits)                              {}

func (*memory) Err() error { return nil }
func (*memory) Seal()      {}
func (*memory) Release()   {}
func (*memory) Install()   {}
