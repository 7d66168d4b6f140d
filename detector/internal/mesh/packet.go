package mesh

import (
	"encoding/binary"
	"math"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// The limits of the wire format, in bytes.
const (
	MaxPacket  = 1200
	MaxName    = 128
	MaxAddr    = 128
	MaxMeta    = 512
	MaxPayload = 1024
	// listRoom is what a packet has left for its entries or broadcasts.
	listRoom = MaxPacket - 20
)

type kind byte

const (
	// The handshake, in order. A clash replaces the welcome if the ID is in use.
	hello kind = iota + 1
	challenge
	intro
	welcome
	clash

	swim     // a message of the prober
	stranger // response to swim: the sender is unknown here
	gone     // response to swim: another process has the receiver's address
	pull     // requests the members in the buckets that differ
	page     // response to pull
	rumors   // broadcasts
	evict    // the receiver must give up its name
)

// packet is the content of a datagram. Its kind determines which fields are used.
type packet struct {
	kind     kind
	from, to machine.NodeID // to is 0 in a hello to a seed

	via           machine.NodeID // the member that relays a handshake, or 0
	nonce, cookie uint64         // the initiator's and the responder's proof of freshness
	card          card

	digest  uint32
	message machine.Message

	after   machine.NodeID // where the next page begins; 0 in the last page
	buckets []uint32
	entries []entry

	broadcasts []broadcast
}

// card is what a process says about itself in a handshake.
type card struct {
	Member
	version     uint64 // of Meta
	incarnation detector.Incarnation
	uptime      time.Duration
	broadcasts  uint64 // how many it has sent
}

// entry is what a member says about another one.
type entry struct {
	id      machine.NodeID
	version uint64
	addr    string
}

type broadcast struct {
	origin  machine.NodeID
	seq     uint64
	payload string
}

func (e entry) maxSize() int     { return 16 + len(e.addr) }
func (b broadcast) maxSize() int { return 16 + len(b.payload) }

func (e entry) AppendTo(b []byte) []byte {
	return wire.AppendString(wire.AppendUint(append32(b, e.id), e.version), e.addr)
}

func (b broadcast) AppendTo(to []byte) []byte {
	return wire.AppendString(wire.AppendUint(append32(to, b.origin), b.seq), b.payload)
}

func (c card) appendTo(b []byte) []byte {
	b = wire.AppendString(wire.AppendString(wire.AppendString(b, c.Name), c.Addr), c.Meta)
	return wire.AppendUints(b, c.version, uint64(c.incarnation), uint64(c.uptime), c.broadcasts)
}

func append32[N ~uint32](b []byte, n N) []byte { return binary.BigEndian.AppendUint32(b, uint32(n)) }

func (p *packet) encode() []byte {
	b := append32(append32(append(make([]byte, 0, 64), byte(p.kind)), p.from), p.to)
	switch p.kind {
	case hello, challenge, intro, welcome, clash:
		// A hello has an unused cookie, so that it is as long as its response.
		b = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(append32(b, p.via), p.nonce), p.cookie)
		if p.kind == intro || p.kind == welcome {
			b = p.card.appendTo(b)
		}
	case swim:
		b = wire.AppendString(append32(b, p.digest), string(p.message.AppendTo(nil)))
	case pull:
		b = wire.AppendUint(append32(b, p.after), len(p.buckets))
		for _, sum := range p.buckets {
			b = append32(b, sum)
		}
	case page:
		b = wire.AppendList(append32(b, p.after), p.entries)
	case rumors:
		b = wire.AppendList(b, p.broadcasts)
	case stranger, gone, evict:
	}
	return b
}

func decode(b []byte) (packet, error) {
	r := reader{wire.NewReader(b)}
	p := packet{kind: kind(r.Byte("the kind")), from: r.id(), to: r.id()}
	if p.from == 0 || len(b) > MaxPacket {
		r.Fail("%d bytes from ID %d, expected at most %d from an ID above 0", len(b), p.from, MaxPacket)
	}
	switch p.kind {
	case hello, challenge, intro, welcome, clash:
		p.via, p.nonce, p.cookie = r.id(), r.fixed(8), r.fixed(8)
		if p.kind == intro || p.kind == welcome {
			p.card = r.card()
		}
	case swim:
		p.digest, p.message = uint32(r.fixed(4)), r.message()
	case pull:
		p.after, p.buckets = r.id(), r.buckets()
	case page:
		p.after = r.id()
		for range r.Count("the number of members") {
			p.entries = append(p.entries, entry{r.id(), r.Uvarint("a version"), r.text("an address", MaxAddr)})
		}
	case rumors:
		for range r.Count("the number of broadcasts") {
			p.broadcasts = append(p.broadcasts, broadcast{r.id(), r.Uvarint("a sequence number"), r.text("a payload", MaxPayload)})
		}
	case stranger, gone, evict:
	default:
		r.Fail("%d is not a known kind of packet", p.kind)
	}
	return p, r.End()
}

type reader struct{ *wire.Reader }

func (r reader) fixed(bytes int) (n uint64) {
	for range bytes {
		n = n<<8 | uint64(r.Byte("a number"))
	}
	return n
}

func (r reader) id() machine.NodeID { return machine.NodeID(r.fixed(4)) }

func (r reader) text(what string, limit int) string {
	s := r.String(what)
	if len(s) > limit {
		r.Fail("%s has %d bytes, expected at most %d", what, len(s), limit)
	}
	return s
}

func (r reader) card() card {
	return card{
		Member:      Member{r.text("the name", MaxName), r.text("the address", MaxAddr), r.text("the metadata", MaxMeta)},
		version:     r.Uvarint("the version"),
		incarnation: detector.Incarnation(r.AtMost("the incarnation", math.MaxInt64)),
		uptime:      time.Duration(r.AtMost("the uptime", math.MaxInt64)),
		broadcasts:  r.Uvarint("the number of broadcasts"),
	}
}

func (r reader) message() machine.Message {
	m, err := detector.Codec{}.DecodeMessage([]byte(r.String("the message")))
	if err != nil {
		r.Fail("%v", err)
	}
	return m
}

func (r reader) buckets() []uint32 {
	sums := make([]uint32, r.CountOf("the number of buckets", 4))
	if len(sums) == 0 || maxBuckets%len(sums) != 0 {
		r.Fail("there are %d buckets, expected a divisor of %d", len(sums), maxBuckets)
	}
	for i := range sums {
		sums[i] = uint32(r.fixed(4))
	}
	return sums
}
