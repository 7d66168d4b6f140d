package causal

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// Codec implements machine.Codec. It accepts only the canonical encodings that
// AppendTo produces.
type Codec struct{}

// DecodeMessage decodes a message.
func (Codec) DecodeMessage(b []byte) (m machine.Message, err error) {
	r := wire.NewReader(b)
	switch tag := r.Byte("the kind of message"); tag {
	case tagUpdates:
		updates := Updates{readVector(r), readUpdates(r), r.Bool("whether more follow")}
		if err := updates.check(); err != nil {
			r.Fail("%v", err)
		}
		m = updates
	case tagDigest:
		m = Digest{readVector(r)}
	case tagPart:
		m = readPart(r)
	case tagFetch:
		m = Fetch{readVector(r), r.Uvarint("the offset")}
	default:
		r.Fail("the kind of message is %d, expected %d to %d", tag, tagUpdates, tagFetch)
	}
	return wire.Finish(r, "causal: message", m)
}

// DecodeRecord decodes a record.
func (Codec) DecodeRecord(b []byte) (record machine.Record, err error) {
	r := wire.NewReader(b)
	switch tag := r.Byte("the kind of record"); tag {
	case tagPart:
		record = readPart(r)
	case tagBatch:
		record = Batch(readUpdates(r))
	case tagRecent:
		record = Recent(readUpdates(r))
	default:
		r.Fail("the kind of record is %d, expected %d, %d or %d", tag, tagPart, tagBatch, tagRecent)
	}
	return wire.Finish(r, "causal: record", record)
}

func readPart(r *wire.Reader) Part {
	p := Part{readVector(r), r.Uvarint("the offset"), readUpdates(r), r.Bool("whether it is the last part")}
	if err := p.check(nil); err != nil {
		r.Fail("%v", err)
	}
	return p
}

func readUpdates(r *wire.Reader) []*Update {
	const leastBytes = 6
	updates := make([]*Update, r.CountOf("the number of updates", leastBytes))
	for i := range updates {
		u := &Update{Dot: readDot(r), Rank: r.Uvarint("a rank"), Key: r.String("a key"), Delete: r.Bool("whether it deletes")}
		if !u.Delete {
			u.Value = r.String("a value")
		}
		u.Replaces = readVector(r)
		if err := (Write{Key: u.Key, Value: u.Value}).Check(); err != nil {
			r.Fail("%v", err)
		}
		if r.Failed() {
			return nil
		}
		updates[i] = u
	}
	return updates
}

func readVector(r *wire.Reader) (v clock.Vector) {
	var last clock.Dot
	for i := range r.CountOf("the number of nodes", 2) {
		d := readDot(r)
		if i > 0 && d.Node <= last.Node {
			r.Fail("node %d after node %d, expected them to ascend", d.Node, last.Node)
		}
		if r.Failed() {
			break
		}
		v.Learn(d)
		last = d
	}
	return v
}

func readDot(r *wire.Reader) clock.Dot {
	d := clock.Dot{Node: r.Uvarint("a node"), Count: r.Uvarint("its count")}
	if d.Count == 0 || d.Count > clock.MaxCount {
		r.Fail("the count of node %d is %d, expected 1 to %d", d.Node, d.Count, uint64(clock.MaxCount))
	}
	return d
}

// check returns an error unless the updates follow After without a gap.
func (m Updates) check() error {
	if len(m.List) == 0 {
		return errors.New("there are no updates, expected at least one")
	}
	return follow(m.After, m.List)
}

// follow returns an error unless each update is the next of its node.
func follow(after clock.Vector, updates []*Update) error {
	after = after.Clone()
	for _, u := range updates {
		if next := after.Next(u.Dot.Node); u.Dot != next {
			return fmt.Errorf("the update %v, expected %v", u.Dot, next)
		}
	}
	return nil
}

// check returns an error unless the part may be one of an image. before is the
// value before it, or nil.
func (m Part) check(before *Update) error {
	if len(m.Values) == 0 && !m.Last {
		return errors.New("a part has no values, expected some in all but the last")
	}
	for _, v := range m.Values {
		switch {
		case v.Delete || !m.Of.Has(v.Dot):
			return fmt.Errorf("the update %v is not a value of an image of %v", v.Dot, m.Of)
		case before != nil && byKey(before, v) >= 0:
			return fmt.Errorf("the value %v after %v, expected keys and ranks to ascend", v.Dot, before.Dot)
		}
		before = v
	}
	return nil
}
