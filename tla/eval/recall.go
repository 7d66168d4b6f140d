package eval

import (
	"math/bits"
	"slices"

	"github.com/tenet-go/tenet/tla/datum"
)

// Each part of a state has few different values: a node of a cluster has a few
// hundred states, while the cluster has hundreds of thousands. So an evaluator
// remembers the results of larger pieces of code by their inputs. Like states,
// inputs are compared by 64-bit hashes, one for each input.

const (
	// worthRecalling is the least work of code whose results are remembered.
	worthRecalling = 12
	// recallWork is the work of looking up a result. Each part of a state that
	// the result depends on takes readingWork more.
	recallWork  = 4
	readingWork = 2
	// mostInputs is the greatest number of inputs of code whose results are
	// remembered.
	mostInputs = 8
)

// inputs lists the places in a frame that a piece of code depends on.
type inputs struct {
	site     int // the number of the piece of code
	work     int // what a result that is found saves
	slots    []int
	readings []readingAt
}

// readingAt is a reading, with its slot in a frame.
type readingAt struct {
	reading
	slot    int
	derived *derived // nil for a variable
	entire  bool     // there is no point
}

// recalled returns code that remembers its results and looks them up by its
// inputs.
func (c *compiler) recalled(x code) code {
	if x.cheap || x.deps.working() < worthRecalling || c.unit.called || c.changing(x.deps) ||
		x.deps.has(onWorld) || x.deps.has(onChance) || x.deps.has(onCall) {
		return x
	}
	in, ok := c.inputsOf(x.deps)
	if !ok || x.deps.working() < worthRecalling+readingWork*len(in.readings) {
		return x
	}
	in.site, in.work = c.program.recalls, x.deps.working()
	c.program.recalls++
	x.deps.work = recallWork
	if truth := x.truth; truth != nil {
		x.value = nil
		x.truth = func(f *frame) bool {
			r := f.evaluator.recall
			k, ok := r.key(in, f)
			if !ok {
				return truth(f)
			}
			if holds, found := r.findTruth(k, in); found {
				return holds
			}
			holds := truth(f)
			r.keepTruth(k, holds)
			return holds
		}
		return x
	}
	value := x.value
	if change := x.change; change != nil {
		x.change = func(f *frame, c *datum.Change) {
			r := f.evaluator.recall
			k, ok := r.key(in, f)
			if !ok { // the results are seldom the same, so they should not be made
				change(f, c)
				return
			}
			v, found := r.find(k, in)
			if !found {
				if v = value(f); v.IsPlain() {
					r.keep(k, v)
				}
			}
			c.Be(v)
		}
	}
	x.value = func(f *frame) datum.Datum {
		r := f.evaluator.recall
		k, ok := r.key(in, f)
		if !ok {
			return value(f)
		}
		if v, found := r.find(k, in); found {
			return v
		}
		v := value(f)
		if v.IsPlain() { // other values keep frames
			r.keep(k, v)
		}
		return v
	}
	return x
}

// inputsOf finds the inputs of code in the frames of this unit. It returns
// false if one of them is not there, or if there are too many.
func (c *compiler) inputsOf(d deps) (*inputs, bool) {
	in := &inputs{}
	place := func(number int32) (int, bool) { return slices.BinarySearch(c.unit.numbers, number) }
	for _, e := range d.on {
		switch {
		case e >= firstSlot:
			slot, ok := place(e)
			if !ok {
				return nil, false
			}
			in.slots = append(in.slots, slot)
		case e < 0:
			r := readingAt{reading: c.readings[-e-1]}
			r.entire = r.point == point{}
			if n := r.variable - len(c.program.Variables); n >= 0 {
				if r.derived = &c.derived[n]; r.derived.unit != c.unit {
					return nil, false
				}
			}
			if r.whole != e && slices.Contains(d.on, r.whole) {
				continue
			}
			if r.point.slot != 0 {
				slot, ok := place(r.point.slot)
				if !ok {
					return nil, false
				}
				r.slot = slot
			}
			in.readings = append(in.readings, r)
		}
	}
	return in, len(in.slots)+len(in.readings) <= mostInputs
}

// value returns the value of the reading in a frame, or the zero Datum if it
// has none.
func (r *readingAt) value(f *frame) datum.Datum {
	var v datum.Datum
	switch {
	case r.derived != nil:
		v = r.derived.valueIn(f)
	case !r.primed && f.s != nil:
		v = f.s[r.variable]
	case r.primed && f.t != nil:
		v = f.after(r.variable)
	default:
		return v
	}
	if r.entire {
		return v
	}
	at := r.point.literal
	if r.point.slot != 0 {
		at = f.slots[r.slot]
		if !r.point.field.IsZero() {
			at = datum.Probe(at, r.point.field)
		}
	}
	return datum.Probe(v, at)
}

