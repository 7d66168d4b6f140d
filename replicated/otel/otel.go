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

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/monitor"
)

// Register creates an observable instrument for each of monitor.Figures. Each
// collection reads the node's status, until the registration is unregistered.
// attributes are added to every value. If a process has several nodes, their
// attributes must differ.
func Register(meter metric.Meter, node monitor.Node, attributes ...attribute.KeyValue) (metric.Registration, error) {
	var all []metric.Observable
	var observe []func(metric.Observer, *replicated.Status)
	var wrong []error
	for _, f := range monitor.Figures() {
		instrument, err := instrumentOf(meter, f)
		if err != nil {
			wrong = append(wrong, fmt.Errorf("otel: instrument %s: %w", f.Name, err))
			continue
		}
		all = append(all, instrument)
		observe = append(observe, func(o metric.Observer, s *replicated.Status) {
			f.Read(s, func(label string, v float64) {
				own := attributes[:len(attributes):len(attributes)]
				if f.Label != "" {
					own = append(own, attribute.String(f.Label, label))
				}
				o.ObserveFloat64(instrument, v, metric.WithAttributes(own...))
			})
		})
	}
	if len(wrong) > 0 {
		return nil, errors.Join(wrong...)
	}
	return meter.RegisterCallback(func(_ context.Context, o metric.Observer) error {
		s, err := node.Status()
		known := &s
		if err != nil {
			known = nil // the node has stopped, which is a metric too
		}
		for _, f := range observe {
			f(o, known)
		}
		return nil
	}, all...)
}

func instrumentOf(meter metric.Meter, f monitor.Figure) (metric.Float64Observable, error) {
	if f.Counter {
		return meter.Float64ObservableCounter(f.Name, metric.WithUnit(f.Unit), metric.WithDescription(f.Help))
	}
	return meter.Float64ObservableGauge(f.Name, metric.WithUnit(f.Unit), metric.WithDescription(f.Help))
}
