package pebblestore

import (
	"cmp"
	"math"
	"slices"

	"github.com/tenet-go/tenet/internal/kvindex"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/server/internal/packed"
)

// Scan implements kv.Storage.
func (s *store) Scan(span kv.Span, revision uint64, values bool) kv.Cursor {
	return s.scan(span, kvindex.Any, revision, 0, values)
}

// Live is Scan without the keys that were deleted by revision and not put again. It
// does not read ahead beyond limit pairs, unless that is 0.
func (s *store) Live(span kv.Span, revision, limit uint64, values bool) kv.Cursor {
	return s.scan(span, kvindex.LiveAt(revision), revision, limit, values)
}

func (s *store) scan(span kv.Span, f kvindex.Filter, revision, limit uint64, values bool) kv.Cursor {
	keys := keyCursor{reader{s: s}, s.index.Cursor(kvindex.Span(span.Key, span.End), f), revision}
	if values {
		return &valueCursor{keyCursor: keys, left: cmp.Or(limit, math.MaxUint64)}
	}
	return new(keys)
}

// keyCursor returns pairs without the values that the index lacks.
type keyCursor struct {
	reader
	keys     packed.Cursor
	revision uint64
}

// next returns the zero version at the end.
func (c *keyCursor) next() (key string, v version) {
	for {
		e, found := c.keys.Next()
		if !found {
			return "", version{}
		}
		if v := c.at(unpack(e), c.revision); v.mod != 0 {
			return e.Key, v
		}
	}
}

func (c *keyCursor) Next() *kv.Pair {
	key, v := c.next()
	return c.pair(key, v, false)
}

// A valueCursor reads ahead until it has so many pairs or bytes.
const aheadPairs, aheadBytes = 256, 256 << 10

// valueCursor returns whole pairs. Values are stored in the order of their writes.
// It reads them in that order, which visits each of Pebble's files only once.
type valueCursor struct {
	keyCursor
	ahead []*kv.Pair
	// left is how many pairs the caller may need after those.
	left uint64
}

func (c *valueCursor) Next() (p *kv.Pair) {
	if len(c.ahead) == 0 {
		c.readAhead()
	}
	if len(c.ahead) > 0 {
		p, c.ahead = c.ahead[0], c.ahead[1:]
	}
	return p
}

func (c *valueCursor) readAhead() {
	type lookup struct {
		sequence uint64
		pair     *kv.Pair
	}
	lookups := make([]lookup, 0, aheadPairs)
	for n, size := min(max(c.left, 1), aheadPairs), uint64(0); n > 0 && size < aheadBytes; n-- {
		key, v := c.next()
		if v.mod == 0 {
			break
		}
		// Inline values are stored in key order, so this is the time to read them.
		p := c.pair(key, v, v.value == 0)
		c.ahead, size, c.left = append(c.ahead, p), size+v.size, max(c.left, 1)-1
		if v.value != 0 {
			lookups = append(lookups, lookup{v.value, p})
		}
	}
	slices.SortFunc(lookups, func(a, b lookup) int { return cmp.Compare(a.sequence, b.sequence) })
	for _, l := range lookups {
		c.fill(l.pair, l.sequence)
	}
}
