package message

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/shared"
	"github.com/tenet-go/tenet/rsm"
)

// A notification is a Response with ID 0, whose Outcome.Seq is its kind.
//
// Between nodes, the kind 1 carries the comparison of replicas.
const (
	kindTimeouts  = 0
	kindPause     = 1 // only from a client
	kindTraces    = 2
	kindBatches   = 3
	kindRunning   = 4          // only to a client
	kindAbandoned = 5          // only from a client
	kindPing      = 0x70696e67 // to a client, and back
	kindRemaining = 0x6c656674 // only from a client
	kindFounders  = 0x666f756e64
	kindClock     = 0x636c6f636b // only between nodes
	kindShared    = 0x7368617265 // only to a client
)

// The notifications without content.
var (
	// ReadsTimeouts announces that its sender understands a timed Forward.
	ReadsTimeouts = Response{Outcome: rsm.Outcome{Seq: kindTimeouts}}
	// ReadsTraces announces that its sender has a Tracer, and so understands a
	// Forward with a span.
	ReadsTraces = Response{Outcome: rsm.Outcome{Seq: kindTraces}}
	// ReadsBatches announces that its sender understands a ForwardBatch.
	ReadsBatches = Response{Outcome: rsm.Outcome{Seq: kindBatches}}
	// PauseHellos notifies a node that a client needs no heartbeats until its next
	// message.
	PauseHellos = Response{Outcome: rsm.Outcome{Seq: kindPause}}
	// Abandoned notifies a node that a client waits only for the queries in Running, and
	// retries its other requests elsewhere.
	Abandoned = Response{Outcome: rsm.Outcome{Seq: kindAbandoned}}
)

// Announcements returns what a node sends to a new client. Without them, a client of
// release 7 sends no timeouts, spans or batches.
func Announcements(traces bool) []Response {
	if traces {
		return []Response{ReadsTraces, ReadsBatches, ReadsTimeouts}
	}
	return []Response{ReadsBatches, ReadsTimeouts}
}

// Ping is a time on a node's clock, which is not negative. A client sends it back, so that
// the node learns the round-trip time.
type Ping time.Duration

// Notification returns the message that carries p.
func (p Ping) Notification() Response {
	return Response{Outcome: rsm.Outcome{Seq: kindPing, Session: uint64(p)}}
}

// Ping returns the ping that a notification carries, and whether it is of that kind.
func (r Response) Ping() (_ Ping, ok bool) {
	if r.ID != 0 || r.Outcome.Seq != kindPing || r.Outcome.Session > math.MaxInt64 {
		return 0, false
	}
	return Ping(r.Outcome.Session), true
}

// RunLength is how many of a client's commands may share a log entry. It replaces the one
// before. A client uses no shared entries on a connection until it has got one.
type RunLength int

// Notification returns the message that carries n to a client.
func (n RunLength) Notification() Response {
	return Response{Outcome: rsm.Outcome{Seq: kindShared, Session: uint64(n)}}
}

// RunLength returns the length that a notification carries, and whether it is of that kind.
func (r Response) RunLength() (_ RunLength, ok bool) {
	if r.ID != 0 || r.Outcome.Seq != kindShared {
		return 0, false
	}
	return RunLength(min(r.Outcome.Session, shared.MaxCommands)), true
}

// Running has the queries of a client that a node's application is running, and that the
// client should not retry elsewhere. It replaces the one before.
type Running []machine.RequestID

// Notification returns the message that carries ids to a client.
func (ids Running) Notification() Response {
	var b []byte
	for _, id := range ids {
		b = wire.AppendUint(b, id)
	}
	return Response{Outcome: rsm.Outcome{Seq: kindRunning, Result: string(b)}}
}

// Running returns the queries that a notification carries, and whether it is of that kind.
func (r Response) Running() (ids Running, ok bool) {
	if r.ID != 0 || r.Outcome.Seq != kindRunning {
		return nil, false
	}
	in := wire.OfString(r.Outcome.Result)
	for in.More() && !in.Failed() {
		ids = append(ids, readID(in))
	}
	return ids, in.End() == nil
}

// Founders has the IDs of the data directories of a cluster's initial members. A
// node knows only those that it has connected to, or that other nodes have reported.
type Founders map[machine.NodeID]string

// Notification returns the message that carries f to a client.
func (f Founders) Notification() Response {
	var b []byte
	for _, id := range slices.Sorted(maps.Keys(f)) {
		b = wire.AppendUint(b, id)
		b = wire.AppendString(b, f[id])
	}
	return Response{Outcome: rsm.Outcome{Seq: kindFounders, Result: string(b)}}
}

// Founders returns the founders that a notification carries, or nil.
func (r Response) Founders() Founders {
	if r.ID != 0 || r.Outcome.Seq != kindFounders {
		return nil
	}
	f := Founders{}
	in := wire.OfString(r.Outcome.Result)
	for in.More() && !in.Failed() {
		id := in.Node()
		f[id] = in.String("a data directory")
	}
	if in.End() != nil {
		return nil
	}
	return f
}
