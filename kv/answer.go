package kv

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
)

// Outcome is the status of a command or query.
type Outcome byte

// The outcomes. Only Done and Otherwise mean that the command was executed.
const (
	// Malformed means that the command or query could not be decoded or is
	// invalid.
	Malformed Outcome = iota
	// Done means success. For a transaction, all conditions held and Then was
	// executed.
	Done
	// Otherwise means that a condition failed and Else was executed.
	Otherwise
	// Compacted means that the requested revision has been compacted.
	Compacted
	// Future means that the requested revision does not exist yet.
	Future
	// NoLease means that the lease does not exist.
	NoLease
	// LeaseExists means that the ID of a new lease is already in use.
	LeaseExists
	// Full means that the command would exceed Limits.Total.
	Full
	// NoKey means that a put with Op.Keep named a key that does not exist.
	NoKey
	// TooLarge means that the response might exceed MaxAnswer bytes.
	TooLarge
	// NotOwner means that the lease was not granted to Command.User.
	NotOwner
	lastOutcome = NotOwner
)

// Errors returned by the store. Test for them with [errors.Is].
var (
	// ErrCompacted matches every CompactedError.
	ErrCompacted = errors.New("revision has been compacted")
	// ErrFuture means that the requested revision does not exist yet.
	ErrFuture = errors.New("revision does not exist yet")
	// ErrNoLease means that the lease has expired, was revoked or never existed.
	ErrNoLease = errors.New("lease not found")
	// ErrLeaseExists means that the ID of a new lease is already in use.
	ErrLeaseExists = errors.New("lease ID already in use")
	// ErrFull means that a write would exceed Limits.Total. Deletes still
	// succeed.
	ErrFull = errors.New("the store is full")
	// ErrNotFound means that the key does not exist.
	ErrNotFound = errors.New("key not found")
	// ErrChanged means that a conditional write failed because the key is not at
	// the expected revision.
	ErrChanged = errors.New("the key has changed")
	// ErrTwice means that a transaction writes the same key twice.
	ErrTwice = errors.New("a transaction may change a key only once")
	// ErrTooLarge means that a transaction's response might exceed MaxAnswer. Its
	// text must not change: kv/server/remote matches on it.
	ErrTooLarge = errors.New("the answer of the transaction might exceed 32 MiB: read large ranges outside of transactions")
	// ErrNotOwner means that the lease was not granted to Command.User.
	ErrNotOwner = errors.New("the lease belongs to another user")
	errUnknown  = errors.New("malformed command: the cluster may be running an older version")
)

// CompactedError reports that a requested revision has been compacted.
type CompactedError struct {
	// Revision is the oldest revision that can still be read.
	Revision uint64
}

func (e *CompactedError) Error() string {
	return fmt.Sprintf("%v (the oldest available is %d): read the current state and watch from the next revision", ErrCompacted, e.Revision)
}

// Is reports whether target is ErrCompacted.
func (*CompactedError) Is(target error) bool { return target == ErrCompacted }

// Result is the result of one operation.
type Result struct {
	// Count is the number of keys that a get matched (ignoring Op.Limit) or that a
	// delete removed.
	Count uint64
	// Pairs holds the pairs that a get read. For a put or delete with
	// Op.Previous, it holds the previous pairs.
	Pairs []Pair
}

// Answer is a [State]'s response to a command or query.
type Answer struct {
	Outcome Outcome
	// Tick and Revision are the state's logical time and latest revision after
	// the command.
	Tick, Revision uint64
	// Compacted is the revision of the last compaction.
	Compacted uint64
	// Results has one element for each executed operation.
	Results []Result
}

// Err returns the error that corresponds to the outcome, or nil if the command
// was executed.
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

// Encode returns the binary encoding of a.
func (a Answer) Encode() string { return string(a.AppendTo(make([]byte, 0, 64))) }

// AppendTo appends the result of Encode to b.
func (a Answer) AppendTo(b []byte) []byte {
	b = binary.AppendUvarint(appendHead(b, a), uint64(len(a.Results)))
	for _, r := range a.Results {
		b = binary.AppendUvarint(b, r.Count)
		b = binary.AppendUvarint(b, uint64(len(r.Pairs)))
		for i := range r.Pairs {
			b = appendPair(b, &r.Pairs[i])
		}
	}
	return b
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

// DecodeAnswer decodes the output of [Answer.Encode]. It returns an error for
// malformed input.
func DecodeAnswer(s string) (Answer, error) {
	r := wire.OfString(s)
	a := readHead(r)
	for range r.CountOf("number of results", 2) {
		a.Results = append(a.Results, Result{r.Uvarint("count"), readPairs(r)})
	}
	return wire.Finish(r, "kv: decode response", a)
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
