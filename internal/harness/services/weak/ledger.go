package weak

import (
	"fmt"
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
)

// ledger has the writes of a run, and checks siblings against them. A set of writes
// is a bit set of their numbers.
//
// Each operation has a past: the writes that it must reflect. The consistency model
// decides which operations share one.
type ledger struct {
	writes []*write
	// keys has those that were written, in order.
	keys  []string
	byKey map[string][]*write
	// eventual says that a value comes only with the writes that it has replaced.
	// Otherwise it comes with its whole past, as in a causal store.
	eventual bool
}

type write struct {
	kv.Write
	number int
	at     machine.NodeID
	// past has this write, and those that come with it.
	past *big.Int
	// read are the values of its context. A blind write replaces its past instead,
	// and may replace all with a number below until: those that began before it was
	// acknowledged or read.
	read  []*write
	until int

	acknowledged bool
	refused      error
	// durable says that it was acknowledged or read.
	durable bool
	// settled says that it has reached all replicas, and excused that it may be lost.
	settled, excused bool
}

func (w *write) String() string { return strconv.Itoa(w.number) }

func (w *write) in(set *big.Int) bool { return set.Bit(w.number) == 1 }

// replaces reports whether w must replace another write of its key.
func (w *write) replaces(old *write) bool {
	if w.Blind {
		return old != w && old.in(w.past)
	}
	return slices.Contains(w.read, old)
}

// begin adds a write, and gives it a unique value of at least size bytes. That is its
// number, or the empty string for the first write of a key.
func (l *ledger) begin(w *write, size int, past *big.Int) {
	w.number = len(l.writes)
	w.past = new(big.Int).SetBit(past, w.number, 1)
	at, known := slices.BinarySearch(l.keys, w.Key)
	if !known {
		l.keys = slices.Insert(l.keys, at, w.Key)
	}
	if known || size > 0 {
		w.Value = w.String() + strings.Repeat(".", max(size-len(w.String()), 0))
	}
	if w.Blind {
		w.until = math.MaxInt
	}
	if l.byKey == nil {
		l.byKey = map[string][]*write{}
	}
	l.writes, l.byKey[w.Key] = append(l.writes, w), append(l.byKey[w.Key], w)
}

// confirm records that a write was acknowledged or read.
func (l *ledger) confirm(w *write) { w.durable, w.until = true, min(w.until, len(l.writes)) }

// required returns the writes that the store must never lose.
func (l *ledger) required() *big.Int {
	set := new(big.Int)
	for _, w := range l.writes {
		if w.durable && !w.excused {
			set.SetBit(set, w.number, 1)
		}
	}
	return set
}

// refusedAmong returns an error if a value is that of a write that was reported as not applied.
func (l *ledger) refusedAmong(key string, values []string) error {
	for _, w := range l.byKey[key] {
		if w.refused != nil && !w.Delete && slices.Contains(values, w.Value) {
			return fmt.Errorf("key %s has the value %v, whose write has returned: %w", key, w, w.refused)
		}
	}
	return nil
}

// identify returns the writes of the values of a key, and adds their pasts to past.
func (l *ledger) identify(key string, values []string, past *big.Int) (found []*write, _ error) {
	if err := l.refusedAmong(key, values); err != nil {
		return nil, err
	}
	for _, value := range values {
		i := slices.IndexFunc(l.byKey[key], func(w *write) bool { return w.Value == value && !w.Delete })
		if i < 0 || slices.Contains(found, l.byKey[key][i]) {
			return nil, fmt.Errorf("key %s has the values %.12q, but %.12q was not written to it, or only once", key, values, value)
		}
		w := l.byKey[key][i]
		found = append(found, w)
		implied := new(big.Int)
		l.addImplied(w, implied)
		past.Or(past, implied)
		l.confirm(w)
	}
	return found, nil
}

// addImplied adds a write to a set, with the writes that a reader of its value must see too.
func (l *ledger) addImplied(w *write, set *big.Int) {
	if !l.eventual || w.Blind {
		set.Or(set, w.past)
		return
	}
	if w.in(set) { // it was reached on another path
		return
	}
	set.SetBit(set, w.number, 1)
	for _, old := range w.read {
		l.addImplied(old, set)
	}
}

// explain checks the values of a key against a past, to which it adds theirs.
func (l *ledger) explain(key string, values []string, past *big.Int) ([]*write, error) {
	found, err := l.identify(key, values, past)
	if err != nil {
		return nil, err
	}
	for _, old := range found {
		if w := l.successor(old, past); w != nil {
			return nil, fmt.Errorf("key %s has the values %v, although write %v has replaced %v", key, found, w, old)
		}
	}
	if w := l.missing(key, found, past); w != nil {
		return nil, fmt.Errorf("key %s has the values %v, and lacks %v, which none of them has replaced", key, found, w)
	}
	return found, nil
}

// successor returns a write of a past that has replaced old, or nil.
func (l *ledger) successor(old *write, past *big.Int) *write {
	for _, w := range slices.Backward(l.byKey[old.Key]) {
		if w == old {
			break
		}
		if w.in(past) && w.replaces(old) {
			return w
		}
	}
	return nil
}

// missing returns a write of a past that is not accounted for, or nil. A write is
// accounted for if it is found, is a deletion, or may have been replaced by one that
// is accounted for. What a blind write has replaced took effect before it, and so
// cannot account for later writes.
func (l *ledger) missing(key string, found []*write, past *big.Int) *write {
	accounted, below := map[*write]bool{}, 0
	for _, w := range slices.Backward(l.byKey[key]) {
		if accounted[w] || w.Delete && w.refused == nil || slices.Contains(found, w) {
			accounted[w], below = true, max(below, w.until)
			for _, old := range w.read {
				accounted[old] = true
			}
		}
	}
	for _, w := range l.byKey[key] {
		if w.in(past) && !accounted[w] && w.number >= below {
			return w
		}
	}
	return nil
}

// explainKeys checks the keys under a prefix against a past.
func (l *ledger) explainKeys(prefix string, keys []string, past *big.Int) error {
	for i, key := range keys {
		if !strings.HasPrefix(key, prefix) || i > 0 && key <= keys[i-1] || !l.mayExist(key, past) {
			return fmt.Errorf("the keys under %q include %s, which is out of place or has no value", prefix, key)
		}
	}
	for _, key := range l.keys {
		if _, listed := slices.BinarySearch(keys, key); listed || !strings.HasPrefix(key, prefix) {
			continue
		}
		if w := l.missing(key, nil, past); w != nil {
			return fmt.Errorf("the keys under %q lack %s, whose value %v was not deleted", prefix, key, w)
		}
	}
	return nil
}

func (l *ledger) mayExist(key string, past *big.Int) bool {
	for _, w := range slices.Backward(l.byKey[key]) {
		if !w.Delete && w.refused == nil && l.successor(w, past) == nil {
			return true
		}
	}
	return false
}
