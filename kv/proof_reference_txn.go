//go:build proof

package kv

// This file has the transactions of the reference. See proof_reference.go.

type (
	// clause names a condition of a command.
	clause struct {
		command string
		index   int
	}
	// list names the operations of a branch. With isFlat, each nested transaction
	// is replaced by what it chooses after the changes.
	list struct {
		command string
		isThen  bool
		isFlat  bool
		changes handle
	}
	outline struct {
		length       int
		isNested     bool
		readsHistory bool
	}
	item struct {
		list  list
		index int
	}
	// prepared is an item whose put has taken over what it keeps, after the changes.
	prepared struct {
		item
		changes handle
	}
)

// operation is an Op without its nested transaction.
type operation struct {
	effect
	span            Span
	revision, limit uint64
	without         Without
	previous        bool
}

func operationOf(o Op) operation {
	return operation{effectOf(o), o.Span, o.Revision, o.Limit, o.Without, o.Previous}
}

func (o operation) at() uint64 {
	if o.revision == 0 {
		return latest
	}
	return o.revision
}

func (f *reference) isPast(at item) bool { return at.index >= f.lists(at.list).length }

func (f *reference) operationAt(at prepared) operation {
	o := f.operations(at.item)
	kept := f.again.keep(at)
	o.value = kept.value
	o.lease = kept.lease
	return o
}

func (f *reference) keep(at prepared) effect {
	o := f.operations(at.item)
	return o.keeping(f.last(at.changes, o.span.Key))
}

func (f *reference) first(from selection) Pair { return f.pairs(position{selection: from}) }

func (f *reference) last(changes handle, key string) Pair {
	return f.first(selection{changes, Span{Key: key}, latest})
}

type transaction struct {
	replica
	command, user string
}

//proof:wraps (*reference).transact
func (f *reference) transact(x transaction) output {
	isThen := f.again.hold(clauseTest{clause{command: x.command}, x.changes})
	ops := prepared{item{list: f.choose(x.command, isThen, x.changes)}, x.changes}
	ready := f.again.prepare(transactionOf{x.replica, ops.list, x.user})
	r := ready.replica
	if ready.refusal != Done {
		return f.respond(r, ready.refusal)
	}
	if f.again.anyChanges(ops) {
		r.revision++
	}
	outcome := Otherwise
	if isThen {
		outcome = Done
	}
	text := f.withNumber(numberAfter{f.heads(r.status(outcome)), f.lists(ops.list).length})
	out := f.again.runAll(execution{output{r, text}, ops})
	out.replica = f.again.trim(out.replica)
	return out
}

func (f *reference) choose(command string, isThen bool, changes handle) list {
	chosen := list{command: command, isThen: isThen}
	if f.lists(chosen).isNested {
		chosen.isFlat = true
		chosen.changes = changes
	}
	return chosen
}

// Conditions.

type clauseTest struct {
	at      clause
	changes handle
}

// hold reports whether a condition and all later ones hold.
//
//proof:wraps (*reference).hold
func (f *reference) hold(x clauseTest) bool {
	if x.at.index >= f.requests(x.at.command).conditions {
		return true
	}
	if !f.holds(f.conditions(x.at), x.changes) {
		return false
	}
	x.at.index++
	return f.again.hold(x)
}

func (f *reference) holds(c Condition, changes handle) bool {
	keys := selection{changes, c.Span, latest}
	if first := f.first(keys); first.Version == 0 || c.End == "" {
		return f.meets(c, first)
	}
	return f.allMeet(keyTest{position{selection: keys}, c})
}

type keyTest struct {
	at        position
	condition Condition
}

//proof:wraps (*reference).allMeet
func (f *reference) allMeet(x keyTest) bool {
	p := f.pairs(x.at)
	if p.Version == 0 {
		return true
	}
	if !f.meets(x.condition, p) {
		return false
	}
	x.at.index++
	return f.again.allMeet(x)
}

// Refusals.

type (
	// transactionOf is a transaction that has chosen its operations.
	transactionOf struct {
		replica
		ops  list
		user string
	}
	preparation struct {
		replica
		refusal Outcome
	}
)

