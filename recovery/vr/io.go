package vr

import (
	"fmt"
	"iter"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// ChangeView requests that the primary of a later view start that view. It has
// no reply.
type ChangeView struct {
	View uint64
	// Chain is a majority of the nodes from head to tail, if the strategy is Chain.
	// The head is the primary.
	Chain []machine.NodeID
}

func (o ChangeView) String() string {
	return fmt.Sprintf("change to view %d, chain %v", o.View, o.Chain)
}

// AppendTo implements machine.Data.
func (o ChangeView) AppendTo(b []byte) []byte {
	return encode(append(b, tagChangeView), o.View, o.Chain)
}

// Resign requests that a primary step down. It has no reply.
type Resign struct{}

func (Resign) String() string { return "resign" }

// AppendTo implements machine.Data.
func (Resign) AppendTo(b []byte) []byte { return append(b, tagResign) }

// The requests of replog.Protocol.
type (
	propose      struct{ data string }
	readIndex    struct{}
	takeSnapshot struct{ snapshot machine.Blob }
	handOver     struct{ to machine.NodeID }
)

func (o propose) String() string { return fmt.Sprintf("propose %q", o.data) }

func (o propose) AppendTo(b []byte) []byte { return encode(append(b, tagPropose), o.data) }

func (readIndex) String() string { return "read" }

func (readIndex) AppendTo(b []byte) []byte { return append(b, tagReadIndex) }

func (o takeSnapshot) String() string { return fmt.Sprintf("take %v", o.snapshot) }

func (o takeSnapshot) AppendTo(b []byte) []byte {
	return encode(append(b, tagTakeSnapshot), o.snapshot)
}

func (o handOver) String() string { return fmt.Sprintf("hand over to %d", o.to) }

func (o handOver) AppendTo(b []byte) []byte { return encode(append(b, tagHandOver), o.to) }

// Result is the response to a request.
type Result replog.Answer

func (r Result) String() string { return fmt.Sprintf("%v, index %d", r.Outcome, r.Index) }

// AppendTo implements machine.Data.
func (r Result) AppendTo(b []byte) []byte { return encode(append(b, byte(r.Outcome)), r.Index) }

// Answer implements replog.Answered.
func (r Result) Answer() replog.Answer { return replog.Answer(r) }

// Execute instructs the application to apply the entries after index After.
type Execute struct {
	After   uint64
	Entries []string
	// Requests are the IDs of the requests that proposed the last entries.
	Requests []machine.RequestID
}

func (c Execute) String() string {
	return fmt.Sprintf("execute after %d %q for %v", c.After, c.Entries, c.Requests)
}

// AppendTo implements machine.Data.
func (c Execute) AppendTo(b []byte) []byte {
	return encode(append(b, tagExecute), c.After, c.Entries, c.Requests)
}

// Committed implements replog.Committed.
func (c Execute) Committed() iter.Seq[replog.Entry] {
	return func(yield func(replog.Entry) bool) {
		foreign := len(c.Entries) - len(c.Requests)
		for i, data := range c.Entries {
			e := replog.Entry{Index: c.After + uint64(i) + 1, Data: data}
			if i >= foreign {
				e.Request = c.Requests[i-foreign]
			}
			if !yield(e) {
				return
			}
		}
	}
}

// Restore instructs the application to restore a snapshot.
type Restore struct{ Snapshot machine.Blob }

func (c Restore) String() string { return fmt.Sprintf("restore %v", c.Snapshot) }

// AppendTo implements machine.Data.
func (c Restore) AppendTo(b []byte) []byte { return encode(append(b, tagRestore), c.Snapshot) }

// Restored implements replog.Restored.
func (c Restore) Restored() machine.Blob { return c.Snapshot }

// Timer is a timer of a node.
type Timer string

const (
	// HeartbeatTimer repeats messages that may have been lost.
	HeartbeatTimer Timer = "heartbeat timer"
	// RetryTimer repeats GetState.
	RetryTimer Timer = "retry timer"
	// FenceTimer ends the wait for the leases of earlier views.
	FenceTimer Timer = "fence timer"
	// WatchTimer runs the monitor.
	WatchTimer Timer = "watch timer"
)

func (t Timer) String() string { return string(t) }

// AppendTo implements machine.Data.
func (t Timer) AppendTo(b []byte) []byte { return append(b, t...) }
