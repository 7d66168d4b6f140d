package raftmodel

import (
	"fmt"

	"github.com/tenet-go/tenet/raft"
)

// View is the part of a log after Base.
type View struct {
	Base     raft.Index
	BaseTerm raft.Term
	entries  []raft.Entry
}

func viewOf(n *raft.Node) View {
	base, term := n.Base()
	return View{base, term, n.Entries()}
}

// StoredView returns the log that a storage has.
func StoredView(s *raft.Storage) View {
	base, term := s.Base()
	return View{base, term, s.Entries()}
}

// Last returns the index of the last entry.
func (v *View) Last() raft.Index { return v.Base + raft.Index(len(v.entries)) }

// At returns the entry at i, if it is there.
func (v *View) At(i raft.Index) (raft.Entry, bool) {
	if i <= v.Base || i > v.Last() {
		return raft.Entry{}, false
	}
	return v.entries[i-v.Base-1], true
}

func (v *View) has(i raft.Index, e raft.Entry) bool {
	at, ok := v.At(i)
	return ok && alike(at, e)
}

// alike reports whether two entries are the same, but for what a witness lacks.
func alike(a, b raft.Entry) bool { return a == b || a == withheld(b) || withheld(a) == b }

// withheld returns what a witness has of an entry.
func withheld(e raft.Entry) raft.Entry {
	if e.Kind == raft.Command {
		return raft.Entry{Term: e.Term, Kind: raft.Withheld}
	}
	return e
}

// logsMatch returns an error if two logs have an entry of the same index and
// term, but differ at that index or before it.
func logsMatch(a, b View) error {
	matched := raft.Index(0)
	for i := min(a.Last(), b.Last()); i > max(a.Base, b.Base); i-- {
		x, _ := a.At(i)
		y, _ := b.At(i)
		if matched == 0 && x.Term == y.Term {
			matched = i
		}
		if matched > 0 && !alike(x, y) {
			return fmt.Errorf("they agree on the term at %d, but at %d they have %v and %v", matched, i, x, y)
		}
	}
	return nil
}
