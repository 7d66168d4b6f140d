package named

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// The first byte of each message, record and remote request.
const (
	tagPacket byte = iota + 0x40
	tagDismissal
	tagChanges
	tagCheckpoint
	tagCall
)

// packet is the message between members.
type packet struct {
	// number counts the sender's packets from its incarnation, and echo is the
	// last number that it has received from the recipient.
	incarnation, number, echo uint64
	report
	now, horizon int64
	view         uint64
	roster       roster // empty if the recipient has the same view

	// received is how far the sender has the recipient's stream.
	received uint64
	// entries are the part of the sender's stream after from, up to to. complete
	// means that the stream ends there.
	from, to uint64
	complete bool
	entries  []packed

	requests  []request
	responses []response
}

// request asks a peer to store a counter, ahead of the stream. If need is not 0,
// the sender also needs that many rights, for an order with this ticket.
type request struct {
	id, ticket uint64
	need       int64
	entry      packed
}

// response confirms a request, with the counter as the peer has stored it.
type response struct {
	id    uint64
	entry packed
}

// dismissal tells a former member its status.
type dismissal struct{ Member }

func (p *packet) AppendTo(b []byte) []byte {
	b = wire.AppendUints(append(b, tagPacket), p.incarnation, p.number, p.echo, p.epoch, p.closed, uint64(p.now), uint64(p.horizon), p.view)
	b = wire.AppendUints(wire.AppendList(b, p.roster), p.received, p.from, p.to)
	b = wire.AppendList(wire.AppendBool(b, p.complete), p.entries)
	return wire.AppendList(wire.AppendList(b, p.requests), p.responses)
}

func (p *packet) String() string { return fmt.Sprintf("%#v", *p) }

func (q request) AppendTo(b []byte) []byte {
	return q.entry.AppendTo(wire.AppendUints(b, q.id, q.ticket, uint64(q.need)))
}

func (r response) AppendTo(b []byte) []byte  { return r.entry.AppendTo(wire.AppendUint(b, r.id)) }
func (d dismissal) AppendTo(b []byte) []byte { return d.Member.AppendTo(append(b, tagDismissal)) }

func readPacket(r *wire.Reader) *packet {
	return &packet{
		incarnation: r.Uvarint("an incarnation"), number: r.Uvarint("a packet number"), echo: r.Uvarint("a packet number"),
		report: readReport(r), now: readTime(r), horizon: readTime(r), view: r.Uvarint("a view"), roster: readList(r, readMember),
		received: r.Uvarint("a position"), from: r.Uvarint("a position"), to: r.Uvarint("a position"),
		complete: r.Bool("completeness"), entries: readList(r, readPacked),
		requests: readList(r, readRequest), responses: readList(r, readResponse),
	}
}

func readReport(r *wire.Reader) report {
	return report{r.AtMost("an epoch", 1<<62), r.AtMost("an epoch", 1<<62)}
}

func readResponse(r *wire.Reader) response { return response{r.Uvarint("a request ID"), readPacked(r)} }

func readRequest(r *wire.Reader) request {
	return request{r.Uvarint("a request ID"), r.Uvarint("a ticket"), int64(r.AtMost("an amount", MaxValue)), readPacked(r)}
}

func readList[T any](r *wire.Reader, read func(*wire.Reader) T) []T {
	list := make([]T, r.CountOf("a list", 3))
	for i := 0; i < len(list) && !r.Failed(); i++ {
		list[i] = read(r)
	}
	return list
}

// Codec implements machine.Codec.
type Codec struct{}

// DecodeMessage implements machine.Codec.
func (Codec) DecodeMessage(b []byte) (m machine.Message, _ error) {
	r := wire.NewReader(b)
	switch tag := r.Byte("the kind"); tag {
	case tagPacket:
		m = readPacket(r)
	case tagDismissal:
		m = dismissal{readMember(r)}
	default:
		r.Fail("unknown kind %d", tag)
	}
	return wire.Finish(r, "counters: a message", m)
}

// DecodeRecord implements machine.Codec.
func (Codec) DecodeRecord(b []byte) (record machine.Record, _ error) {
	r := wire.NewReader(b)
	switch tag := r.Byte("the kind"); tag {
	case tagChanges:
		record = changes(readList(r, readPacked))
	case tagCheckpoint:
		record = readCheckpoint(r)
	default:
		r.Fail("unknown kind %d", tag)
	}
	return wire.Finish(r, "counters: a record", record)
}
