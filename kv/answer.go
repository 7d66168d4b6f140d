package kv

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
)

// Outcome says what became of a command or question.
type Outcome byte

// The outcomes. All but Done and Otherwise mean that nothing was changed.
const (
	// Malformed means that the bytes were no command or question, or one that is
	// refused.
	Malformed Outcome = iota
	// Done means that it was carried out, by the operations of Then if it was a
	// transaction.
	Done
	// Otherwise means that a condition did not hold, and the operations of Else
	// were carried out.
	Otherwise
	// Compacted means that a revision is older than the compaction.
	Compacted
	// Future means that a revision is not there yet.
	Future
	// NoLease means that there is no such lease.
	NoLease
	// LeaseExists means that the number of a new lease is taken.
	LeaseExists
	// Full means that Limits.Total leaves no room.
	Full
	// NoKey means that a put was to keep what a key has that is not there.
	NoKey
	// TooLarge means that the answer might exceed MaxAnswer.
	TooLarge
	// NotOwner means that a lease was not granted to Command.User.
	NotOwner
	lastOutcome = NotOwner
)

// The errors of the store, for errors.Is.
var (
	// ErrCompacted matches every CompactedError.
	ErrCompacted = errors.New("the revision is older than the compaction")
	// ErrFuture means that a revision is not there yet.
	ErrFuture = errors.New("the revision is not there yet")
	// ErrNoLease means that there is no such lease: it has expired or was revoked.
	ErrNoLease = errors.New("there is no such lease")
	// ErrLeaseExists means that the number of a new lease is taken.
	ErrLeaseExists = errors.New("the number of the lease is taken")
	// ErrFull means that the store has no room: see Limits. Deletions are possible.
	ErrFull = errors.New("the store is full")
	// ErrNotFound means that a key is not there.
	ErrNotFound = errors.New("the key is not there")
	// ErrChanged means that a key is not as it was expected to be.
	ErrChanged = errors.New("the key has changed")
	// ErrTwice means that a transaction has two changes of one key.
	ErrTwice = errors.New("a transaction may change a key only once")
	// ErrTooLarge means that a transaction reads too much: see MaxAnswer.
	ErrTooLarge = errors.New("the answer of the transaction might exceed 32 MiB: read large ranges outside of transactions")
	// ErrNotOwner means that a lease was not granted to Command.User.
	ErrNotOwner = errors.New("the lease belongs to another user")
	errUnknown  = errors.New("the command is malformed: does the cluster run an older version?")
)

// CompactedError says that the changes or the state of a revision are forgotten.
type CompactedError struct {
	// Revision is the oldest one that can be read.
	Revision uint64
}

func (e *CompactedError) Error() string {
	return fmt.Sprintf("%v, which was at %d: read the present state, and watch from the revision after it", ErrCompacted, e.Revision)
}

// Is reports whether target is ErrCompacted.
func (*CompactedError) Is(target error) bool { return target == ErrCompacted }

// Result is what an operation returned.
type Result struct {
	// Count is how many keys were read, whatever the limit, or deleted.
	Count uint64
	// Pairs are those that were read, or replaced or deleted if Op.Previous is set.
	Pairs []Pair
}

// Answer is what a State answers to a command, and to a Get as a question.
type Answer struct {
	Outcome Outcome
	// Tick is the time after the command, and Revision the last revision.
	Tick, Revision uint64
	// Compacted is the revision of the last compaction.
	Compacted uint64
	// Results has one element for each operation that was carried out.
	Results []Result
}

// Err returns the error of an outcome, or nil if the command was carried out.
func (a Answer) Err() error {
	switch a.Outcome {
	case Done, Otherwise:
		return nil
	case Compacted:
		return &CompactedError{a.Compacted}
	case Future:
		return ErrFuture
	case NoLease:
		return ErrNoLease
	case LeaseExists:
		return ErrLeaseExists
	case Full:
		return ErrFull
	case NoKey:
		return ErrNotFound
	case TooLarge:
		return ErrTooLarge
	case NotOwner:
		return ErrNotOwner
	}
	return errUnknown
}

// Encode returns the encoding.
func (a Answer) Encode() string {
	b := appendHead(make([]byte, 0, 64), a)
	b = binary.AppendUvarint(b, uint64(len(a.Results)))
	for _, r := range a.Results {
		b = binary.AppendUvarint(b, r.Count)
		b = binary.AppendUvarint(b, uint64(len(r.Pairs)))
		for i := range r.Pairs {
			b = appendPair(b, &r.Pairs[i])
		}
	}
	return string(b)
}

func appendHead(b []byte, a Answer) []byte {
	b = binary.AppendUvarint(append(b, byte(a.Outcome)), a.Tick)
	return binary.AppendUvarint(binary.AppendUvarint(b, a.Revision), a.Compacted)
}

func appendPair(b []byte, p *Pair) []byte {
	b = wire.AppendString(wire.AppendString(b, p.Key), p.Value)
	b = wire.AppendUints(b, p.CreateRevision, p.ModRevision, p.Version, p.Lease)
	return b
}

func readPair(r *wire.Reader) Pair {
	return Pair{r.String("key"), r.String("value"), r.Uvarint("create revision"), r.Uvarint("mod revision"), r.Uvarint("version"), r.Uvarint("lease")}
}

func readPairs(r *wire.Reader) []Pair {
	n := r.CountOf("number of pairs", pairSize)
	if n == 0 {
		return nil
	}
	pairs := make([]Pair, n)
	for i := range pairs {
		pairs[i] = readPair(r)
	}
	return pairs
}

func readHead(r *wire.Reader) Answer {
	a := Answer{Outcome: Outcome(r.Byte("outcome")), Tick: r.Uvarint("tick"), Revision: r.Uvarint("revision"), Compacted: r.Uvarint("compacted revision")}
	if a.Outcome > lastOutcome {
		r.Fail("the outcome is %d, expected at most %d", a.Outcome, lastOutcome)
	}
	return a
}

// DecodeAnswer reads what Answer.Encode has written. It takes any bytes.
func DecodeAnswer(s string) (Answer, error) {
	r := wire.InPlace([]byte(s))
	a := readHead(r)
	for range r.CountOf("number of results", 2) {
		a.Results = append(a.Results, Result{r.Uvarint("count"), readPairs(r)})
	}
	return wire.Finish(r, "kv: decode an answer", a)
}

func appendPairs(b []byte, pairs []*Pair, without Without) []byte {
	b = wire.AppendUint(b, len(pairs))
	for _, p := range pairs {
		if without != WithoutNothing {
			bare := *p
			bare.Value = ""
			p = &bare
		}
		b = appendPair(b, p)
	}
	return b
}