func (f *reference) prepare(x transactionOf) preparation {
	r := x.replica
	start := prepared{item{list: x.ops}, r.changes}
	v := f.again.admit(admission{start, r.leases, r.rules, x.user, 0})
	if v.refusal != Done {
		return preparation{r, v.refusal}
	}
	if !f.again.answerFits(estimate{at: start, compacted: r.compacted}) {
		return preparation{r, TooLarge}
	}
	if v.room > 0 {
		if r.rules.CleanRejections && !f.again.fits(demand{r, v.room}) && f.lists(x.ops).readsHistory {
			return preparation{r, Full}
		}
		made := f.again.makeRoom(demand{r, v.room})
		r = made.replica
		if !made.fits {
			return preparation{r, Full}
		}
	}
	return preparation{r, f.again.checkReads(readCheck{start.item, r.compacted, r.revision})}
}

type (
	admission struct {
		at     prepared
		leases handle
		rules  Rules
		user   string
		room   uint64
	}
	// verdict has the first reason to refuse a put, or the room that all puts need.
	verdict struct {
		refusal Outcome
		room    uint64
	}
)

//proof:wraps (*reference).admit
func (f *reference) admit(x admission) verdict {
	if f.isPast(x.at.item) {
		return verdict{Done, x.room}
	}
	if o := f.operations(x.at.item); o.kind == KindPut {
		l := f.leaseByID(leaseQuery{x.leases, o.lease})
		switch {
		case o.lease != 0 && l.ttl == 0:
			return verdict{refusal: NoLease}
		case isForeign(l, x.user):
			return verdict{refusal: NotOwner}
		case o.keep != KeepNothing && f.last(x.at.changes, o.span.Key).Version == 0:
			return verdict{refusal: NoKey}
		}
		x.room += f.countFor(x.rules, sizeOfPair(o.span.Key, f.operationAt(x.at).value), 1, 0)
	}
	x.at.index++
	return f.again.admit(x)
}

// anyChanges reports whether an operation or a later one changes a key.
//
//proof:wraps (*reference).anyChanges
func (f *reference) anyChanges(at prepared) bool {
	if f.isPast(at.item) {
		return false
	}
	if f.changesKey(f.operations(at.item), at.changes) {
		return true
	}
	at.index++
	return f.again.anyChanges(at)
}

func (f *reference) changesKey(o operation, changes handle) bool {
	return o.kind == KindPut || o.kind == KindDelete && f.first(selection{changes, o.span, latest}).Version != 0
}

// pairNumbers is what answerFits adds to the key and value of a pair.
const pairNumbers = 48

// estimate has the variables of State.answerFits.
type estimate struct {
	at                 prepared
	compacted          uint64
	size, put, largest int
	deleted            bool
}

//proof:wraps (*reference).answerFits
func (f *reference) answerFits(x estimate) bool {
	if f.isPast(x.at.item) {
		return true
	}
	x = f.again.estimate(estimateWith{x, f.operationAt(x.at)})
	if x.size > MaxAnswer {
		return false
	}
	x.at.index++
	return f.again.answerFits(x)
}

type estimateWith struct {
	before estimate
	next   operation
}

//proof:wraps (*reference).estimate
func (f *reference) estimate(with estimateWith) estimate {
	x, o := with.before, with.next
	if o.previous || o.kind == KindGet && o.without != WithoutPairs {
		x.size = f.again.measure(x.measurement(o))
	}
	switch n := pairNumbers + len(o.span.Key) + len(o.value); {
	case o.kind == KindPut:
		x.put += n
		x.largest = max(x.largest, n)
	case o.kind == KindDelete:
		x.deleted = true
	case o.kind == KindGet && o.span.End == "":
		x.size += x.largest
	case o.kind == KindGet:
		x.size += x.put
	}
	return x
}

// measurement adds up the pairs of one operation. The operation may read below the
// compaction, because that is refused only later. It then skips the newer pairs.
type measurement struct {
	at              position
	revision, limit uint64
	hasValues       bool
	size            int
	n               uint64
}

