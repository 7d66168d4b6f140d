package replicated

import (
	"context"
	"errors"

	"github.com/tenet-go/tenet/machine"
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
	// StepDo is a call of Node.Do or Client.Do.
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

// inject returns the encoded span for an entry, or "". Only commands are traced.
func inject(ctx context.Context, t Tracer, entry []byte) string {
	if t == nil {
		return ""
	}
	encoded := t.Inject(ctx)
	if encoded == "" || len(encoded) > maxTrace {
		return ""
	}
	e, _ := rsm.DecodeEntry(string(entry))
	if c, ok := e.(rsm.Command); !ok || c.Data == "" { // without data, it only checks a session
		return ""
	}
	return encoded
}

// traceForward begins the span of a forward to the leader of v. It returns the
// encoded span, or "" if that leader may not read it.
func (n *Node) traceForward(t *traced, v *view) string {
	span := n.span(StepForward)
	span.Leader = v.leader
	t.ctx, t.end = n.config.Tracer.Start(t.ctx, span)
	if known := n.tracing.Load(); known == nil || known.leader != v.leader || known.term != v.term {
		return ""
	}
	if encoded := n.config.Tracer.Inject(t.ctx); len(encoded) <= maxTrace {
		return encoded
	}
	return ""
}

func (n *Node) span(step Step) Span { return Span{Step: step, Group: n.number, Node: n.config.ID} }

// traced is the trace of a proposal to this node's machine.
type traced struct {
	ctx context.Context
	end func(error) // nil if the span is the caller's
}

// continueTrace begins the span for a request from another process. It returns nil
// if that is not traced.
func (n *Node) continueTrace(ctx context.Context, f forward, step Step) *traced {
	t := n.config.Tracer
	if t == nil || f.trace == "" {
		return nil
	}
	ctx, end := t.Start(t.Extract(ctx, f.trace), n.span(step))
	return &traced{ctx, end}
}

// finish ends the span, if t is not nil and has one.
func (t *traced) finish(o rsm.Outcome) {
	if t != nil && t.end != nil {
		t.end(o.Err())
	}
}

// traceApply begins the spans of the traced commands in the applier's batch, and
// returns the function that ends them.
func (n *Node) traceApply() (end func(error)) {
	var ends []func(error)
	b := &n.applier.batch
	for i, id := range b.requests {
		if t := n.calls.trace(id); t != nil {
			span := n.span(StepApply)
			span.Index = b.entries[i].Index
			_, end := n.config.Tracer.Start(t.ctx, span)
			ends = append(ends, end)
		}
	}
	return func(err error) {
		for _, end := range ends {
			end(err)
		}
	}
}

// applyBatch applies the applier's batch, within spans if there is a Tracer.
func (n *Node) applyBatch() (err error) {
	if n.config.Tracer != nil {
		end := n.traceApply()
		defer func() { end(err) }()
		err = errPanicked // unless it returns
	}
	return n.applier.replica.ApplyBatch(n.applier.batch.entries)
}

var errPanicked = errors.New("the application panicked")

// trace returns the trace of a pending call, or nil.
func (c *calls) trace(id machine.RequestID) *traced {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.waiting[id].trace
}
