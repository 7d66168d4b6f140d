package prologue

import (
	"cmp"
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// This file has the prologues of queues, stacks, sets and lists.

// elements returns the insertions of the elements that a container returned more often
// than they had been inserted. A FIFO queue may have held more.
func (o *object) elements() []Prologue {
	old := o.reachable(o.unaccounted())
	inserted := o.insertedValues()
	if o.Distinct {
		old = slices.DeleteFunc(old, func(c call) bool { return inserted[c.action.A] })
	}
	var contents [][]call
	if len(old) > 0 {
		contents = append(contents, old)
	}
	if o.model.Shape() == model.Queue && !o.AnyOrder && !o.Distinct {
		contents = append(contents, o.longerContents(old)...)
	}
	var all []Prologue
	for _, content := range contents {
		all = append(all, o.withMarks(content, inserted)...)
	}
	return all
}

// insertedValues returns the values that the history has tried to insert.
func (o *object) insertedValues() map[history.Value]bool {
	inserted := map[history.Value]bool{}
	for _, c := range o.calls {
		if c.action.Op == model.Insert {
			inserted[c.action.A] = true
		}
	}
	for _, op := range o.failed {
		inserted[op.Input] = true
	}
	return inserted
}

func (c call) removes() bool { return c.action.Op == model.Remove && c.action.Known }

// unaccounted returns, for each copy of a value that no insertion accounts for, a
// removal or peek that may have seen that copy first.
func (o *object) unaccounted() []call {
	inserted := map[history.Value][]event{}
	seen := map[history.Value][]call{}
	var values []history.Value
	for _, c := range o.calls {
		switch v := c.action.A; {
		case c.action.Op == model.Insert:
			inserted[v] = append(inserted[v], event{c.Call, 1})
		case c.removes(), c.action.Op == model.Read:
			if seen[v] == nil {
				values = append(values, v)
			}
			seen[v] = append(seen[v], c)
		}
	}
	var old []call
	for _, v := range values {
		slices.SortStableFunc(seen[v], func(a, b call) int { return cmp.Compare(a.Return, b.Return) })
		old = append(old, o.oldCopies(seen[v], newTally(inserted[v]))...)
	}
	slices.SortStableFunc(old, func(a, b call) int { return cmp.Compare(a.Call, b.Call) })
	return old
}

// oldCopies is unaccounted for one value. seen is in the order of the returns.
func (o *object) oldCopies(seen []call, inserted tally) []call {
	var removals, old []call
	for _, c := range seen {
		available := inserted.until(c.Return)
		if o.AnyOrder {
			available = inserted.before(history.Never)
		}
		gone := len(removals)
		if c.removes() {
			removals = append(removals, c)
		} else { // a concurrent removal may follow the peek
			gone, _ = slices.BinarySearchFunc(removals, c.Call, func(r call, time int64) int { return cmp.Compare(r.Return, time) })
		}
		if int64(gone-len(old)) >= available {
			old = append(old, c)
		}
	}
	if o.model.Shape() != model.Stack { // the old copies leave first, or may as well
		copy(old, inTurn(removals))
	}
	return old
}

// reachable omits the calls that cannot have seen an old element: the container was
// empty before, or new elements cover the old ones of a stack. That saves a check, which
// is slow if a value is then inserted twice.
func (o *object) reachable(old []call) []call {
	if o.AnyOrder {
		return old
	}
	var empty, inserted, removed []event
	for _, c := range o.calls {
		switch c.action.Op {
		case model.RemoveEmpty:
			empty = append(empty, event{c.Return, 1})
		case model.Insert:
			inserted = append(inserted, event{c.Return, 1})
		case model.Remove:
			removed = append(removed, event{c.Call, 1})
		}
	}
	emptied, pushed, popped := newTally(empty), newTally(inserted), newTally(removed)
	isReachable := func(c call) bool {
		othersPopped := popped.until(c.Return)
		if c.removes() {
			othersPopped--
		}
		isCovered := o.model.Shape() == model.Stack && pushed.before(c.Call) > othersPopped
		return !isCovered && emptied.before(c.Call) == 0
	}
	callsOf := byValue(o.calls)
	var kept []call
	for _, c := range old {
		if isReachable(c) {
			kept = append(kept, c)
			continue
		}
		if o.model.Shape() != model.Stack {
			continue
		}
		// An earlier pop beside a push may have taken the old copy, and left the new one to c.
		same := callsOf[c.action.A]
		at := slices.IndexFunc(same, func(other call) bool {
			mayHaveSeen := other.removes() && isReachable(other) && overlapsOthers([]call{other}, same)
			return mayHaveSeen && !slices.Contains(old, other) && !slices.Contains(kept, other)
		})
		if at >= 0 {
			kept = append(kept, same[at])
		}
	}
	return kept
}

// insertions returns the prologue that inserts what some calls saw. The insertions
// overlap as those calls do, so that the check chooses among the orders they allow.
func (o *object) insertions(old []call) Prologue {
	var ops []history.Operation
	var values []history.Value
	for _, c := range old {
		op := o.operation("insert", c.action.A, c.Call, c.Return)
		if o.model.Shape() == model.Stack {
			op.Call, op.Return = -c.Return, -c.Call
		}
		ops = append(ops, op)
		values = append(values, c.action.A)
	}
	p := o.prologue("starts with " + history.List(values...).String())
	p.ops = ops
	return p
}

// member is what the first operations on one element of a set show.
type member struct {
	// settled is the first return of an operation on the element.
	settled         int64
	present, absent bool // an operation found it so
	added, removed  bool // an operation may have made it so
}

// members returns one prologue that adds each element which an early operation found.
// If another found it missing, and the history could explain both, the prologue also
// removes it concurrently, so that the check chooses.
func (o *object) members() []Prologue {
	var ops []history.Operation
	var values []history.Value
	elements, members := o.firstOfMembers()
	for i, v := range elements {
		m := members[v]
		if !m.present || m.absent && !m.removed || m.added && o.AnyOrder {
			continue
		}
		values = append(values, v)
		ops = append(ops, o.operation("add", v, int64(i), int64(i)))
		if m.absent && m.added {
			ops = append(ops, o.operation("remove", v, int64(i), int64(i)))
		}
	}
	if len(ops) == 0 {
		return nil
	}
	p := o.prologue("starts with " + history.Set(values...).String())
	p.ops = ops
	return []Prologue{p}
}

// firstOfMembers returns the elements that early operations name, and what these show.
func (o *object) firstOfMembers() (elements []history.Value, members map[history.Value]*member) {
	members = map[history.Value]*member{}
	early := o.early(func(c call) bool { return c.action.Op == model.ReadAll })
	for _, c := range early {
		named := []history.Value{c.action.A}
		if c.action.Op == model.ReadAll {
			named = c.action.A.Elems()
		}
		for _, v := range named {
			if members[v] == nil {
				members[v] = &member{settled: history.Never}
				elements = append(elements, v)
			}
		}
	}
	for _, c := range early {
		if c.action.Op != model.ReadAll {
			o.observe(members[c.action.A], c, c.action.B)
			continue
		}
		has := map[history.Value]bool{}
		for _, v := range c.action.A.Elems() {
			has[v] = true
		}
		for _, v := range elements {
			o.observe(members[v], c, history.Bool(has[v]))
		}
	}
	return elements, members
}

// observe adds a call to m. Its result is whether the element was found, or whether
// an addition or removal changed the set. It is nil if the call does not tell.
func (o *object) observe(m *member, c call, result history.Value) {
	if m.settled < c.Call && !o.AnyOrder {
		return
	}
	if c.Status == history.OK {
		m.settled = min(m.settled, c.Return)
	}
	if isTrue, tells := result.Bool(); tells {
		wasPresent := isTrue != (c.action.Op == model.Insert)
		m.present = m.present || wasPresent
		m.absent = m.absent || !wasPresent
	}
	m.added = m.added || c.action.Op == model.Insert && !c.action.ReadOnly
	m.removed = m.removed || c.action.Op == model.Remove && !c.action.ReadOnly
}

// prefixes returns the appends of each prefix of a list's first read that leaves room
// for the appends of the history.
func (o *object) prefixes() []Prologue {
	reads := slices.DeleteFunc(slices.Clone(o.calls), func(c call) bool { return c.action.Op != model.ReadAll })
	if len(reads) == 0 {
		return nil
	}
	first := slices.MinFunc(reads, func(a, b call) int { return cmp.Compare(a.Return, b.Return) })
	mayHave := map[history.Value]int{}
	mustHave := 0
	for _, c := range o.calls {
		if c.action.Op != model.Append {
			continue
		}
		if c.Call <= first.Return || o.AnyOrder {
			mayHave[c.action.A]++
		}
		if c.Return < first.Call && !o.AnyOrder {
			mustHave++
		}
	}
	list := first.action.A.Elems()
	shortest := len(list)
	for shortest > 0 && mayHave[list[shortest-1]] > 0 {
		shortest--
		mayHave[list[shortest]]--
	}
	// The shortest prefix is tried in any case, so that a violation is shown where it is.
	longest := max(len(list)-mustHave, shortest)
	var all []Prologue
	for n := max(shortest, 1); n <= longest && len(all) < limit; n++ {
		p := o.prologue("starts with " + history.List(list[:n]...).String())
		for i, v := range list[:n] {
			p.ops = append(p.ops, o.operation("append", v, int64(i), int64(i)))
		}
		all = append(all, p)
	}
	return all
}
