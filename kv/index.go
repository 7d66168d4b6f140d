package kv

import (
	"iter"
	"slices"
)

// index holds the versions of all keys in key order. It is a sorted list split
// into pieces, so an insertion moves little data. Pieces are copied on write,
// so the result of freeze never changes.
type index struct {
	edition *edition
	pieces  []piece
	// listed is the edition that owns the list of pieces.
	listed *edition
}

// edition is the identity of an index between two copies.
type edition struct{ _ byte }

// piece is a part of the list. Its keys are not less than first, unless it is the
// first piece, and less than the first of the next one.
type piece struct {
	first string
	*content
}

// content has up to maxPiece keys. It may be changed by its edition only.
type content struct {
	edition *edition
	keys    []history
}

// maxPiece balances what an insertion moves within a piece and in the list of
// pieces.
const maxPiece = 128

func newIndex() index {
	e := new(edition)
	return index{e, []piece{{"", &content{edition: e}}}, e}
}

// freeze returns a copy that stays as it is.
func (x *index) freeze() index {
	frozen := *x
	x.edition = new(edition)
	return frozen
}

// find returns where a key is, or would be.
func (x *index) find(key string) (in, at int, found bool) {
	low, high := 1, len(x.pieces) // the piece before the first one that begins after key
	for low < high {
		if middle := (low + high) / 2; x.pieces[middle].first <= key {
			low = middle + 1
		} else {
			high = middle
		}
	}
	keys := x.pieces[low-1].keys
	from, to := 0, len(keys)
	for from < to {
		if middle := (from + to) / 2; keys[middle].key < key {
			from = middle + 1
		} else {
			to = middle
		}
	}
	return low - 1, from, from < len(keys) && keys[from].key == key
}

// get returns the versions of a key, or nil. They must not be changed.
func (x *index) get(key string) *history {
	in, at, found := x.find(key)
	if !found {
		return nil
	}
	return &x.pieces[in].keys[at]
}

// within returns the keys of a span, in their order.
func (x *index) within(s Span) iter.Seq[*history] {
	return func(yield func(*history) bool) {
		in, at, found := x.find(s.Key)
		if s.End == "" {
			if found {
				yield(&x.pieces[in].keys[at])
			}
			return
		}
		for _, p := range x.pieces[in:] {
			for i := at; i < len(p.keys); i++ {
				if h := &p.keys[i]; s.endsBefore(h.key) || !yield(h) {
					return
				}
			}
			at = 0
		}
	}
}

// own makes a piece, and the list, ready for changes.
func (x *index) own(in int) *content {
	if x.listed != x.edition {
		x.pieces, x.listed = slices.Clone(x.pieces), x.edition
	}
	c := x.pieces[in].content
	if c.edition != x.edition {
		keys := append(make([]history, 0, min(maxPiece, len(c.keys)+8)), c.keys...)
		c = &content{x.edition, keys}
		x.pieces[in].content = c
	}
	return c
}

// change returns the versions of a key, to be changed before the next call. A key
// that is not there is added without any.
func (x *index) change(key string) *history {
	in, at, found := x.find(key)
	c := x.own(in)
	if found {
		return &c.keys[at]
	}
	if len(c.keys) == maxPiece {
		in, at = x.split(in, at)
		c = x.pieces[in].content
	}
	c.keys = slices.Insert(c.keys, at, history{key: key})
	return &c.keys[at]
}

// split cuts a full piece in two, and returns where the place at is then. Keys
// that come in their order leave full pieces behind.
func (x *index) split(in, at int) (newIn, newAt int) {
	c := x.pieces[in].content
	cut := maxPiece / 2
	if at == maxPiece {
		cut = maxPiece - 1
	}
	right := &content{x.edition, append(make([]history, 0, maxPiece), c.keys[cut:]...)}
	clear(c.keys[cut:])
	c.keys = c.keys[:cut]
	x.pieces = slices.Insert(x.pieces, in+1, piece{right.keys[0].key, right})
	if at > cut {
		return in + 1, at - cut
	}
	return in, at
}

// remove removes a key that is there. Pieces that have become small are joined.
func (x *index) remove(key string) {
	in, at, _ := x.find(key)
	c := x.own(in)
	c.keys = slices.Delete(c.keys, at, at+1)
	if in > 0 && len(c.keys)+len(x.pieces[in-1].keys) <= maxPiece/2 {
		before := x.own(in - 1)
		before.keys = append(before.keys, c.keys...)
		x.pieces = slices.Delete(x.pieces, in, in+1)
	}
}
