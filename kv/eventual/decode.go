package eventual

import (
	"math"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
)

// Codec decodes the packets and records of the store. It implements
// machine.Codec.
type Codec struct{}

// DecodeMessage decodes the output of [Packet.AppendTo] and rejects any other
// input.
func (Codec) DecodeMessage(b []byte) (machine.Message, error) {
	r := reader{wire.NewReader(b)}
	if tag := r.Byte("the tag"); tag != tagPacket {
		r.Fail("the tag is %d, expected %d", tag, tagPacket)
	}
	p := Packet{Epoch{r.Uvarint("the version"), r.Uvarint("the fingerprint")}, list(r, "the number of messages", 2, r.message)}
	return wire.Finish[machine.Message](r.Reader, "eventual: packet", p)
}

// DecodeRecord decodes an [Update], [Dropped] or [Adopted] record and rejects
// any other input.
func (Codec) DecodeRecord(b []byte) (machine.Record, error) {
	r := reader{wire.NewReader(b)}
	var record machine.Record
	switch tag := r.Byte("the tag"); tag {
	case tagUpdate:
		record = Update{r.partition(), r.AtMost("the count", clock.MaxCount), r.dots(), r.entries(), r.Bool("joined")}
	case tagDropped:
		record = Dropped{r.partition()}
	case tagAdopted:
		record = Adopted{Ring: r.ring(), Waiting: r.partitions()}
	case tagAdoptedResized:
		record = Adopted{Ring: r.resizedRing(), Waiting: r.partitions(), Giving: r.partitions()}
	default:
		r.Fail("the tag is %d, expected %d to %d", tag, tagUpdate, tagAdopted)
	}
	return wire.Finish(r.Reader, "eventual: record", record)
}

// DecodeDots decodes the output of [Dots.AppendTo] and rejects any other input.
func DecodeDots(b []byte) (Dots, error) {
	r := reader{wire.NewReader(b)}
	return wire.Finish(r.Reader, "eventual: set of writes", r.dots())
}

type reader struct{ *wire.Reader }

// list reads elements that take at least size bytes each.
func list[T any](r reader, what string, size int, element func() T) []T {
	n := r.CountOf(what, size)
	if n == 0 {
		return nil
	}
	all := make([]T, 0, min(n, 64))
	for len(all) < n && !r.Failed() {
		all = append(all, element())
	}
	return all
}

func (r reader) message() Message {
	switch tag := r.Byte("the tag of a message"); tag {
	case tagPut:
		return Put{r.request(), r.entry()}
	case tagAck:
		return Ack{r.request()}
	case tagGet:
		return Get{r.request(), r.String("the key")}
	case tagGot:
		return Got{r.request(), r.entry()}
	case tagDigest:
		return Digest{r.hash()}
	case tagRoot:
		return Root{r.partition(), r.dots(), r.hash()}
	case tagPull:
		return Pull{r.sweep(), r.keys(maxDepth), int(r.AtMost("the first child", Fanout-1))}
	case tagSums:
		m := Sums{r.sweep(), r.keys(maxDepth - 1), list(r, "the number of sums", 4, r.sum)}
		if len(m.Children) == 0 || len(m.Children) > Fanout {
			r.Fail("there are %d sums, expected 1 to %d", len(m.Children), Fanout)
		}
		return m
	case tagPage:
		m := Page{r.sweep(), r.keys(maxDepth), r.dots(), r.entries()}
		for i := 1; i < len(m.Entries); i++ {
			if !before(m.Entries[i-1], m.Entries[i]) {
				r.Fail("entry %d of a page is not after the one before it", i)
			}
		}
		return m
	case tagDone:
		return Done{r.sweep()}
	case tagRing:
		return r.ring()
	case tagResizedRing:
		return r.resizedRing()
	default:
		r.Fail("the tag of a message is %d, expected %d to %d", tag, tagPut, tagRing)
		return nil
	}
}

func (r reader) request() machine.RequestID { return machine.RequestID(r.Uvarint("the request")) }
func (r reader) partition() int             { return int(r.AtMost("the partition", ring.MaxPartitions-1)) }
func (r reader) hash() Hash                 { return Hash{r.Uvarint("a hash"), r.Uvarint("a hash")} }
func (r reader) sum() Sum                   { return Sum{r.hash(), r.hash()} }
func (r reader) entries() []Entry           { return list(r, "the number of entries", 3, r.entry) }

func (r reader) sweep() Sweep {
	return Sweep{r.partition(), Purpose(r.AtMost("the purpose", uint64(Rejoin))), r.dots(), r.sum()}
}

func (r reader) keys(deepest uint64) Range {
	depth := r.AtMost("the depth of a range", deepest)
	return Range{uint8(depth), r.AtMost("the prefix of a range", 1<<(levelBits*depth)-1)}
}

func (r reader) ring() Ring {
	node := func() ring.Node {
		return ring.Node{ID: r.Node(), Zone: r.String("a zone")}
	}
	return Ring{
		r.AtMost("the version", math.MaxInt64), int(r.AtMost("the number of replicas", ring.MaxNodes)), int(r.AtMost("the number of partitions", ring.MaxPartitions)),
		list(r, "the number of nodes", 2, node), list(r, "the number of previous nodes", 2, node), 0,
	}
}

func (r reader) resizedRing() Ring {
	resized := r.ring()
	resized.OtherReplicas = int(r.AtMost("the previous number of replicas", ring.MaxNodes))
	if resized.OtherReplicas == 0 || resized.OtherReplicas == resized.Replicas {
		r.Fail("the previous number of replicas is %d, expected another than 0 and %d", resized.OtherReplicas, resized.Replicas)
	}
	return resized
}

func (r reader) partitions() []int { return list(r, "the number of partitions", 1, r.partition) }

func (r reader) count() uint64 {
	n := r.AtMost("the count of a write", clock.MaxCount)
	if n == 0 {
		r.Fail("the count of a write is 0, expected at least 1")
	}
	return n
}

func (r reader) dots() Dots {
	var last span
	return Dots{list(r, "the number of spans", 3, func() span {
		s := span{r.Uvarint("a node"), r.count(), r.count()}
		if s.last < s.first || last.last > 0 && (s.node < last.node || s.node == last.node && s.first <= last.last+1) {
			r.Fail("the writes %d to %d of node %d, expected spans that ascend and do not touch", s.first, s.last, s.node)
		}
		last = s
		return s
	})}
}

func (r reader) entry() Entry {
	e := Entry{r.String("the key"), list(r, "the number of siblings", 5, r.sibling), r.dots()}
	for i := 1; i < len(e.Siblings); i++ {
		if e.Siblings[i-1].compare(e.Siblings[i]) >= 0 {
			r.Fail("sibling %d is not after the one before it", i)
		}
	}
	return e
}

func (r reader) sibling() Sibling {
	return Sibling{
		clock.Dot{Node: r.Uvarint("a node"), Count: r.count()},
		clock.Timestamp{Wall: int64(r.Uvarint("a time")), Logical: uint32(r.AtMost("a logical time", math.MaxUint32))},
		r.String("a value"),
	}
}
