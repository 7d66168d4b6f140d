package replicated

import (
	"cmp"
	"context"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

// Tracer records the path of a command as the spans of a distributed trace. The
// module replicated/otel has one for OpenTelemetry. Its methods are called
// concurrently, and must not block.
type Tracer interface {
	// Start begins a span whose parent is the span of ctx, if there is one. It
	// returns a context with the new span, and the function that ends the span.
	Start(ctx context.Context, s Span) (_ context.Context, end func(error))
	// Inject encodes the span of ctx for another process, in at most 512 bytes.
	// It returns "" if the trace is not recorded, and the call then has no further
	// spans.
	Inject(ctx context.Context) string
	// Extract returns ctx with the span that Inject has encoded. It must tolerate
	// any text.
	Extract(ctx context.Context, encoded string) context.Context
}

// Span describes one step of a command. It has no part of the command's content.
type Span struct {
	Step  Step
	Group uint64
	// Node is the node that executes the step, or 0 in a Client. Leader is set
	// for StepForward, and Index, the log index, for StepApply.
	Node, Leader machine.NodeID
	Index        uint64
}

// Step is the kind of a [Span].
type Step string

// The steps of a command, each within the one before. A command has only those
// that it needs, and repeats them if it is retried.
const (
	// StepDo is a call of Do or DoBatch, of a Node or a Client.
	StepDo Step = "Do"
	// StepServe is a node's work on the request of a Client.
	StepServe Step = "serve"
	// StepForward is a follower's wait for the leader.
	StepForward Step = "forward"
	// StepPropose is the leader's work on a forwarded command.
	StepPropose Step = "propose"
	// StepApply is the leader's call of Apply, or of the batch with the command.
	StepApply Step = "Apply"
)

// maxTrace bounds an encoded span. A longer one is not sent.
const maxTrace = 512

// readsTraces announces that its sender has a Tracer, and so understands
// tagTraced. Other nodes and clients ignore it, like readsTimeouts.
var readsTraces = answer{outcome: rsm.Outcome{Seq: noteFormat + 1}}

// tracing makes the spans of a node or a client. tracer may be nil.
type tracing struct {
	tracer Tracer
	group  uint64
	node   machine.NodeID
}

func (t tracing) span(step Step) Span { return Span{Step: step, Group: t.group, Node: t.node} }

// encode returns the span of ctx for another process, or "". ctx may be nil.
func (t tracing) encode(ctx context.Context) string {
	if t.tracer == nil || ctx == nil {
		return ""
	}
	if encoded := t.tracer.Inject(ctx); len(encoded) <= maxTrace {
		return encoded
	}
	return ""
}

// records reports whether the trace of ctx is recorded.
func (t tracing) records(ctx context.Context) bool { return t.encode(ctx) != "" }

// inject returns the encoded span for an entry, or "". Only commands are traced.
func (t tracing) inject(ctx context.Context, entry string) string {
	encoded := t.encode(ctx)
	if encoded == "" {
		return ""
	}
	if c, ok := proposal.Command(entry); !ok || c.Data == "" { // without data, it only checks a session
		return ""
	}
	return encoded
}

// traced is the trace of a proposal. The zero value is none.
type traced struct {
	ctx context.Context
	end func(error) // nil if the span is the caller's
}

// finish ends the span, if t has one.
func (t traced) finish(o rsm.Outcome) {
	if t.end != nil {
		t.end(o.Err())
	}
}

// attempt returns the trace for proposing an entry. It begins a span if another node leads.
func (t tracing) attempt(ctx context.Context, entry string, leader machine.NodeID) traced {
	switch {
	case t.inject(ctx, entry) == "":
		return traced{}
	case leader == t.node:
		return traced{ctx: ctx}
	}
	span := t.span(StepForward)
	span.Leader = leader
	ctx, end := t.tracer.Start(ctx, span)
	return traced{ctx, end}
}

// resume begins the span for a request from another process, if that is traced.
func (t tracing) resume(ctx context.Context, f forward, step Step) traced {
	if t.tracer == nil || f.trace == "" {
		return traced{}
	}
	ctx, end := t.tracer.Start(t.tracer.Extract(ctx, f.trace), t.span(step))
	return traced{ctx, end}
}

// batch runs a call of DoBatch in one span, which ends with the first error.
func (t tracing) batch(ctx context.Context, do func(context.Context) []Result[string]) []Result[string] {
	if t.tracer == nil {
		return do(ctx)
	}
	ctx, end := t.tracer.Start(ctx, t.span(StepDo))
	results := do(ctx)
	var first error
	for _, r := range results {
		first = cmp.Or(first, r.Err)
	}
	end(first)
	return results
}

// applies returns applier.Config.Trace for a node.
func (t tracing) applies(n *Node) func(machine.RequestID, uint64) func(error) {
	if t.tracer == nil {
		return nil
	}
	return func(id machine.RequestID, index uint64) (end func(error)) {
		if ctx := n.intake.Trace(id); ctx != nil {
			span := t.span(StepApply)
			span.Index = index
			_, end = t.tracer.Start(ctx, span)
		}
		return end
	}
}
