//go:build proof

package twopc

import (
	"cmp"
	"sort"

	"github.com/tenet-go/tenet/internal/proof"
)

// element is what a table holds.
type element[E any] interface {
	key() Txn
	// about is key for the proof, which calls no code under proof.
	about() Txn
	// same reports whether all that the proof relies on is equal.
	same(E) bool
}

func (b Branch) about() Txn       { return b.Txn }
func (r CommitRecord) about() Txn { return r.Txn }
func (t Transaction) about() Txn  { return t.Txn }

func (b Branch) same(c Branch) bool { return b.State == c.State && b.ReadOnly == c.ReadOnly }

func (r CommitRecord) same(q CommitRecord) bool { return proof.Same(r.Yes, q.Yes) }

func (t Transaction) same(u Transaction) bool {
	return t.Phase == u.Phase && t.Request == u.Request &&
		proof.Same(t.Waiting, u.Waiting) && proof.Same(t.Yes, u.Yes) && proof.Same(t.Acked, u.Acked)
}

// sorted is the invariant of a table.
func sorted[E element[E]](s table[E]) {
	proof.Each(0, len(s), func(j int) {
		proof.Each(0, j, func(i int) { proof.Assert("a table is sorted", precedes(s[i].about(), s[j].about())) })
	})
}

// staysSorted is sorted for theorems that only pass it on to contracts.
func staysSorted[E element[E]](s table[E]) { proof.Hide(func() { sorted(s) }) }

// endsSorted is sorted for the end of a contract, whose own proof need not know it
// afterwards.
func endsSorted[E element[E]](s table[E]) { proof.Separately(func() { sorted(s) }) }

func precedes(t, u Txn) bool {
	return t.Coordinator < u.Coordinator || t.Coordinator == u.Coordinator && (t.Epoch < u.Epoch || t.Epoch == u.Epoch && t.Number < u.Number)
}

// search returns the place of t in a table. It has the same form as table.place,
// so that the verifier sees without the solver that they agree.
func search[E element[E]](s table[E], t Txn) (at int, found bool) {
	at = sort.Search(len(s), func(i int) bool { return order(s[i].about(), t) >= 0 })
	return at, at < len(s) && s[at].about() == t
}

func order(t, u Txn) int {
	if c := cmp.Compare(t.Coordinator, u.Coordinator); c != 0 {
		return c
	}
	if c := cmp.Compare(t.Epoch, u.Epoch); c != 0 {
		return c
	}
	return cmp.Compare(t.Number, u.Number)
}

// lookUp returns the element of t, or the zero value.
func lookUp[E element[E]](s table[E], t Txn) (e E, found bool) {
	if at, found := search(s, t); found {
		return s[at], true
	}
	return e, false
}

// onePlace says that searches for the same transaction agree.
func onePlace[E element[E]](s table[E], t, u Txn) {
	proof.Given(func() { sorted(s) })
	i, _ := search(s, t)
	j, _ := search(s, u)
	proof.Assert("a transaction has one place", t != u || i == j)
}

//proof:lemma
func oneTransaction(s table[Transaction], t, u Txn) { onePlace(s, t, u) }

//proof:lemma
func oneBranch(s table[Branch], t, u Txn) { onePlace(s, t, u) }

// changes is the contract of a change of one element, as seen by a search for
// u. affected says whether that is the element of u. It states the
// precondition, and returns the postcondition.
func changes[E element[E]](s *table[E], u Txn, affected bool) (to func(e E, present bool)) { //nolint:unparam // compiled code ends at Modifies
	proof.Assert("the table exists", s != nil)
	sorted(*s)
	proof.Modifies(s, *s)
	then, before := proof.Now(), *s
	want, wanted := lookUp(before, u)
	return func(e E, present bool) {
		if affected {
			want, wanted = e, present
		}
		proof.Assert("a table stays in its memory, or moves to new memory", proof.Fresh(then, *s) ||
			cap(*s) <= cap(before) && proof.Same((*s)[:0], before[cap(before)-cap(*s):][:0]))
		got, found := lookUp(*s, u)
		proof.Assert("only the element of the transaction changes", found == wanted && (!found || got.same(want)))
	}
}

//proof:contract (*table).put
func putBranch(s *table[Branch], e Branch, key focus) {
	to := changes(s, key.txn, key.txn == e.Txn)
	s.put(e)
	to(e, true)
	endsSorted(*s)
}

//proof:contract (*table).drop
func dropBranch(s *table[Branch], t Txn, key focus) {
	to := changes(s, key.txn, key.txn == t)
	s.drop(t)
	to(Branch{}, false)
	endsSorted(*s)
}

//proof:contract (*table).put
func putTransaction(s *table[Transaction], e Transaction, key focus) {
	to := changes(s, key.txn, key.txn == e.Txn)
	s.put(e)
	to(e, true)
	staysSorted(*s)
}

//proof:contract (*table).drop
func dropTransaction(s *table[Transaction], t Txn, key focus) {
	to := changes(s, key.txn, key.txn == t)
	s.drop(t)
	to(Transaction{}, false)
	staysSorted(*s)
}

//proof:contract (*table).put
func putCommit(s *table[CommitRecord], e CommitRecord, key focus) {
	to := changes(s, key.txn, key.txn == e.Txn)
	s.put(e)
	to(e, true)
	endsSorted(*s)
}

//proof:contract (*table).drop
func dropCommit(s *table[CommitRecord], t Txn, key focus) {
	to := changes(s, key.txn, key.txn == t)
	s.drop(t)
	to(CommitRecord{}, false)
	endsSorted(*s)
}
