package transaction

import (
	"cmp"
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/transaction/txn"
)

// This file finds what one register or list held at the start.

// findOldValue sets what a register held.
func (s *start) findOldValue(k *key) {
	var found []txn.Version
	for _, r := range k.reads {
		if s.cannotBeNew(r) && !slices.Contains(found, r.Version) {
			found = append(found, r.Version)
		}
		if len(found) > 1 {
			return
		}
	}
	if len(found) == 1 && found[0] != txn.Initial {
		k.old = found
	}
	k.isUnclear = s.repeats && (len(found) == 0 || s.isWritten(found[0]))
}

// cannotBeNew reports whether only the initial value of a register explains r.
func (s *start) cannotBeNew(r read) bool {
	if !s.isWritten(r.Version) {
		return true
	}
	hasFailed := s.Txns[s.Versions[r.Version].Txn].Status == history.Fail
	return s.repeats && (hasFailed || s.precedesWrite(r, r.Version))
}

// isUnclear reports whether r may have returned the initial value of a register as well
// as a written one. After a write has returned, a read counts as one of a written value.
func (s *start) isUnclear(k key, r read) bool {
	mayBeOld := len(k.old) == 0 || r.Version == k.old[0]
	return mayBeOld && !s.cannotBeNew(r) && s.Txns[r.txn].Call <= k.overwritten
}

func byLength(a, b read) int { return cmp.Compare(len(a.List), len(b.List)) }

// findOldElements sets what a list held. Each read begins with that.
func (s *start) findOldElements(k *key) {
	list := slices.MinFunc(k.reads, byLength).List
	n := 0
	if s.repeats {
		n = s.lastRepeated(*k) + 1
		for i, v := range list {
			if !s.isWritten(v) {
				n = max(n, i+1)
			}
		}
	}
	for n < len(list) && (!s.isWritten(list[n]) || s.repeats && s.Txns[s.Versions[list[n]].Txn].Status != history.OK) {
		n++
	}
	if slices.ContainsFunc(k.reads, func(r read) bool { return !slices.Equal(r.List[:n], list[:n]) }) {
		return
	}
	k.old = list[:n]
	// If the next element were old, a read that follows its append would have it twice.
	k.isUnclear = s.repeats && n < len(list) && !slices.ContainsFunc(k.reads, func(r read) bool { return s.followsWrite(r, list[n]) })
}

// followsWrite reports whether r began after the write of v.
func (s *start) followsWrite(r read, v txn.Version) bool {
	w := s.Versions[v]
	return s.Before(w.Txn, r.txn) || r.txn == w.Txn && w.Op < r.at
}

// lastRepeated returns the last position of a list at which all reads have a written
// element that its append cannot explain, or -1.
func (s *start) lastRepeated(k key) int {
	if len(k.reads) == 0 {
		return -1
	}
	shortest := slices.MinFunc(k.reads, byLength).List
	if len(shortest) == 0 {
		return -1
	}
	first := slices.MinFunc(k.reads, func(a, b read) int { return cmp.Compare(s.Txns[a.txn].Return, s.Txns[b.txn].Return) })
	lastAt := map[txn.Version]int{}
	for i, v := range slices.MaxFunc(k.reads, byLength).List {
		lastAt[v] = i
	}
	for i, v := range slices.Backward(shortest) {
		isTwice := s.isWritten(v) && lastAt[v] > i
		if isTwice || first.List[i] == v && s.precedesWrite(first, v) {
			return i
		}
	}
	return -1
}
