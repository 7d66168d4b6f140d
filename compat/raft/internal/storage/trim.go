package storage

import "github.com/tenet-go/tenet/compat/raft/internal/entry"

// Trim deletes the logs that a stored snapshot covers, but keeps the given
// number of the newest logs. The snapshot must be one of this server's log.
func (s Stores) Trim(snapshot, trailing uint64) error {
	first, last, err := s.bounds()
	if err != nil || last <= trailing {
		return err
	}
	upTo := min(snapshot, last-trailing)
	if upTo < first {
		return nil
	}
	return s.deleteLogs(first, upTo)
}

// dropReplacedLogs deletes the whole log unless it continues a stored snapshot.
//
// A snapshot is stored before the core installs it. Load repeats this step, so
// a crash in between has the same result as the whole record. A snapshot is
// committed, and so no entry after one that contradicts it ever will be.
func (s Stores) dropReplacedLogs(snapshot entry.Position) error {
	first, last, err := s.bounds()
	if err != nil || last == 0 || snapshot.Index == 0 {
		return err
	}
	if last < snapshot.Index {
		return s.deleteLogs(first, last)
	}
	contradicts, err := s.contradicts(snapshot)
	if err != nil || !contradicts {
		return err
	}
	return s.deleteLogs(first, last)
}

// contradicts reports whether a stored term shows that the log is not the one of
// which the snapshot was taken.
func (s Stores) contradicts(snapshot entry.Position) (bool, error) {
	term, err := s.termAt(snapshot.Index)
	if err != nil {
		return false, err
	}
	if term != 0 {
		return term != snapshot.Term, nil
	}
	next, err := s.termAt(snapshot.Index + 1)
	return next != 0 && next < snapshot.Term, err
}

// dropLogsBeforeGap deletes the logs that hashicorp/raft keeps when it installs
// a snapshot. They may never have been committed, so no follower may get them.
// The gap after them shows where they end, and a snapshot covers their indexes.
func (s Stores) dropLogsBeforeGap(snapshot entry.Position) error {
	first, last, err := s.bounds()
	if err != nil || last == 0 {
		return err
	}
	for index := snapshot.Index; index > first; index-- {
		term, err := s.termAt(index)
		if err != nil {
			return err
		}
		if term == 0 {
			return s.deleteLogs(first, index)
		}
	}
	return nil
}
