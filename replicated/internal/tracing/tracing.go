// Package tracing decides which steps of a command get a span, and which entries
// carry a span to another process.
package tracing

import (
	"context"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

// Step is the kind of a span. See replicated.Step.
type Step uint8

// The steps of a command.
const (
	Do Step = iota
	Serve
	Forward
	Propose
	Apply
)

// Span is the part of a replicated.Span that differs within one node or client.
type Span struct {
	Step   Step
	Leader machine.NodeID
	Index  uint64
}

// Backend is a replicated.Tracer for one node or client.
type Backend interface {
	Start(ctx context.Context, s Span) (_ context.Context, end func(error))
	Inject(ctx context.Context) string
	Extract(ctx context.Context, encoded string) context.Context
}

// Tracer makes the spans of a node or a client. The zero value makes none.
type Tracer struct{ backend Backend }

// New returns a Tracer that records its spans in b.
func New(b Backend) Tracer { return Tracer{backend: b} }

// Enabled reports whether t has a Backend.
func (t Tracer) Enabled() bool { return t.backend != nil }

// Start begins a span. t must be enabled.
func (t Tracer) Start(ctx context.Context, s Span) (_ context.Context, end func(error)) {
	return t.backend.Start(ctx, s)
}

// Encode returns the span of ctx for another process, or "". ctx may be nil.
func (t Tracer) Encode(ctx context.Context) string {
	if !t.Enabled() || ctx == nil {
		return ""
	}
	encoded := t.backend.Inject(ctx)
	if len(encoded) > message.MaxSpan {
		return "" // the receiver would reject the message
	}
	return encoded
}

// Records reports whether the trace of ctx is recorded.
func (t Tracer) Records(ctx context.Context) bool { return t.Encode(ctx) != "" }

// EncodeFor is Encode for an entry. Only commands are traced.
func (t Tracer) EncodeFor(ctx context.Context, entry string) string {
	encoded := t.Encode(ctx)
	if encoded == "" {
		return ""
	}
	c, isCommand := proposal.Command(entry)
	if !isCommand || c.Data == "" { // without data, it only checks a session
		return ""
	}
	return encoded
}

// Trace is the trace of a proposal. The zero value is none.
type Trace struct {
	// Context has the span, or is nil.
	Context context.Context
	end     func(error) // nil if the span is the caller's
}

// Finish ends the span, if t has begun one.
func (t Trace) Finish(o rsm.Outcome) {
	if t.end != nil {
		t.end(o.Err())
	}
}

// Attempt returns the trace for proposing an entry at the node self. It begins a
// span if another node leads.
func (t Tracer) Attempt(ctx context.Context, entry string, self, leader machine.NodeID) Trace {
	if t.EncodeFor(ctx, entry) == "" {
		return Trace{}
	}
	if leader == self {
		return Trace{Context: ctx}
	}
	ctx, end := t.Start(ctx, Span{Step: Forward, Leader: leader})
	return Trace{Context: ctx, end: end}
}

// Resume begins the span for a request from another process, if that has sent its
// own span.
func (t Tracer) Resume(ctx context.Context, encoded string, step Step) Trace {
	if !t.Enabled() || encoded == "" {
		return Trace{}
	}
	ctx = t.backend.Extract(ctx, encoded)
	ctx, end := t.Start(ctx, Span{Step: step})
	return Trace{Context: ctx, end: end}
}
