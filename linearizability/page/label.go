package page

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/display"
)

// Limits of the page's texts, in characters, and of its lists, in items.
const (
	maxValue  = 240
	maxReason = 2000
	maxLabel  = 32
	maxKey    = 20
	maxStates = 12
)

func sentence(s string) string { return display.Cut(display.Clean(s), maxReason) }

// show writes a value for people: as EDN, cleaned and cut.
func show(v history.Value) string { return display.Abbreviate(v.String(), maxValue) }

// label says what an operation did: "write 3", "read → 3", "read → ?". The
// result of an open operation is not shown. The key is named if withKey is set.
func label(op *history.Operation, open, withKey bool) string {
	var b strings.Builder
	if withKey && !op.Key.IsNil() {
		b.WriteString(show(op.Key) + ": ")
	}
	b.WriteString(op.Word())
	status := op.Status
	if open && status == history.OK {
		status = history.Info
	}
	template := hasHoles(op.Input)
	result := status == history.OK && (op.Output != op.Input && !op.Output.IsNil() || op.Input.IsNil())
	if !template || status != history.OK {
		if from, to, is := transition(op); is {
			b.WriteString(" " + from + " ⇒ " + to)
		} else if !op.Input.IsNil() {
			b.WriteString(" " + show(op.Input))
		}
	}
	switch {
	case result:
		b.WriteString(" → " + show(op.Output))
	case status == history.Fail:
		b.WriteString(" · failed")
	case status == history.Info && (template || op.Status == history.Info):
		b.WriteString(" → ?")
	}
	return b.String()
}

// keyLabels returns the text that stands before the labels of each key of ops,
// or nil if they have one key. If a key is long, the words with which all keys
// begin and end are omitted, so that the part in which they differ remains.
func (p *Page) keyLabels(ops []int32) map[history.Value]string {
	keys := map[history.Value][]rune{}
	for _, i := range ops {
		key := p.History.Operations[i].Key
		keys[key] = []rune(display.Clean(key.String()))
	}
	if len(keys) < 2 {
		return nil
	}
	delete(keys, history.Nil)
	// shared counts the runes that all keys have in common, up to the last
	// separator among them. at returns a key's rune number n from one end.
	shared := func(room int, at func(key []rune, n int) rune) (count int) {
		for n := range room {
			seen := map[rune]bool{}
			var r rune
			for _, key := range keys {
				r = at(key, n)
				seen[r] = true
			}
			if len(seen) > 1 {
				break
			}
			if n > 0 && !unicode.IsLetter(r) && !unicode.IsDigit(r) {
				count = n + 1
			}
		}
		return count
	}
	shortest, longest, head, tail := math.MaxInt, 0, 0, 0
	for _, key := range keys {
		shortest, longest = min(shortest, len(key)), max(longest, display.Width(string(key)))
	}
	if longest > maxKey && len(keys) > 1 {
		head = shared(shortest-1, func(key []rune, n int) rune { return key[n] })
		tail = shared(shortest-1-head, func(key []rune, n int) rune { return key[len(key)-1-n] })
	}
	labels := map[history.Value]string{}
	for v, key := range keys {
		text := strings.Repeat("…", min(head, 1)) + string(key[head:len(key)-tail]) + strings.Repeat("…", min(tail, 1))
		labels[v] = display.Abbreviate(text, maxKey) + ": "
	}
	return labels
}

// hasHoles reports whether the result fills in parts of an argument: whether
// the argument is nil, or a list with such an element.
func hasHoles(v history.Value) bool {
	return v.IsNil() || slices.ContainsFunc(v.Elems(), hasHoles)
}

// transition returns what a compare-and-set expects and sets, if op looks like
// one.
func transition(op *history.Operation) (from, to string, is bool) {
	if !strings.HasPrefix(op.F, "cas") && !strings.HasPrefix(op.F, "compare") {
		return "", "", false
	}
	if pair := op.Input.Elems(); op.Input.Kind() == history.KindList && len(pair) == 2 {
		return show(pair[0]), show(pair[1]), true
	}
	return "", "", false
}

// clock writes the times of a history relative to its first event.
type clock struct {
	start, end int64
	known      bool
	// scale is History.TimeScale.
	scale int64
}

// times finds the range of the history's times. They are known if every
// invocation has one and they are not all the same.
func (p *Page) times() clock {
	c := clock{start: math.MaxInt64, end: math.MinInt64, scale: p.History.TimeScale}
	if p.Node != nil {
		c.start = 0
	}
	for i := range p.History.Operations {
		op := &p.History.Operations[i]
		if op.CallTime == history.NoTime {
			return clock{}
		}
		c.start, c.end = min(c.start, op.CallTime), max(c.end, op.CallTime)
		if op.ReturnTime != history.NoTime {
			c.end = max(c.end, op.ReturnTime)
		}
	}
	c.known = c.start < c.end && c.end-c.start > 0
	return c
}

// at writes the time t, or nothing if it is not known.
func (c clock) at(t int64) string {
	if !c.known || t == history.NoTime {
		return ""
	}
	return c.span(t - c.start)
}

// span writes a difference of times, with a unit only if the input has stated one.
func (c clock) span(d int64) string {
	if c.scale != 0 {
		return display.Scaled(d, c.scale)
	}
	return duration(d)
}

// duration writes nanoseconds in a unit that fits, with three decimals.
func duration(ns int64) string {
	f := float64(ns)
	switch size := math.Abs(f); {
	case ns == 0:
		return "0 s"
	case size >= 1e9:
		return strconv.FormatFloat(f/1e9, 'f', 3, 64) + " s"
	case size >= 1e6:
		return strconv.FormatFloat(f/1e6, 'f', 3, 64) + " ms"
	case size >= 1e3:
		return strconv.FormatFloat(f/1e3, 'f', 3, 64) + " µs"
	}
	return strconv.FormatInt(ns, 10) + " ns"
}
