// Package initial collects what a history shows about the initial values of
// registers, keys and counters. A value is shown if an operation found it before any
// other could have produced it. That is so once the other is called, even if it fails.
package initial

import (
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
)

// Kind is what an operation does with the value of a key.
type Kind uint8

const (
	// Finds means that the key had the value: a read returned it, or a
	// compare-and-set that expected it succeeded.
	Finds Kind = iota
	// Expects means that the effect depends on whether the key had the value, as
	// for a compare-and-set of unknown outcome.
	Expects
	// Writes means that the operation may have stored the value.
	Writes
	// Changes means that the operation may have appended or added to the old value.
	Changes
)

// Access is one use of a key.
type Access struct {
	Kind       Kind
	Key, Value history.Value
	// ByCAS is true for a find by a compare-and-set.
	ByCAS bool
}

// Source is a model whose objects hold a value.
type Source interface {
	// AppendAccesses appends the accesses of op. A failed operation counts as one
	// of unknown outcome: if a read returns its value, the system has a bug, and
	// the value is not the initial one.
	AppendAccesses(list []Access, op *history.Operation) []Access
}

// Find is an operation that found a value in a key.
type Find struct {
	Access
	Op *history.Operation
}

// Clues is what the beginning of each key shows. An operation is early if it was
// called before any successful write of its key returned. Only an early operation
// can depend on the initial value.
type Clues struct {
	source Source
	// spansKeys is true if an operation may access other keys than Operation.Key.
	spansKeys bool

	keys map[history.Value]*key
	// written is the earliest call of an operation that may have written a value.
	written map[history.Entry]int64
	// finds may show initial values, unless a concurrent write explains them.
	finds []Find
	// blanks has the blank values that early operations found or expected.
	blanks  map[history.Value]bool
	scratch []Access
}

// key is the beginning of one key. A time is history.Never until its event occurs.
type key struct {
	// overwritten is the earliest return of a successful write.
	overwritten int64
	// changed is the earliest call of an append or addition.
	changed int64
	// lastFind is the latest return of the key's finds. Writes matter until then.
	lastFind int64
	// newest is the position of the key's newest entry in Clues.finds, or -1.
	newest int
	// observed is true if an early operation found the value.
	observed bool
}

// New returns empty clues.
func New(source Source) *Clues {
	_, spansKeys := source.(interface {
		InitOf(register history.Value) history.Value
	})
	return &Clues{
		source: source, spansKeys: spansKeys,
		keys: map[history.Value]*key{}, written: map[history.Entry]int64{}, blanks: map[history.Value]bool{},
	}
}

// Of returns the clues of a whole history.
func Of(source Source, h *history.History) *Clues {
	c := New(source)
	for i := range h.Operations {
		c.Add(&h.Operations[i])
	}
	return c
}

// Add takes an operation. The operations of a key come in the order of their calls.
func (c *Clues) Add(op *history.Operation) {
	if !c.spansKeys && c.key(op.Key).isPast(op) { // saves decoding most operations
		return
	}
	c.scratch = c.source.AppendAccesses(c.scratch[:0], op)
	for _, a := range c.scratch {
		if k := c.key(a.Key); !k.isPast(op) {
			c.add(k, a, op)
		}
	}
}

func (c *Clues) key(name history.Value) *key {
	k := c.keys[name]
	if k == nil {
		k = &key{overwritten: history.Never, changed: history.Never, lastFind: -1, newest: -1}
		c.keys[name] = k
	}
	return k
}

// isPast reports whether op can neither add a clue nor explain an earlier one.
func (k *key) isPast(op *history.Operation) bool {
	hidden := k.overwritten < op.Call || k.observed && k.changed <= op.Call
	return hidden && k.lastFind < op.Call
}

func (c *Clues) add(k *key, a Access, op *history.Operation) {
	switch a.Kind {
	case Writes:
		entry := history.Entry{Key: a.Key, Value: a.Value}
		if _, earlier := c.written[entry]; !earlier {
			c.written[entry] = op.Call
		}
		if op.Status == history.OK {
			k.overwritten = min(k.overwritten, op.Return)
		}
		return
	case Changes:
		k.changed = min(k.changed, op.Call)
	}
	if k.overwritten < op.Call {
		return
	}
	if a.Kind != Changes && IsBlank(a.Value) {
		c.blanks[a.Value] = true
	}
	if a.Kind == Finds {
		k.observed = true
		c.addFind(k, Find{a, op})
	}
}

func (c *Clues) addFind(k *key, f Find) {
	if c.isExplained(f) {
		return
	}
	// A key that is only read must not fill the memory. Of equal finds, the first
	// to return is the hardest to explain.
	if k.newest >= 0 && c.finds[k.newest].covers(f) {
		return
	}
	k.newest = len(c.finds)
	k.lastFind = max(k.lastFind, f.Op.Return)
	c.finds = append(c.finds, f)
}

// covers reports whether a later find in the same key shows no more than f does.
func (f Find) covers(later Find) bool {
	return f.Value == later.Value && f.Op.Return <= later.Op.Return && (!f.ByCAS || later.ByCAS)
}

// isExplained reports whether an operation could have produced the value in time.
func (c *Clues) isExplained(f Find) bool {
	call, isWritten := c.written[history.Entry{Key: f.Key, Value: f.Value}]
	return isWritten && call <= f.Op.Return || c.keys[f.Key].changed <= f.Op.Return
}

// Shown returns, for each key that shows its initial value, an early operation
// that found the value before any operation could have produced it. If a key
// shows several values, the history is in violation. Shown then prefers nil, then a
// read, and otherwise the first.
func (c *Clues) Shown() []Find {
	position := map[history.Value]int{}
	var shown []Find
	for _, f := range c.finds {
		i, seen := position[f.Key]
		switch {
		case c.isExplained(f):
		case !seen:
			position[f.Key] = len(shown)
			shown = append(shown, f)
		case f.Value.IsNil(), shown[i].ByCAS && !f.ByCAS:
			shown[i] = f
		}
	}
	return shown
}

// MayStartAs reports whether an early operation found or expected a blank value.
func (c *Clues) MayStartAs(blank history.Value) bool { return c.blanks[blank] }

// AllAre reports whether all finds have the value.
func AllAre(finds []Find, value history.Value) bool {
	return !slices.ContainsFunc(finds, func(f Find) bool { return f.Value != value })
}

// IsBlank reports whether v is empty or zero, as the value of a new object is.
func IsBlank(v history.Value) bool {
	switch v.Kind() {
	case history.KindList, history.KindSet, history.KindMap:
		return v.Len() == 0
	case history.KindFloat:
		x, _ := v.Float()
		return x == 0
	}
	text, isText := v.Text()
	return v.IsNil() || v == history.Int(0) || v == history.Bool(false) || isText && (text == "" || text == "0" || text == "empty")
}

// Blanks returns the blank values that operations of h found or expected, at any time.
func Blanks(source Source, h *history.History) []history.Value {
	var blanks []history.Value
	var accesses []Access
	for i := range h.Operations {
		accesses = source.AppendAccesses(accesses[:0], &h.Operations[i])
		for _, a := range accesses {
			if (a.Kind == Finds || a.Kind == Expects) && IsBlank(a.Value) && !slices.Contains(blanks, a.Value) {
				blanks = append(blanks, a.Value)
			}
		}
	}
	return blanks
}