// recall holds the results that an evaluator remembers.
type recall struct {
	entries []recollection // the leading bits of a key choose its entry
	count   int
	truths  []recallKey // of Booleans, in the same way; the last bit is the result
	kept    int         // how many truths were kept
	habits  []habit
	effects effects
	gauge   datum.CacheGauge
}

// limitMemory drops the remembered values if they may be too large.
func (r *recall) limitMemory() {
	if r == nil || !r.gauge.Full() {
		return
	}
	clear(r.entries)
	r.count = 0
	r.effects.forget()
}

// recallKey is a hash of a piece of code and its inputs.
type recallKey uint64

type recollection struct {
	key   recallKey
	value datum.Datum
}

// habit decides whether it is useful to look up the results of a piece of code.
type habit struct {
	tried, found uint16
	skip, skips  uint32 // how many times to skip the lookup, and how many times it was skipped in the last period
}

const (
	leastRecollections = 1 << 8
	mostRecollections  = 1 << 15
	mostTruths         = 1 << 16
	habitTries         = 256
	mostSkips          = 1 << 20
)

// key returns the key of the inputs in a frame. ok is false if an input has no
// hash, or if the lookup is not useful.
func (r *recall) key(in *inputs, f *frame) (k recallKey, ok bool) {
	if r == nil {
		return k, false
	}
	if in.site >= len(r.habits) {
		r.habits = append(r.habits, make([]habit, f.evaluator.program.recalls-len(r.habits))...)
	}
	if h := &r.habits[in.site]; h.skip > 0 {
		h.skip--
		return k, false
	}
	k = recallKey(in.site + 1)
	for _, slot := range in.slots {
		hash, plain := f.slots[slot].Key()
		if !plain {
			return k, false
		}
		k.add(hash)
	}
	for i := range in.readings {
		hash, plain := in.readings[i].value(f).Key()
		if !plain {
			r.habits[in.site].note(false, in.work)
			return k, false
		}
		k.add(hash)
	}
	return k, true
}

// add mixes the hash of an input into the key.
func (k *recallKey) add(hash uint64) {
	high, low := bits.Mul64(uint64(*k)^0x9e3779b97f4a7c15, hash^0xd6e8feb86659fd93)
	*k = recallKey(high ^ low)
}

// placeOf returns the place of a key in a table with n entries.
func (k recallKey) placeOf(n int) int {
	high, _ := bits.Mul64(uint64(k)*0xff51afd7ed558ccd, uint64(n))
	return int(high)
}

func (r *recall) place(k recallKey) *recollection { return &r.entries[k.placeOf(len(r.entries))] }

// findTruth is find for a Boolean.
func (r *recall) findTruth(k recallKey, in *inputs) (holds, found bool) {
	if len(r.truths) == 0 {
		return false, false
	}
	known := r.truths[k.placeOf(len(r.truths))]
	found = known|1 == k|1
	r.habits[in.site].note(found, in.work)
	return known&1 != 0, found
}

// keepTruth is keep for a Boolean.
func (r *recall) keepTruth(k recallKey, holds bool) {
	if r.kept >= len(r.truths)/2 && len(r.truths) < mostTruths { // the results are made again sooner than moved
		r.truths, r.kept = make([]recallKey, max(leastRecollections, 4*len(r.truths))), 0
	}
	r.kept++
	at := k.placeOf(len(r.truths))
	r.truths[at] = k | 1
	if !holds {
		r.truths[at]--
	}
}

// find returns the result for a key, and notes whether there was one.
func (r *recall) find(k recallKey, in *inputs) (v datum.Datum, found bool) {
	if len(r.entries) == 0 {
		return v, false
	}
	if e := r.place(k); e.key == k {
		v, found = e.value, true
	}
	r.habits[in.site].note(found, in.work)
	return v, found
}

// note counts a lookup. Lookups are useful if they save more work than they
// take. Each of them also takes the place of another result.
func (h *habit) note(found bool, work int) {
	if found {
		h.found++
	}
	if h.tried++; h.tried < habitTries {
		return
	}
	if int(h.found)*work < habitTries*3/4*worthRecalling {
		h.skips = min(max(2*h.skips, 4*habitTries), mostSkips)
		h.skip = h.skips
	} else {
		h.skips = 0
	}
	h.tried, h.found = 0, 0
}

// keep stores a result. It may replace another one.
func (r *recall) keep(k recallKey, v datum.Datum) {
	if r.count >= len(r.entries)/2 && len(r.entries) < mostRecollections {
		r.grow()
	}
	e := r.place(k)
	if e.value.IsZero() {
		r.count++
	}
	*e = recollection{k, v}
}

func (r *recall) grow() {
	old := r.entries
	r.entries, r.count = make([]recollection, max(leastRecollections, 4*len(old))), 0
	for _, e := range old {
		if !e.value.IsZero() {
			r.count++
			*r.place(e.key) = e
		}
	}
}
