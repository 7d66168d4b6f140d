package replicated

import (
	"context"
	"encoding/binary"
	"fmt"
	"math"
	"time"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/route"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// The first bytes of messages between nodes, and between clients and nodes. In
// messages, numbers are uvarints, and strings are preceded by their length.
const (
	tagForward byte = 1
	tagAnswer  byte = 2
	tagQuery   byte = 3
	tagHello   byte = 4
	tagEdit    byte = 5
	tagLeave   byte = 6 // a hello from a node that was removed
	tagTimed   byte = 7 // a forward with a timeout
	tagTraced  byte = 8 // a forward with a span and a timeout

	tagForwardAll byte = 9
	tagAnswerAll  byte = 10
)

// readsTimeouts announces that its sender understands tagTimed. Released nodes
// and clients do not, but ignore an answer to a request that they did not make.
var readsTimeouts = answer{id: 0}

// pausesHellos tells a node that a client needs no heartbeats until its next
// request. Nodes of release 20c9781 ignore it.
var pausesHellos = answer{outcome: rsm.Outcome{Seq: 1}}

const (
	// assumedTimeout is that of a forward without one.
	assumedTimeout = time.Second
	// maxTimeout is the longest timeout in a message. Longer ones are cut.
	maxTimeout = 24 * time.Hour
)

type (
	// forward asks the leader to propose an entry.
	forward struct {
		id    machine.RequestID
		entry string
		// If timed is true, timeout is how long the caller still waits, 0 for no
		// limit. It is sent in microseconds.
		timed   bool
		timeout time.Duration
		// trace is the caller's span, or "". It requires timed.
		trace string
	}
	// answer is the response to a forward, a query or an edit.
	answer struct {
		id      machine.RequestID
		outcome rsm.Outcome
	}
	// query is a client's read-only request to the application.
	query struct {
		id       machine.RequestID
		question string
	}
	// hello sends a client the log's limits, the data's origin (see
	// host.Identity), the leader's address if it is known, and the members.
	hello struct {
		limits  rsm.Limits
		origin  string
		leader  string
		version uint64 // 0 during a change, which may be taken back
		members []Member
		removed bool // the node was removed, and sends nothing more
	}
)

func (f forward) String() string { return fmt.Sprintf("propose %d: %d bytes", f.id, len(f.entry)) }
func (a answer) String() string  { return fmt.Sprintf("answer %d: %v", a.id, a.outcome) }
func (q query) String() string   { return fmt.Sprintf("query %d: %q", q.id, q.question) }
func (h hello) String() string   { return fmt.Sprintf("hello, the leader is at %q", h.leader) }

// newForward returns a forward with those fields that its receiver reads.
func newForward(id machine.RequestID, entry string, timeout time.Duration, reads route.Features, trace string) forward {
	f := forward{id: id, entry: entry, timed: reads&route.Timeouts != 0, timeout: timeout}
	if reads&route.Traces != 0 {
		f.trace = trace
	}
	return f
}

// timeoutUntil converts a deadline for a message, and deadlineAfter converts it back.
// Zero means none.
func timeoutUntil(now, deadline time.Time) time.Duration {
	if deadline.IsZero() {
		return 0
	}
	return min(max(deadline.Sub(now), time.Microsecond), maxTimeout)
}

func deadlineAfter(now time.Time, timeout time.Duration) time.Time {
	if timeout == 0 {
		return time.Time{}
	}
	return now.Add(timeout)
}

func readTimeout(r *wire.Reader) time.Duration {
	return time.Duration(min(r.Uvarint("the timeout"), uint64(maxTimeout.Microseconds()))) * time.Microsecond
}

// deadline returns the caller's deadline on the receiver's clock, or zero.
func (f forward) deadline(now time.Time) time.Time {
	if !f.timed {
		return now.Add(assumedTimeout)
	}
	return deadlineAfter(now, f.timeout)
}

// AppendTo appends the encoding to b.
func (f forward) AppendTo(b []byte) []byte {
	switch {
	case !f.timed:
		b = append(b, tagForward)
	case f.trace == "":
		b = binary.AppendUvarint(append(b, tagTimed), uint64(f.timeout.Microseconds()))
	default:
		b = binary.AppendUvarint(wire.AppendString(append(b, tagTraced), f.trace), uint64(f.timeout.Microseconds()))
	}
	b = binary.AppendUvarint(b, uint64(f.id))
	return append(binary.AppendUvarint(b, uint64(len(f.entry))), f.entry...)
}

// AppendTo appends the encoding to b.
func (a answer) AppendTo(b []byte) []byte {
	return appendOutcome(binary.AppendUvarint(append(b, tagAnswer), uint64(a.id)), a.outcome)
}

func appendOutcome(b []byte, o rsm.Outcome) []byte {
	b = wire.AppendUints(append(b, byte(o.Kind)), o.Session, o.Seq)
	return wire.AppendString(wire.AppendBool(b, o.Cached), o.Result)
}

func readOutcome(r *wire.Reader) rsm.Outcome {
	return rsm.Outcome{
		Kind: rsm.Kind(r.Byte("the outcome")), Session: r.Uvarint("the session"), Seq: r.Uvarint("the command"),
		Cached: r.Bool("whether it was applied before"), Result: r.String("the result"),
	}
}

// AppendTo appends the encoding to b.
func (q query) AppendTo(b []byte) []byte {
	return wire.AppendString(binary.AppendUvarint(append(b, tagQuery), uint64(q.id)), q.question)
}

// AppendTo appends the encoding to b.
func (h hello) AppendTo(b []byte) []byte {
	tag := tagHello
	if h.removed {
		tag = tagLeave
	}
	b = append(b, tag)
	b = wire.AppendUints(b, h.limits.Sessions, h.limits.Outstanding, h.limits.Idle)
	return appendMembers(wire.AppendString(wire.AppendString(b, h.origin), h.leader), h.version, h.members)
}

// AppendTo appends the encoding to b.
func (e edit) AppendTo(b []byte) []byte {
	b = binary.AppendUvarint(append(b, tagEdit), uint64(e.id))
	return appendMembers(append(b, byte(e.verb)), e.version, e.members)
}

func appendMembers(b []byte, version uint64, members []Member) []byte {
	return replog.AppendMembers(binary.AppendUvarint(b, version), members)
}

// readMembers accepts any list, even an invalid membership, so that the leader
// can report what is wrong with it.
func readMembers(r *wire.Reader) (version uint64, members []Member) {
	version = r.Uvarint("the version of the members")
	for range r.AtMost("the number of members", replog.MostWithLearners) {
		members = append(members, Member{
			ID: r.Node(), Kind: replog.Kind(r.AtMost("a kind", math.MaxUint8)), Address: r.String("an address"),
		})
	}
	return version, members
}

// valid reports whether an edit has as many members as its verb takes.
func (e edit) valid() bool {
	if e.verb == listMembers {
		return len(e.members) == 0
	}
	return e.verb == setMembers || e.verb <= transferLead && len(e.members) == 1
}

// decode reads a message.
func decode(b []byte) (any, error) {
	r := wire.NewReader(b)
	var m any
	switch tag := r.Byte("the kind of message"); tag {
	case tagForward, tagTimed, tagTraced:
		f := forward{timed: tag != tagForward}
		if tag == tagTraced {
			if f.trace = r.String("the span"); f.trace == "" || len(f.trace) > maxTrace {
				r.Fail("the span has %d bytes, expected 1 to %d", len(f.trace), maxTrace)
			}
		}
		if f.timed {
			f.timeout = readTimeout(r)
		}
		f.id, f.entry = machine.RequestID(r.Uvarint("the request")), r.String("the entry")
		m = f
	case tagAnswer:
		m = answer{machine.RequestID(r.Uvarint("the request")), readOutcome(r)}
	case tagForwardAll:
		m = readForwardAll(r)
	case tagAnswerAll:
		m = readAnswerAll(r)
	case tagQuery:
		m = query{machine.RequestID(r.Uvarint("the request")), r.String("the question")}
	case tagHello, tagLeave:
		h := hello{limits: rsm.Limits{Sessions: r.Uvarint("the limit of sessions"), Outstanding: r.Uvarint("the limit of commands"),
			Idle: r.Uvarint("the limit of idleness")}, origin: r.String("the origin"), leader: r.String("the leader's address"), removed: tag == tagLeave}
		h.version, h.members = readMembers(r)
		m = h
	case tagEdit:
		e := edit{id: machine.RequestID(r.Uvarint("the request")), verb: verb(r.Byte("the kind of edit"))}
		if e.version, e.members = readMembers(r); !e.valid() {
			r.Fail("invalid edit of kind %d with %d members", e.verb, len(e.members))
		}
		m = e
	default:
		r.Fail("unknown message kind %d", tag)
	}
	return wire.Finish(r, "replicated: message", m)
}

// Tell handles a forward, an edit or an answer from another node.
func (n application) Tell(from machine.NodeID, message []byte) {
	m, err := decode(message)
	if err != nil {
		n.config.Logger.Warn("dropped an invalid message", "from", from, "error", err)
		return
	}
	switch m := m.(type) {
	case forward:
		n.forwarded(from, m)
	case forwardAll:
		n.intake.Admit(m.batch(n.rt.Now(), responder(&n.peerChanges, func(a machine.Data) { n.group.Tell(from, a) })))
	case edit:
		n.leadFor(from, m)
	case answer:
		n.answered(from, m)
	case answerAll:
		n.router.Answer(m.id, m.outcomes...)
	}
}

func (n application) forwarded(from machine.NodeID, f forward) {
	if !f.timed {
		for _, a := range announcements(n.config.Tracer) {
			n.group.Tell(from, a)
		}
	}
	trace := n.tracing.resume(context.Background(), f, StepPropose)
	n.intake.Admit(&proposal.Batch{
		Entries: []string{n.large.Strip(f.entry)}, Deadlines: []time.Time{f.deadline(n.rt.Now())}, Options: proposal.Options{Trace: trace.ctx},
		Receive: func(_ int, outcomes []rsm.Outcome) {
			trace.finish(outcomes[0])
			n.group.Tell(from, answer{f.id, outcomes[0]})
		},
	})
}

func (n application) answered(from machine.NodeID, a answer) {
	switch c, _ := n.calls.take(a.id); {
	case c.outcome != nil:
		c.outcome <- a.outcome
	case a.id != 0:
		n.router.Answer(a.id, a.outcome)
	case a.feature() != 0:
		n.router.Announce(from, a.feature())
	default:
		n.receiveNote(from, a.outcome)
	}
}