func (x estimate) measurement(o operation) measurement {
	keys := selection{x.at.changes, o.span, max(o.at(), x.compacted)}
	m := measurement{at: position{selection: keys}, revision: o.at(), hasValues: o.without == WithoutNothing, size: x.size}
	if !x.deleted {
		m.limit = o.limit
	}
	return m
}

func (f *reference) measure(x measurement) int {
	p := f.pairs(x.at)
	if p.Version == 0 {
		return x.size
	}
	if p.ModRevision <= x.revision {
		x.size += pairNumbers + len(p.Key)
		if x.hasValues {
			x.size += len(p.Value)
		}
		x.n++
		if x.n == x.limit || x.size > MaxAnswer {
			return x.size
		}
	}
	if x.at.span.End == "" {
		return x.size
	}
	x.at = x.at.next()
	return f.again.measure(x)
}

//proof:wraps (position).next
func (at position) next() position {
	at.index++
	return at
}

type readCheck struct {
	at                  item
	compacted, revision uint64
}

//proof:wraps (*reference).checkReads
func (f *reference) checkReads(x readCheck) Outcome {
	if f.isPast(x.at) {
		return Done
	}
	if o := f.operations(x.at); o.kind == KindGet && o.revision != 0 {
		switch {
		case o.revision < x.compacted:
			return Compacted
		case o.revision > x.revision:
			return Future
		}
	}
	x.at.index++
	return f.again.checkReads(x)
}

// Operations.

type execution struct {
	output
	at prepared
}

//proof:wraps (*reference).runAll
func (f *reference) runAll(x execution) output {
	if f.isPast(x.at.item) {
		return x.output
	}
	x.output = f.again.run(outputWith{x.output, f.operationAt(x.at)})
	x.at.index++
	return f.again.runAll(x)
}

// selects returns the pairs of which an operation returns the first ones.
func (o operation) selects(changes handle) selection {
	switch o.kind {
	case KindGet:
		return selection{changes, o.span, o.at()}
	case KindPut:
		return selection{changes, Span{Key: o.span.Key}, latest}
	}
	return selection{changes, o.span, latest}
}

type outputWith struct {
	before output
	next   operation
}

func (f *reference) run(with outputWith) output {
	out, o := with.before, with.next
	from := o.selects(out.changes)
	var count, returned int
	switch o.kind {
	case kindThen:
		count = 1
	case KindGet:
		count, returned = f.read(from, o)
	case KindPut:
		before := f.first(from)
		before.Key = o.span.Key
		out.replica = f.add(out.replica, o.after(before, out.revision))
		if o.previous && before.Version != 0 {
			returned = 1
		}
	case KindDelete:
		end := f.deleteAll(deletion{out.replica, position{selection: from}})
		out.replica = end.replica
		count = end.at.index
		if o.previous {
			returned = count
		}
	}
	out.text = f.withNumber(numberAfter{out.text, count})
	out.text = f.withPairs(pairsAfter{out.text, from, returned, o.without})
	return out
}

//proof:wraps (*reference).read
func (f *reference) read(from selection, o operation) (count, returned int) {
	isRange := o.span.End != ""
	if isRange && o.without == WithoutPairs {
		return int(f.counts(from)), 0
	}
	count = f.countUpTo(counting{position{selection: from}, o.limit})
	if o.without != WithoutPairs {
		returned = count
	}
	if isRange && o.limit != 0 && uint64(count) >= o.limit {
		count = int(f.counts(from))
	}
	return count, returned
}

type counting struct {
	at    position
	limit uint64
}

//proof:wraps (*reference).countUpTo
func (f *reference) countUpTo(x counting) int {
	if f.pairs(x.at).Version == 0 {
		return x.at.index
	}
	x.at.index++
	if uint64(x.at.index) == x.limit || x.at.span.End == "" {
		return x.at.index
	}
	return f.again.countUpTo(x)
}

type deletion struct {
	replica
	at position
}

//proof:wraps (*reference).deleteAll
func (f *reference) deleteAll(x deletion) deletion {
	p := f.pairs(x.at)
	if p.Version == 0 {
		return x
	}
	x.replica = f.add(x.replica, Pair{Key: p.Key, ModRevision: x.revision})
	x.at.index++
	if x.at.span.End == "" {
		return x
	}
	return f.again.deleteAll(x)
}
