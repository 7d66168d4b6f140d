package explain

import (
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/display"
	"github.com/tenet-go/tenet/linearizability/transaction/proof"
	"github.com/tenet-go/tenet/linearizability/transaction/txn"
)

// Limits for quoted text, in columns and elements.
const (
	maxValue = 40
	maxName  = 64
	// wholeList is the largest number of elements of a list that is shown
	// completely.
	wholeList = 8
	// maxElements is the largest number of elements that are shown of a longer
	// list.
	maxElements = 12
)

// value returns a key or a value as text.
func value(v history.Value) string { return display.Abbreviate(v.String(), maxValue) }

// version returns the value of a version as text.
func (s *Story) version(v txn.Version) string {
	if v == txn.Initial {
		return "the initial value"
	}
	return value(s.history.Versions[v].Value)
}

// initial returns the initial value as text, as operation k of a transaction
// read it.
func (s *Story) initial(t, k int32) string {
	op := s.history.Source.At(s.history.Txns[t].Source)
	if s.history.Txns[t].Status == history.OK && op.Output.Kind() == history.KindList {
		if micros := op.Output.Elems(); int(k) < len(micros) {
			if parts := micros[k].Elems(); micros[k].Kind() == history.KindList && len(parts) == 3 {
				return value(parts[2])
			}
		}
	}
	return "(initial)"
}

// Operation returns an operation as text, as in histories: "r 8 [1 2]", "append
// 8 5", "w x 3".
func (s *Story) Operation(t, k int32) string {
	op := &s.history.Txns[t].Ops[k]
	what := ""
	switch {
	case op.Kind == txn.Read && s.history.Model == txn.Lists:
		what = s.list(op.List, s.quoted[proof.Place{Txn: t, Op: k}])
	case op.Version == txn.Initial:
		what = s.initial(t, k)
	default:
		what = s.version(op.Version)
	}
	return op.Kind.String() + " " + value(s.history.Keys[op.Key]) + " " + what
}

// list returns a list that was read as text. If the list is long, it shows the
// first elements, the elements that matter with their neighbors, and the last
// elements.
func (s *Story) list(list []txn.Version, matter []txn.Version) string {
	show := chosen(list, matter)
	var b strings.Builder
	b.WriteByte('[')
	last := -1
	for _, i := range show {
		if i > 0 {
			b.WriteByte(' ')
		}
		if i != last+1 {
			b.WriteString("… ")
		}
		b.WriteString(s.version(list[i]))
		last = i
	}
	b.WriteByte(']')
	return b.String()
}

// chosen returns the positions of the elements to show, in order.
func chosen(list []txn.Version, matter []txn.Version) []int {
	n := len(list)
	if n <= wholeList {
		return positions(0, n)
	}
	var show []int
	add := func(i int) {
		if i >= 0 && i < n && !slices.Contains(show, i) && len(show) < maxElements {
			show = append(show, i)
		}
	}
	var matters []int
	for i, v := range list {
		if slices.Contains(matter, v) {
			matters = append(matters, i)
		}
	}
	for _, i := range matters {
		add(i)
	}
	for _, i := range []int{n - 1, 0, n - 2} {
		add(i)
	}
	for _, i := range matters {
		add(i - 1)
		add(i + 1)
	}
	slices.Sort(show)
	return fill(show)
}

// fill adds single elements between two shown ones, since leaving out one
// element saves no space.
func fill(show []int) []int {
	var all []int
	for k, i := range show {
		if k > 0 && i == show[k-1]+2 {
			all = append(all, i-1)
		}
		all = append(all, i)
	}
	return all
}

func positions(from, to int) []int {
	p := make([]int, to-from)
	for i := range p {
		p[i] = from + i
	}
	return p
}

// Operations returns the operations of a transaction to show, in program order.
// It takes those that the finding quotes, and then others until there are limit
// operations. If more than limit operations are quoted, it returns more, but at
// most twice the limit.
func (s *Story) Operations(t int32, limit int) []int32 {
	ops := s.history.Txns[t].Ops
	if len(ops) <= limit {
		all := make([]int32, len(ops))
		for k := range all {
			all[k] = int32(k)
		}
		return all
	}
	var show []int32
	for k := range ops {
		if s.Quoted(t, int32(k)) && len(show) < 2*limit {
			show = append(show, int32(k))
		}
	}
	for k := 0; k < len(ops) && len(show) < limit; k++ {
		if !s.Quoted(t, int32(k)) {
			show = append(show, int32(k))
		}
	}
	slices.Sort(show)
	return show
}

// Len returns the number of operations of a transaction.
func (s *Story) Len(t int32) int { return len(s.history.Txns[t].Ops) }
