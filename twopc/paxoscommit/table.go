package paxoscommit

import (
	"slices"
	"sort"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// row is what a table holds. Its slices are immutable.
type row interface {
	key() twopc.Txn
	AppendTo(b []byte) []byte
}

// table holds at most one row for each transaction, in the order of the
// transactions.
type table[R row] []R

func (s table[R]) place(t twopc.Txn) (at int, found bool) {
	at = sort.Search(len(s), func(i int) bool { return s[i].key().Compare(t) >= 0 })
	return at, at < len(s) && s[at].key() == t
}

// find returns a pointer to the row of t, or nil. The pointer is valid until
// the table changes.
func (s table[R]) find(t twopc.Txn) *R {
	if at, found := s.place(t); found {
		return &s[at]
	}
	return nil
}

// of returns the rows of the transactions of one coordinator.
func (s table[R]) of(coordinator machine.NodeID) table[R] {
	from, _ := s.place(twopc.Txn{Coordinator: coordinator})
	s = s[from:]
	return s[:sort.Search(len(s), func(i int) bool { return s[i].key().Coordinator > coordinator })]
}

// put adds r, or replaces the row of the same transaction.
func (s *table[R]) put(r R) {
	if at, found := s.place(r.key()); found {
		(*s)[at] = r
	} else {
		*s = slices.Insert(*s, at, r)
	}
}

// drop removes the row of t.
func (s *table[R]) drop(t twopc.Txn) {
	if at, found := s.place(t); found {
		*s = slices.Delete(*s, at, at+1)
	}
}

func (s table[R]) appendTo(b []byte) []byte {
	return wire.AppendList(b, s)
}

func (r Report) key() twopc.Txn       { return r.Txn }
func (h Horizon) key() twopc.Txn      { return twopc.Txn{Coordinator: h.Next.Coordinator} }
func (r VotersRecord) key() twopc.Txn { return r.Txn }
func (t Transaction) key() twopc.Txn  { return t.Txn }
func (b Branch) key() twopc.Txn       { return b.Txn }
func (l Lead) key() twopc.Txn         { return l.Txn }
