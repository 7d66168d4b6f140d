package storage

import (
	"errors"
	"math"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/compat/raft/internal/entry"
)

// Cursor is where the log of a follower may match the leader's: at the last
// index up to Index whose term is at most MaxTerm.
type Cursor struct{ Index, MaxTerm uint64 }

// At returns the cursor for exactly that index.
func At(index uint64) Cursor { return Cursor{Index: index, MaxTerm: math.MaxUint64} }

// CallLimit limits the logs of one call: up to Bytes, or else up to Logs within MaxBytes.
type CallLimit struct{ Bytes, Logs, MaxBytes int }

// Allows reports whether a call may have this many logs and bytes.
func (l CallLimit) Allows(logs, bytes int) bool {
	return bytes <= l.Bytes || logs <= l.Logs && bytes <= l.MaxBytes
}

// ReadAfter returns the position that a cursor names, and the logs after it up
// to the committed index upTo. It stops at the limit, except for the first
// log. If the store no longer has them, the error matches raft.ErrLogNotFound.
func (s Stores) ReadAfter(cursor Cursor, upTo uint64, limit CallLimit) (entry.Position, []*raft.Log, error) {
	prev, err := s.find(cursor)
	if err != nil {
		return prev, nil, err
	}
	var logs []*raft.Log
	size := 0
	for index := prev.Index + 1; index <= upTo; index++ {
		log, err := s.Log(index)
		if err != nil {
			return prev, nil, err
		}
		const overhead = 64
		size += overhead + len(log.Data) + len(log.Extensions)
		if len(logs) > 0 && !limit.Allows(len(logs)+1, size) {
			break
		}
		logs = append(logs, log)
	}
	return prev, logs, nil
}

func (s Stores) find(cursor Cursor) (entry.Position, error) {
	for index := cursor.Index; index > 0; index-- {
		term, err := s.knownTerm(index)
		if err != nil {
			return entry.Position{}, err
		}
		if term <= cursor.MaxTerm {
			return entry.Position{Index: index, Term: term}, nil
		}
	}
	return entry.Position{}, nil
}

// knownTerm returns the term of a log, or of the snapshot that ends with it.
func (s Stores) knownTerm(index uint64) (uint64, error) {
	log, err := s.Log(index)
	if err == nil {
		return log.Term, nil
	}
	if !errors.Is(err, raft.ErrLogNotFound) {
		return 0, err
	}
	snapshot, listErr := s.NewestSnapshot()
	if listErr != nil {
		return 0, listErr
	}
	if snapshot.Index != index {
		return 0, err
	}
	return snapshot.Term, nil
}
