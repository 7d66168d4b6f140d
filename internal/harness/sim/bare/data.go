package bare

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// state is all that a group stores.
type state struct {
	// Writes counts the records, and Extra is how many more than one a summary has.
	Writes, Extra uint64
	// Own is the node's blob, and Incoming that of a peer, of which Got bytes are there.
	Own, Incoming machine.Blob
	Got           uint64
}

// record has the next state, or is piece number Piece of a summary, from 1.
type record struct {
	State          state
	Piece, Padding uint64
}

func (r record) AppendTo(b []byte) []byte { return encode(b, r, r.Padding) }
func (r record) String() string           { return fmt.Sprintf("piece %d of %+v", r.Piece, r.State) }

type compaction struct{ record }

func (compaction) Compacts() {}

// pieceBytes is the size of the extra records of a summary.
const pieceBytes = 2000

func (s state) summary() []machine.Record {
	records := []machine.Record{record{s, 1, 0}}
	for i := range s.Extra {
		records = append(records, record{s, i + 2, pieceBytes})
	}
	return records
}

// storage refuses records that are missing, repeated or out of order.
type storage struct {
	last    record
	machine *group
	// summarized says that no record was added since the last summary.
	summarized bool
}

// compute takes the time of one half of a summary: making it, or adding the records
// that were written meanwhile.
func (s *storage) compute() {
	n := s.machine.n
	n.Sleep(n.Jitter(n.summaryTime / 2))
}

// complete reports whether no summary is partly added.
func (s *storage) complete() bool { return s.last.Piece == 0 || s.last.Piece > s.last.State.Extra }

func (s *storage) Add(added machine.Record) error {
	if c, ok := added.(compaction); ok {
		added = c.record
	}
	r := added.(record)
	if s.summarized && r.State.Writes < s.machine.state.Writes { // so the caller is not the group's loop
		s.compute()
	}
	s.summarized = false
	switch {
	case r.Piece == 0 && s.complete() && r.State.Writes == s.last.State.Writes+1:
	case r.Piece == 1 && s.last == record{}:
	case r.Piece > 1 && r.Piece == s.last.Piece+1 && r.State == s.last.State:
	default:
		return fmt.Errorf("%v follows %v", r, s.last)
	}
	s.last = r
	return nil
}

func (s *storage) Records() []machine.Record {
	s.compute()
	s.summarized = true
	return s.last.State.summary()
}

func (s *storage) Clone() machine.Durable   { return new(*s) }
func (s *storage) AppendTo(b []byte) []byte { return encode(b, s.last.State, 0) }

// keeper is the storage of the first group. A host summarizes it in another way.
type keeper struct{ *storage }

func (k keeper) Clone() machine.Durable { return keeper{new(*k.storage)} }

func (k keeper) Blobs() []machine.Blob {
	return slices.DeleteFunc([]machine.Blob{k.last.State.Own, k.last.State.Incoming}, func(b machine.Blob) bool { return b.Size == 0 })
}

func storageOf(d machine.Durable) *storage {
	if k, ok := d.(keeper); ok {
		return k.storage
	}
	return d.(*storage)
}

// kind is how a message travels.
type kind uint8

const (
	ordered kind = iota
	spare
	express
	withPart
)

type message struct {
	Kind        kind
	ID, Padding uint64
	Attached    machine.Part
}

func (m message) AppendTo(b []byte) []byte { return encode(b, m, m.Padding) }
func (m message) String() string           { return fmt.Sprintf("message %d of kind %d", m.ID, m.Kind) }
func (m message) plain() message           { return m }

func messageOf(m machine.Message) message { return m.(interface{ plain() message }).plain() }

// typed adds the methods by which a host recognizes the kind.
func (m message) typed() machine.Message {
	switch m.Kind {
	case express:
		return expressMessage{m}
	case withPart:
		return partMessage{m}
	default:
		return m
	}
}

type (
	expressMessage struct{ message }
	partMessage    struct{ message }
)

func (m expressMessage) Express() (machine.Message, bool) { return m, true }
func (m partMessage) Part() machine.Part                  { return m.Attached }

// number is a timer, a command or a result.
type number uint64

func (n number) AppendTo(b []byte) []byte { return binary.AppendUvarint(b, uint64(n)) }
func (n number) String() string           { return fmt.Sprint(uint64(n)) }

// protocol is the protocol and the codec of a group. machine is nil if the group
// is only read.
type protocol struct {
	id      uint64
	machine *group
}

func (p protocol) Empty(machine.NodeID) machine.Durable {
	s := &storage{machine: p.machine}
	if p.id == firstGroup {
		return keeper{s}
	}
	return s
}

func (p protocol) Recover(_ machine.NodeID, _ machine.Durable, out *machine.Output) machine.Machine {
	p.machine.setTimer(0, out)
	return p.machine
}

// Timeout takes a timer for its shortest duration in milliseconds.
func (protocol) Timeout(t machine.Timer) (least, most time.Duration) {
	least = time.Duration(t.(number)) * time.Millisecond
	return least, least + least/10
}

func (protocol) DecodeRecord(b []byte) (machine.Record, error) { return decode[record](b) }

func (protocol) DecodeMessage(b []byte) (machine.Message, error) {
	m, err := decode[message](b)
	return m.typed(), err
}

func encode(b []byte, fields any, padding uint64) []byte {
	b, _ = binary.Append(b, binary.LittleEndian, fields) // their size is fixed
	return append(b, content(padding, padding)...)
}

func decode[T machine.Data](b []byte) (v T, err error) {
	if _, err = binary.Decode(b, binary.LittleEndian, &v); err == nil && !bytes.Equal(b, v.AppendTo(nil)) {
		err = errors.New("the padding is corrupt")
	}
	return v, err
}

// content returns size bytes that depend on id.
func content(id, size uint64) []byte {
	return bytes.Repeat(fmt.Appendf(nil, "%6d,", id), int(size/7+1))[:size]
}
