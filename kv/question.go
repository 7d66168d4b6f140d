package kv

import (
	"encoding/binary"
	"fmt"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/wire"
)

// Changes is a query for the changes to a span, starting at revision From.
//
// The response holds the changes of whole revisions, in order, in
// Results[0].Pairs. A deletion is a pair with Version 0. Answer.Revision is the
// last revision scanned; to continue, query from the revision after it. A
// future revision has no changes.
type Changes struct {
	Span
	From uint64
	// Previous also returns, in Results[1], the pair that each change replaced.
	// That pair is zero if the key did not exist or the pair has been compacted.
	Previous bool
}

const (
	askGet byte = iota + 1
	askChanges
)

// A response to Changes ends with the revision in which it exceeds maxTold
// bytes or maxLooked changes.
const (
	maxTold   = 1 << 20
	maxLooked = 1 << 14
)

// Encode returns the binary encoding of c, for [State.Query].
func (c Changes) Encode() string {
	b := wire.AppendString(wire.AppendString([]byte{askChanges}, c.Key), c.End)
	return string(wire.AppendBool(binary.AppendUvarint(b, c.From), c.Previous))
}

// Question encodes a get operation for [State.Query]. The response has one
// result.
func (o Op) Question() string { return string(o.appendTo([]byte{askGet})) }

// Query executes an encoded get or [Changes] query and returns an encoded
// [Answer]. It does not modify the state, so queries may run concurrently with
// each other.
func (s *State) Query(question string) string {
	r := wire.InPlace([]byte(question))
	switch kind := r.Byte("kind of question"); kind {
	case askGet:
		if o := readOp(r, &nesting{}); r.End() == nil && o.Kind == KindGet && o.check() == nil {
			return s.encodedGet(&o)
		}
	case askChanges:
		c := Changes{Span{r.String("key"), r.String("end")}, r.Uvarint("revision"), r.Bool("previous")}
		if r.End() == nil {
			return s.Changes(c).Encode()
		}
	}
	return s.answer(Malformed).Encode()
}

// ReadsOneKey is for Tenet's own services. It reports whether a question is a get of
// a single key.
func ReadsOneKey(_ private.Key, question string) bool {
	r := wire.OfString(question)
	return r.Byte("kind of question") == askGet && readOp(r, &nesting{}).End == ""
}

// head returns the response to a read without its result.
func (s *State) head(o *Op) Answer {
	a := s.answer(Done)
	if o.Revision != 0 {
		a.Outcome = s.readable(o.Revision)
	}
	return a
}

// encodedGet is Get(o).Encode(), without the copies.
func (s *State) encodedGet(o *Op) string {
	a := s.head(o)
	if a.Outcome != Done {
		return a.Encode()
	}
	var one [1]*Pair
	found, count := s.read(o, one[:0])
	if s.Err() != nil {
		return Answer{}.Encode()
	}
	size := 64
	for _, p := range found {
		size += len(p.Key) + len(p.Value) + 32
	}
	b := wire.AppendUint(appendHead(make([]byte, 0, size), a), 1)
	return string(appendPairs(wire.AppendUint(b, count), found, o.Without))
}

// Get executes a read operation built by the package-level function [Get].
func (s *State) Get(o Op) Answer {
	a := s.head(&o)
	if a.Outcome != Done {
		return a
	}
	var one [1]*Pair
	found, count := s.read(&o, one[:0])
	result := Result{Count: uint64(count)}
	if len(found) > 0 {
		result.Pairs = make([]Pair, len(found))
	}
	for i, p := range found {
		result.Pairs[i] = *p
		if o.Without != WithoutNothing {
			result.Pairs[i].Value = ""
		}
	}
	a.Results = []Result{result}
	return s.checked(a)
}

// Look executes a read-only transaction without a log entry. It returns the
// same response as Apply would.
func (s *State) Look(t *Txn) Answer {
	if t.check() != nil || !t.ReadOnly() {
		return s.answer(Malformed)
	}
	outcome, ops := s.choose(t)
	if _, refused := s.prepare(ops, ""); refused != Done {
		return s.checked(s.answer(refused))
	}
	a := s.answer(outcome)
	for _, o := range ops {
		if o.Kind == KindGet {
			a.Results = append(a.Results, s.Get(o).Results...)
		} else {
			a.Results = append(a.Results, Result{Count: uint64(o.Kind - kindElse)})
		}
	}
	return s.checked(a)
}

// Changes executes a [Changes] query.
func (s *State) Changes(c Changes) Answer {
	told := make([]Result, 1, 2)
	if c.Previous {
		told = told[:2]
	}
	var size, last uint64
	a := s.EachChange(c, func(p, before *Pair) bool {
		if size > maxTold && last < p.ModRevision {
			return false
		}
		size, last = size+p.size(), p.ModRevision
		told[0].Pairs = append(told[0].Pairs, *p)
		if c.Previous {
			if before == nil {
				before = &Pair{}
			}
			size += before.size()
			told[1].Pairs = append(told[1].Pairs, *before)
		}
		return true
	})
	if a.Outcome == Done {
		a.Results = told
	}
	return a
}

// EachChange is [State.Changes] without a limit on the size: instead of returning
// the changes, it passes them to f until f returns false. Answer.Revision is then
// the revision before that change. previous is nil if there is none, or without
// c.Previous. f must not modify the pairs, which are invalid after an error.
func (s *State) EachChange(c Changes, f func(change, previous *Pair) bool) Answer {
	a := s.answer(Done)
	if c.From < s.compacted {
		a.Outcome = Compacted
		return a
	}
	var looked, last uint64
	for p := range s.changesOf(c.Span, c.From) {
		stop := looked > maxLooked && last < p.ModRevision
		if looked, last = looked+1, p.ModRevision; !stop {
			var before *Pair
			if c.Previous {
				before = s.find(p.Key, p.ModRevision-1, true)
			}
			stop = !f(p, before)
		}
		if stop {
			a.Revision = p.ModRevision - 1
			break
		}
	}
	return s.checked(a)
}

// CheckGet returns an error unless o is a valid get operation.
func (o Op) CheckGet() error {
	err := o.check()
	if err == nil && o.Kind != KindGet {
		err = fmt.Errorf("the kind is %d, expected %d", o.Kind, KindGet)
	}
	if err != nil {
		return fmt.Errorf("kv: get: %w", err)
	}
	return nil
}
