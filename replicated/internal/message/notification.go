package message

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/shared"
)

// Notification is a message without a request ID. A receiver ignores those that it has no
// use for.
type Notification interface {
	machine.Data
	isNotification()
}

func (PauseHellos) isNotification()   {}
func (ResumeHellos) isNotification()  {}
func (Abandoned) isNotification()     {}
func (Remaining) isNotification()     {}
func (Ping) isNotification()          {}
func (RunLength) isNotification()     {}
func (Running) isNotification()       {}
func (Founders) isNotification()      {}
func (Comparison) isNotification()    {}
func (ClockQuery) isNotification()    {}
func (Clock) isNotification()         {}
func (AppliedQuery) isNotification()  {}
func (AppliedReport) isNotification() {}

// PauseHellos notifies a node that a client needs no heartbeats until its next message.
type PauseHellos struct{}

func (PauseHellos) String() string { return "pause the hellos" }

// AppendTo appends the encoding to b.
func (PauseHellos) AppendTo(b []byte) []byte { return append(b, tagPauseHellos) }

// ResumeHellos ends a pause, as any message of a client does, and has no other effect.
type ResumeHellos struct{}

func (ResumeHellos) String() string { return "resume the hellos" }

// AppendTo appends the encoding to b.
func (ResumeHellos) AppendTo(b []byte) []byte { return append(b, tagResumeHellos) }

// Abandoned notifies a node that a client waits only for the queries in Running, and
// retries its other requests elsewhere.
type Abandoned struct{}

func (Abandoned) String() string { return "abandoned" }

// AppendTo appends the encoding to b.
func (Abandoned) AppendTo(b []byte) []byte { return append(b, tagAbandoned) }

// Ping is a time on a node's clock, which is not negative. A client sends it back, so that
// the node learns the round-trip time.
type Ping time.Duration

func (p Ping) String() string { return fmt.Sprintf("ping at %v", time.Duration(p)) }

// AppendTo appends the encoding to b.
func (p Ping) AppendTo(b []byte) []byte {
	b = append(b, tagPing)
	return wire.AppendUint(b, uint64(p))
}

// pingOf and runLengthOf convert a number from the wire.
func pingOf(n uint64) Ping           { return Ping(min(n, math.MaxInt64)) }
func runLengthOf(n uint64) RunLength { return RunLength(min(n, shared.MaxCommands)) }

// RunLength is how many of a client's commands may share a log entry. It replaces the one
// before. A client uses no shared entries on a connection until it has got one.
type RunLength int

func (n RunLength) String() string { return fmt.Sprintf("%d commands may share an entry", int(n)) }

// AppendTo appends the encoding to b.
func (n RunLength) AppendTo(b []byte) []byte {
	b = append(b, tagRunLength)
	return wire.AppendUint(b, uint64(n))
}

// Running has the queries of a client that a node's application is running, and that the
// client should not retry elsewhere. It replaces the one before.
type Running []machine.RequestID

func (ids Running) String() string { return fmt.Sprintf("%d queries are running", len(ids)) }

// AppendTo appends the encoding to b.
func (ids Running) AppendTo(b []byte) []byte { return ids.appendContent(append(b, tagRunning)) }

func (ids Running) appendContent(b []byte) []byte { return wire.AppendUints(b, ids...) }

// readRunning reads to the end of the message.
func readRunning(r *wire.Reader) (ids Running) {
	for r.More() && !r.Failed() {
		ids = append(ids, readID(r))
	}
	return ids
}

// Founders has the IDs of the data directories of a cluster's initial members. A
// node knows only those that it has connected to, or that other nodes have reported.
type Founders map[machine.NodeID]string

func (f Founders) String() string { return fmt.Sprintf("%d founders", len(f)) }

// AppendTo appends the encoding to b.
func (f Founders) AppendTo(b []byte) []byte { return f.appendContent(append(b, tagFounders)) }

func (f Founders) appendContent(b []byte) []byte {
	for _, id := range slices.Sorted(maps.Keys(f)) {
		b = wire.AppendUint(b, id)
		b = wire.AppendString(b, f[id])
	}
	return b
}

// readFounders reads to the end of the message.
func readFounders(r *wire.Reader) Founders {
	f := Founders{}
	for r.More() && !r.Failed() {
		id := r.Node()
		f[id] = r.String("a data directory")
	}
	return f
}

// Comparison is an encoded message of package compare, for another node. It is not empty.
type Comparison string

func (c Comparison) String() string { return fmt.Sprintf("comparison: %d bytes", len(c)) }

// AppendTo appends the encoding to b.
func (c Comparison) AppendTo(b []byte) []byte {
	b = append(b, tagComparison)
	return wire.AppendString(b, string(c))
}
