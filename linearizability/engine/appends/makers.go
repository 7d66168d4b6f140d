package appends

import (
	"fmt"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// text is the value of a key.
type text struct {
	text  string
	isNil bool
}

// textOf converts a value to text; ok is false if it is neither text nor nil.
func textOf(v history.Value) (t text, ok bool) {
	if v.IsNil() {
		return text{isNil: true}, true
	}
	s, _ := v.Text()
	return text{text: s}, v.Kind() == history.KindString
}

// makers finds the operations that made the texts that were seen.
type makers struct {
	p *engine.Problem
	// from and to hold the texts of each class: from is the text that an action
	// has seen, written or appended, and to is the text that a compare-and-set
	// has written.
	from, to []text
	writers  map[text][]int32   // operations that may have set the key to a text
	appended map[string][]int32 // operations that appended a text
	lengths  []int              // of appended texts
	seen     map[text]bool      // texts that the key certainly held
	todo     []text
	steps    map[int32][2]text // for each append, the texts before and after it
	possible map[text]bool     // whether the key can have held a text
}

const notText = "keys hold other values than text"

// newMakers lists the operations by what they wrote and appended, or says why
// the engine does not apply to p.
func newMakers(p *engine.Problem) (m *makers, why string) {
	if p.Model.Shape() != model.Register {
		return nil, "the model is not a key that supports append"
	}
	m = &makers{
		p: p, from: make([]text, len(p.Classes)), to: make([]text, len(p.Classes)), writers: map[text][]int32{},
		appended: map[string][]int32{}, seen: map[text]bool{}, steps: map[int32][2]text{}, possible: map[text]bool{},
	}
	appends := 0
	for class := range p.Classes {
		a, ok, also := &p.Classes[class], false, true
		m.from[class], ok = textOf(a.A)
		switch a.Op {
		case model.Read, model.Write:
		case model.CAS:
			m.to[class], also = textOf(a.B)
		case model.Other:
			appends++
			also = m.from[class].text != ""
		default:
			return nil, "a failed compare-and-set counts as an observation"
		}
		if !ok || !also {
			return nil, notText
		}
	}
	if appends == 0 {
		return nil, "nothing is appended"
	}
	m.index()
	return m, ""
}

// index lists operations by what they wrote or appended.
func (m *makers) index() {
	lengths := map[int]bool{}
	for i, class := range m.p.Class {
		switch t := m.from[class]; m.p.Classes[class].Op {
		case model.Write:
			m.writers[t] = append(m.writers[t], int32(i))
		case model.CAS:
			m.writers[m.to[class]] = append(m.writers[m.to[class]], int32(i))
		case model.Other:
			m.appended[t.text] = append(m.appended[t.text], int32(i))
			if !lengths[len(t.text)] {
				lengths[len(t.text)] = true
				m.lengths = append(m.lengths, len(t.text))
			}
		}
	}
}

func (m *makers) see(t text) {
	if !m.seen[t] {
		m.seen[t] = true
		m.todo = append(m.todo, t)
	}
}

// find finds the operations that made the texts that were seen. If that is not
// clear, it says why.
func (m *makers) find() (why string) {
	for i, class := range m.p.Class {
		if op := m.p.Classes[class].Op; !m.p.Pending(int32(i)) && (op == model.Read || op == model.CAS) {
			m.see(m.from[class])
		}
	}
	for len(m.todo) > 0 {
		t := m.todo[len(m.todo)-1]
		m.todo = m.todo[:len(m.todo)-1]
		if why := m.explain(t); why != "" {
			return why
		}
	}
	return m.doubts()
}

// explain finds the operation that made a text that the key certainly held.
func (m *makers) explain(t text) (why string) {
	by, end := m.appenders(t)
	writers := m.writers[t]
	isInitial := m.isInitial(t)
	switch {
	case len(by) == 0 && len(writers) == 1 && !isInitial: // it took effect, whether it returned or not
		if class := m.p.Class[writers[0]]; m.p.Classes[class].Op == model.CAS {
			m.see(m.from[class])
		}
		return ""
	case len(by) == 0:
		return ""
	case len(by) > 1 || len(writers) > 0 || isInitial:
		return fmt.Sprintf("more than one operation may have produced the text %s", engine.Shorten(history.String(t.text).String()))
	}
	if _, done := m.steps[by[0]]; done {
		return "" // it made another text, so no operation made this one
	}
	before := text{text: t.text[:len(t.text)-end]}
	if before.text == "" {
		hasNil := m.isInitial(text{isNil: true}) || len(m.writers[text{isNil: true}]) > 0
		hasEmpty := m.isInitial(before) || len(m.writers[before]) > 0
		if hasNil && hasEmpty {
			return "text is appended to a key that held nil or the empty text"
		}
		before.isNil = hasNil
	}
	m.steps[by[0]] = [2]text{before, t}
	m.see(before)
	return ""
}

// appenders lists the operations that may have appended the end of a text, and
// the length of the last of these ends.
func (m *makers) appenders(t text) (ops []int32, end int) {
	for _, n := range m.lengths {
		if n > len(t.text) {
			continue
		}
		before := text{text: t.text[:len(t.text)-n]}
		if by := m.appended[t.text[len(before.text):]]; len(by) > 0 && (m.canBe(before) || before.text == "" && m.canBe(text{isNil: true})) {
			ops, end = append(ops, by...), n
		}
	}
	return ops, end
}

// canBe reports whether a text is the initial one, or an operation can have
// made it.
func (m *makers) canBe(t text) bool {
	can, known := m.possible[t]
	if !known {
		by, _ := m.appenders(t)
		can = len(by) > 0 || len(m.writers[t]) > 0 || m.isInitial(t)
		m.possible[t] = can
	}
	return can
}

func (m *makers) isInitial(t text) bool {
	v := history.Nil
	if !t.isNil {
		v = history.String(t.text)
	}
	_, ok := m.p.Model.Init().Step(model.Action{Op: model.Read, Known: true, ReadOnly: true, A: v})
	return ok
}

// doubts says why the engine is undecided if it is not clear whether a
// compare-and-set of unknown outcome took effect. That matters if it may have
// made a text that was seen, and the key may have held the text that it
// expects.
func (m *makers) doubts() (why string) {
	for i, class := range m.p.Class {
		if !m.p.Pending(int32(i)) || m.p.Classes[class].Op != model.CAS || !m.seen[m.to[class]] || m.seen[m.from[class]] {
			continue
		}
		if by, _ := m.appenders(m.from[class]); len(by) > 0 {
			return "it is not clear what a compare-and-set of unknown outcome did"
		}
	}
	return ""
}
