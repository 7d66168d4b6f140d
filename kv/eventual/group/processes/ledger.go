package processes

import (
	"fmt"
	"slices"
	"strconv"
	"sync"
)

// ledger records the requests of clients and their outcomes. Its clock is the
// number of acknowledged writes.
type ledger struct {
	mu     sync.Mutex
	values map[string]*value
	// expected has, by key, the acknowledged values that no client has tried to
	// replace.
	expected                map[string][]*value
	reads, writes, unknowns int
}

// value is the history of one value. A time of 0 means never.
type value struct {
	key, text              string
	acknowledged, replaced int
	// seen means that a client has tried to replace the value. refused means that
	// its write had no effect.
	seen, refused bool
}

// write is a write request. Its value is "" if it deletes.
type write struct {
	value    string
	replaces []string
}

func (l *ledger) now() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.writes
}

// begin notes a write that replaces some values, and adds one or not.
func (l *ledger) begin(key string, replaces []string, adds bool) write {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.values == nil {
		l.values, l.expected = map[string]*value{}, map[string][]*value{}
	}
	for _, text := range replaces {
		l.values[text].seen = true
	}
	l.expected[key] = slices.DeleteFunc(l.expected[key], func(v *value) bool { return v.seen })
	w := write{replaces: replaces}
	if adds {
		w.value = "v" + strconv.Itoa(len(l.values))
		l.values[w.value] = &value{key: key, text: w.value}
	}
	return w
}

// end notes the outcome of a write.
func (l *ledger) end(w write, acknowledged, refused bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	v := l.values[w.value]
	switch {
	case acknowledged:
		l.writes++
		for _, text := range w.replaces {
			if old := l.values[text]; old.replaced == 0 {
				old.replaced = l.writes
			}
		}
		if v != nil && !v.seen {
			v.acknowledged, l.expected[v.key] = l.writes, append(l.expected[v.key], v)
		}
	case !refused:
		l.unknowns++
	case v != nil:
		v.refused = true
	}
}

// check returns what is wrong with the values that a read has found.
func (l *ledger) check(key string, began int, found []string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.reads++
	for _, text := range found {
		switch v := l.values[text]; {
		case v == nil || v.key != key || v.refused:
			return fmt.Errorf("%s has the value %s, which was not written", key, text)
		case v.replaced > 0 && v.replaced <= began:
			return fmt.Errorf("%s has the value %s again, which an acknowledged write has replaced", key, text)
		}
	}
	for _, v := range l.expected[key] {
		if v.acknowledged <= began && !slices.Contains(found, v.text) {
			return fmt.Errorf("%s has the values %v, and has lost %s, which was acknowledged", key, found, v.text)
		}
	}
	return nil
}
