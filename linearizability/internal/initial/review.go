package initial

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
)

// Review looks for operations that speak against inferred initial values.
type Review struct {
	// clues has the beginning of each key, including the keys that appear after
	// the values were inferred.
	clues *Clues
	// inferred has the value of each key that shows one, and usual that of the others.
	inferred map[history.Value]history.Value
	usual    history.Value
	alike    bool // see Clues.Weakness

	// firstWrites has the first write of each inferred value that is not blank, to any
	// key. It is nil until there is one.
	firstWrites map[history.Value]*history.Operation
	// rewrites has, for each key, an early write of the value that the key starts with.
	rewrites map[history.Value]*history.Operation
	// firstWrite is the earliest call of any write.
	firstWrite int64
	scratch    []Access
}

// Review returns a review of the values that c shows, where other keys start with
// the usual value. It has seen no operation.
func (c *Clues) Review(usual history.Value, alike bool) *Review {
	r := &Review{
		usual: usual, alike: alike, clues: New(c.source), inferred: map[history.Value]history.Value{}, firstWrite: history.Never,
		firstWrites: map[history.Value]*history.Operation{}, rewrites: map[history.Value]*history.Operation{},
	}
	for _, f := range c.Shown() {
		if !IsBlank(f.Value) {
			r.inferred[f.Key] = f.Value
			r.firstWrites[f.Value] = nil
		}
	}
	return r
}

// Add takes an operation, like [Clues.Add].
func (r *Review) Add(op *history.Operation) {
	r.clues.Add(op)
	if len(r.inferred) == 0 {
		return
	}
	r.scratch = r.clues.source.AppendAccesses(r.scratch[:0], op)
	for _, a := range r.scratch {
		if a.Kind != Writes && a.Kind != Changes {
			continue
		}
		r.firstWrite = min(r.firstWrite, op.Call)
		first, isInferred := r.firstWrites[a.Value]
		if !isInferred {
			continue
		}
		if first == nil || op.Call < first.Call {
			r.firstWrites[a.Value] = op
		}
		// A value may well return after another one, as a balance does.
		isFirst := op.Call <= r.clues.key(a.Key).overwritten
		if isFirst && a.Value == cmp.Or(r.inferred[a.Key], r.usual) && r.rewrites[a.Key] == nil {
			r.rewrites[a.Key] = op
		}
	}
}

// misplacedWrite returns an objection if one bug could have produced all shown values,
// by returning a written value too early, or for the wrong key. Otherwise it returns "".
func (r *Review) misplacedWrite(shown []Find) string {
	objection := ""
	beforeAllWrites := 0
	beforeItsWrite := map[history.Value]int{}
	for _, f := range shown {
		if IsBlank(f.Value) {
			continue
		}
		write := r.firstWrites[f.Value]
		if write == nil || f.Op.Return < write.Call {
			write = r.rewrites[f.Key]
			beforeItsWrite[f.Value]++
		}
		if f.Op.Return < r.firstWrite {
			beforeAllWrites++
		}
		// Two keys that agree, or that precede all writes, are a store that was loaded.
		if write == nil || beforeItsWrite[f.Value] > 1 || beforeAllWrites > 1 {
			return ""
		}
		if objection == "" {
			objection = fmt.Sprintf("%s, but process %d%s writes that value", f, write.Process, line(write.CallLine))
		}
	}
	return objection
}

// Objection returns what speaks against the inferred values, or "".
func (r *Review) Objection() string {
	shown := r.clues.Shown()
	if objection := r.misplacedWrite(shown); objection != "" {
		return objection
	}
	// If one key is new, all may be, and a bug has invented the other values.
	blank := slices.IndexFunc(shown, func(f Find) bool { return IsBlank(f.Value) })
	if blank >= 0 && !AllAre(shown, shown[blank].Value) {
		other := slices.IndexFunc(shown, func(f Find) bool { return f.Value != shown[blank].Value })
		return fmt.Sprintf("%s, but %s", shown[other], shown[blank])
	}
	if IsBlank(r.usual) && !AllAre(shown, r.usual) && r.clues.needsNewKey() {
		return fmt.Sprintf("%s, but another key seems to start as %s", shown[0], r.usual)
	}
	// A read that overlaps a write may be torn. That is as likely as a used store,
	// if there are keys that show nothing and that would get the same value.
	if r.alike && r.clues.InUse() && len(shown) < len(r.clues.keys) && !r.clues.findsBeforeWrites() {
		return fmt.Sprintf("%s, which only a read during a write shows", shown[0])
	}
	return r.clues.Weakness(r.usual, r.alike)
}

// findsBeforeWrites reports whether some find returned before any other write of its
// key was called.
func (c *Clues) findsBeforeWrites() bool {
	return slices.ContainsFunc(c.finds, func(f Find) bool {
		first := c.keys[f.Key].firstWrite
		return !c.isExplained(f) && (f.Op.Return < first || f.Op.Call == first)
	})
}

// Weakness returns why the shown values are too weak to excuse a violation, or "".
// Only a read counts, since a compare-and-set that ignores a missing key is a common
// bug. If the keys should start alike, as registers and counters do, one read counts
// for all keys, but the first read must precede every addition.
func (c *Clues) Weakness(usual history.Value, alike bool) string {
	const onlyCAS = "%s, which no read shows"
	shown := c.Shown()
	if !alike || len(shown) == 0 {
		if i := slices.IndexFunc(shown, func(f Find) bool { return f.ByCAS && f.Value != usual }); i >= 0 {
			return fmt.Sprintf(onlyCAS, shown[i])
		}
		return ""
	}
	if i := slices.IndexFunc(shown, func(f Find) bool { return f.Value != shown[0].Value }); i >= 0 {
		return fmt.Sprintf("%s and %s", shown[0], shown[i])
	}
	if !slices.ContainsFunc(shown, func(f Find) bool { return !f.ByCAS }) {
		return fmt.Sprintf(onlyCAS, shown[0])
	}
	for _, k := range c.keys {
		if k.changed <= c.firstFind.Return {
			return fmt.Sprintf("%s, but an addition begins before the first read ends", shown[0])
		}
	}
	return ""
}

// needsNewKey reports whether the reads of a key that shows no initial value may be
// valid only because the key is checked as a new one.
func (c *Clues) needsNewKey() bool {
	for name := range c.Open(false) {
		if k := c.keys[name]; k.observed && (k.changed != history.Never || k.mayBeBlank) {
			return true
		}
	}
	return false
}

// String returns a clause such as `key "x" starts as 5 (line 2)`.
func (f Find) String() string {
	subject := "the object"
	if !f.Key.IsNil() {
		subject = fmt.Sprintf("key %.60s", f.Key)
	}
	return fmt.Sprintf("%s starts as %.60s%s", subject, f.Value, line(f.Op.ReturnLine))
}

func line(number int32) string {
	if number <= 0 {
		return ""
	}
	return fmt.Sprintf(" (line %d)", number)
}
