package counter

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/machine"
)

// Known is a node's log record: a set of shares, which may include the node's
// own share. The record is encoded as a [Delta], which also states whether the
// counter is bounded.
type Known Delta

// Shares returns the shares, sorted by replica. The caller must not modify
// them.
func (k Known) Shares() []Share { return k.shares }

// String lists the shares.
func (k Known) String() string {
	words := make([]string, len(k.shares))
	for i := range k.shares {
		words[i] = k.shares[i].String()
	}
	return "known [" + strings.Join(words, "; ") + "]"
}

// AppendTo appends the canonical encoding to b.
func (k Known) AppendTo(b []byte) []byte { return Delta(k).AppendTo(b) }

// Storage is a node's durable state: the latest known share of each replica.
// [Protocol.Empty] creates it. The zero value is the storage of an unbounded
// counter.
type Storage struct {
	kind  kind
	state state
}

// Shares returns the shares, sorted by replica. The caller must not modify
// them.
func (s *Storage) Shares() []Share { return s.state.shares }

// Add applies a record. It returns ErrOther if the record and the storage
// disagree on whether the counter is bounded.
func (s *Storage) Add(r machine.Record) error {
	known, ok := r.(Known)
	if !ok {
		return fmt.Errorf("counter: storage: cannot add a record of type %T (%v), expected counter.Known", r, r)
	}
	if known.kind != s.kind {
		return fmt.Errorf("counter: storage: a record of %w: found a %v, expected a %v; Bounded cannot be changed", ErrOther, known.kind, s.kind)
	}
	news, err := s.state.news(known.shares)
	if err != nil {
		return fmt.Errorf("counter: storage: %w", err)
	}
	s.state.merge(news, func(*Share) {})
	return nil
}

// Clone returns an independent copy.
func (s *Storage) Clone() machine.Durable { return &Storage{s.kind, s.state.clone()} }

// AppendTo appends the canonical encoding to b.
func (s *Storage) AppendTo(b []byte) []byte { return Delta{s.kind, s.state.shares}.AppendTo(b) }

// Records returns the whole state as one record, or none if it is empty. It
// implements machine.Summarized.
func (s *Storage) Records() []machine.Record {
	if len(s.state.shares) == 0 {
		return nil
	}
	return []machine.Record{Known{s.kind, s.state.clone().shares}}
}

// Codec implements machine.Codec. It accepts only the canonical encodings that
// AppendTo produces.
type Codec struct{}

// DecodeMessage decodes a message.
func (Codec) DecodeMessage(b []byte) (machine.Message, error) {
	if bytes.HasPrefix(b, []byte{tagDigest}) {
		return decoded(DecodeDigest(b))
	}
	return decoded(DecodeDelta(b))
}

func decoded[M machine.Message](m M, err error) (machine.Message, error) {
	if err != nil {
		return nil, err
	}
	return m, nil
}

// DecodeRecord decodes a record.
func (Codec) DecodeRecord(b []byte) (machine.Record, error) {
	d, err := readDelta(b)
	if err != nil {
		return nil, fmt.Errorf("counter: record: %w", err)
	}
	return Known(d), nil
}
