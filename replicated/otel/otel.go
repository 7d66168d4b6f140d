// Package otel exports the metrics and traces of a replicated.Node to
// OpenTelemetry, for applications. It is a separate module, so that importers of
// replicated do not download its dependencies.
//
//	config.Tracer = otel.NewTracer(tracerProvider)
//	registration, err := otel.Register(provider.Meter("my service"), node)
package otel

import (
	"context"
	"errors"
	"fmt"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/metric"

	"github.com/tenet-go/tenet/replicated/monitor"
)

// Register creates an observable instrument for each metric of the node. Each
// collection reads the node's status, until the registration is unregistered.
// attributes are added to every value. If a process has several nodes, their
// attributes must differ. For a service other than a replicated.Node, pass the
// result of monitor.Of.
//
// OpenTelemetry has no observable histogram, so each histogram is three counters:
// see monitor.Figures.
func Register(meter metric.Meter, node monitor.Node, attributes ...attribute.KeyValue) (metric.Registration, error) {
	var all []metric.Observable
	instruments := map[string]metric.Float64Observable{}
	var wrong []error
	figures := monitor.Figures()
	if service, ok := node.(interface{ Figures() []monitor.Figure }); ok { // from monitor.Of
		figures = service.Figures()
	}
	for _, f := range figures {
		instrument, err := instrumentOf(meter, f)
		if err != nil {
			wrong = append(wrong, fmt.Errorf("otel: instrument %s: %w", f.Name, err))
			continue
		}
		all = append(all, instrument)
		instruments[f.Name] = instrument
	}
	if len(wrong) > 0 {
		return nil, errors.Join(wrong...)
	}
	return meter.RegisterCallback(func(ctx context.Context, o metric.Observer) error {
		monitor.Collect(ctx, node, func(f monitor.Figure, label string, v float64) {
			own := attributes[:len(attributes):len(attributes)]
			if f.Label != "" {
				own = append(own, attribute.String(f.Label, label))
			}
			o.ObserveFloat64(instruments[f.Name], v, metric.WithAttributes(own...))
		})
		return nil
	}, all...)
}

func instrumentOf(meter metric.Meter, f monitor.Figure) (metric.Float64Observable, error) {
	if f.Counter {
		return meter.Float64ObservableCounter(f.Name, metric.WithUnit(f.Unit), metric.WithDescription(f.Help))
	}
	return meter.Float64ObservableGauge(f.Name, metric.WithUnit(f.Unit), metric.WithDescription(f.Help))
}
