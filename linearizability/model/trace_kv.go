package model

import "github.com/tenet-go/tenet/linearizability/history"

// content is what a key holds: a text, or another value.
type content struct {
	text   string
	isText bool
	value  history.Value
}

func contentOf(v history.Value) content {
	if v.Kind() != history.KindString {
		return content{value: v}
	}
	text, _ := v.Text()
	return content{text: text, isText: true}
}

// takesAppends reports whether text can be appended to it.
func (c content) takesAppends() bool { return c.isText || c.value.IsNil() }

// Trace marks the operations that wrote what marked operations saw, or that
// appended a part of it.
//
// The rest may be left out for this reason: take an order that explains the
// whole history. The text that an operation saw comes from the last operation
// before it that set the key, or from the initial value, and from the appends
// after that. Nothing else changed the key in between. All these operations
// stay, since Trace keeps every operation that may have written a beginning of
// the text or appended what follows it. So the key holds the same text without
// the other operations. The results of other appends do not matter, as long as
// the key never holds a value to which text cannot be appended.
//
// There may be many deletes, and they all leave the same value. So Trace does
// not keep a delete if the key was certainly set again after it and before the
// text was seen: then the delete was not the last operation to set the key.
func (m *kv) Trace(ops []Timed, keep []bool) bool {
	t, appends, deletes, ok := m.trail(ops, keep)
	if !ok {
		return false
	}
	var set setters
	for i := range ops {
		if op := ops[i].Action.Op; op == Write || op == CAS {
			set.add(&ops[i])
		}
	}
	set.sort()
	wants := func(i int) {
		if a := &ops[i].Action; a.Op == Read || a.Op == CAS {
			t.want(contentOf(a.A), set.since(ops[i].Call))
		}
	}
	t.follow(wants, func(w wanted[content]) {
		if w.thing.text == "" && w.thing.takesAppends() {
			for _, i := range deletes {
				t.mark(i, w.since, wants)
			}
		}
		for n := range appends.lengths {
			before := len(w.thing.text) - n
			if !w.thing.isText || before < 0 || len(appends.of[w.thing.text[before:]]) == 0 {
				continue
			}
			for _, i := range appends.of[w.thing.text[before:]] {
				t.mark(i, always, wants)
			}
			t.want(content{text: w.thing.text[:before], isText: true}, w.since)
		}
	})
	return true
}

// appends are the operations that appended each text, and the lengths of these
// texts.
type appends struct {
	of      map[string][]int
	lengths map[int]bool
}

// trail lists the operations that left each value, those that appended each
// text, and the deletes. Deletes are all operations that left nil or the empty
// text, since an append has the same result after both. ok is false if a marked
// operation is a failed compare-and-set that saw another value, or if text is
// appended to a key that may hold a value without text.
func (m *kv) trail(ops []Timed, keep []bool) (t *trail[content], a appends, deletes []int, ok bool) {
	t, a = newTrail[content](ops, keep), appends{map[string][]int{}, map[int]bool{}}
	onlyText := contentOf(m.initial()).takesAppends()
	for i := range ops {
		left := ops[i].Action.A
		switch ops[i].Action.Op {
		case Other:
			if isConditional(ops[i].Action) {
				return nil, a, nil, false // any write changes the version
			}
			text, _ := left.Text()
			a.of[text], a.lengths[len(text)] = append(a.of[text], i), true
			continue
		case CAS:
			left = ops[i].Action.B
		case Write:
		case CASFailed:
			if keep[i] {
				return nil, a, nil, false
			}
			continue
		default:
			continue
		}
		onlyText = onlyText && contentOf(left).takesAppends()
		if c := contentOf(left); c.text == "" && c.takesAppends() {
			deletes = append(deletes, i)
		} else {
			t.leaves(i, c)
		}
	}
	return t, a, deletes, onlyText || len(a.of) == 0
}
