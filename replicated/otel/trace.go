package otel

import (
	"context"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"

	"github.com/tenet-go/tenet/replicated"
)

// NewTracer returns a tracer for replicated.Config and replicated.ClientConfig.
//
// Each span is named "tenet." followed by its [replicated.Step]. It has the
// attribute tenet.group and, where they apply, tenet.node, tenet.leader and
// tenet.index. Only sampled traces cross processes, as a W3C traceparent without
// tracestate or baggage.
func NewTracer(provider trace.TracerProvider) replicated.Tracer {
	return &tracer{provider.Tracer("github.com/tenet-go/tenet/replicated/otel")}
}

type tracer struct{ tracer trace.Tracer }

var kinds = map[replicated.Step]trace.SpanKind{
	replicated.StepServe: trace.SpanKindServer, replicated.StepForward: trace.SpanKindClient, replicated.StepPropose: trace.SpanKindServer,
}

func (t *tracer) Start(ctx context.Context, s replicated.Span) (context.Context, func(error)) {
	kind := kinds[s.Step]
	if s.Node == 0 {
		kind = trace.SpanKindClient
	}
	attributes := append(make([]attribute.KeyValue, 0, 3), attribute.Int64("tenet.group", int64(s.Group)))
	add := func(key string, value uint64) {
		if value != 0 {
			attributes = append(attributes, attribute.Int64(key, int64(value)))
		}
	}
	add("tenet.node", uint64(s.Node))
	add("tenet.leader", uint64(s.Leader))
	add("tenet.index", s.Index)
	ctx, span := t.tracer.Start(ctx, "tenet."+string(s.Step), trace.WithSpanKind(kind), trace.WithAttributes(attributes...))
	return ctx, func(err error) {
		if err != nil {
			span.SetStatus(codes.Error, err.Error())
		}
		span.End()
	}
}

const header = "traceparent"

func (*tracer) Inject(ctx context.Context) string {
	if !trace.SpanContextFromContext(ctx).IsSampled() {
		return ""
	}
	carrier := propagation.MapCarrier{}
	propagation.TraceContext{}.Inject(ctx, carrier)
	return carrier[header]
}

func (*tracer) Extract(ctx context.Context, encoded string) context.Context {
	return propagation.TraceContext{}.Extract(ctx, propagation.MapCarrier{header: encoded})
}
