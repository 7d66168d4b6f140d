package replicated

import (
	"cmp"
	"context"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/warnings"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/guard"
	"github.com/tenet-go/tenet/replicated/internal/tracing"
)

// Tracer records the path of a command as the spans of a distributed trace. The
// module replicated/otel has one for OpenTelemetry. Its methods are called
// concurrently, and must not block. A panic in them is logged, and the command
// continues without that span.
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

var steps = [...]Step{
	tracing.Do:      StepDo,
	tracing.Serve:   StepServe,
	tracing.Forward: StepForward,
	tracing.Propose: StepPropose,
	tracing.Apply:   StepApply,
}

// tracerBackend is the Tracer of one node or client, as a tracing.Backend.
type tracerBackend struct {
	tracer Tracer
	guard  *guard.Guard
	group  uint64
	node   machine.NodeID
}

// newTracer returns a tracing.Tracer that is enabled unless t is nil.
func newTracer(t Tracer, g *guard.Guard, group uint64, node machine.NodeID) tracing.Tracer {
	if t == nil {
		return tracing.Tracer{}
	}
	return tracing.New(tracerBackend{tracer: t, guard: g, group: group, node: node})
}

// newClientTracer is newTracer for a client, which has no logger of its own.
func newClientTracer(rt *sched.Scheduler, c ClientConfig) tracing.Tracer {
	if c.Tracer == nil {
		return tracing.Tracer{}
	}
	return newTracer(c.Tracer, guard.New(rt, guard.Config{Logger: warnings.Logger(nil)}), c.Group, 0)
}

// try calls a method of the Tracer. Each caller has a result ready for a panic.
func (b tracerBackend) try(f func()) {
	_ = b.guard.Try(guard.Tracer, func() error { // the guard has logged it
		f()
		return nil
	})
}

func (b tracerBackend) Start(ctx context.Context, s tracing.Span) (context.Context, func(error)) {
	span := Span{Step: steps[s.Step], Group: b.group, Node: b.node, Leader: s.Leader, Index: s.Index}
	var end func(error)
	b.try(func() { ctx, end = b.tracer.Start(ctx, span) })
	return ctx, func(err error) {
		if end != nil {
			b.try(func() { end(err) })
		}
	}
}

func (b tracerBackend) Inject(ctx context.Context) (encoded string) {
	b.try(func() { encoded = b.tracer.Inject(ctx) })
	return encoded
}

func (b tracerBackend) Extract(ctx context.Context, encoded string) context.Context {
	b.try(func() { ctx = b.tracer.Extract(ctx, encoded) })
	return ctx
}

// traceBatch runs a call of DoBatch in one span, which ends with the first error.
func traceBatch(
	ctx context.Context, t tracing.Tracer, do func(context.Context) []Result[string],
) []Result[string] {
	if !t.Enabled() {
		return do(ctx)
	}
	ctx, end := t.Start(ctx, tracing.Span{Step: tracing.Do})
	results := do(ctx)
	var first error
	for _, r := range results {
		first = cmp.Or(first, r.Err)
	}
	end(first)
	return results
}

// applySpans returns applier.Config.Trace.
func (n *Node) applySpans() func(machine.RequestID, uint64) func(error) {
	if !n.tracer.Enabled() {
		return nil
	}
	return func(id machine.RequestID, index uint64) func(error) {
		ctx := n.intake.Trace(id)
		if ctx == nil {
			return nil
		}
		_, end := n.tracer.Start(ctx, tracing.Span{Step: tracing.Apply, Index: index})
		return end
	}
}
