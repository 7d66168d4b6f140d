package monitor

import (
	"context"
	"strconv"
	"strings"
)

// contentType is the content type of the text format that all versions of
// Prometheus read.
const contentType = "text/plain; version=0.0.4; charset=utf-8"

// metricName returns a metric's Prometheus name, with its unit, and _total for
// counters. OpenTelemetry's exporters translate names in the same way.
func metricName(f Figure) string {
	name := strings.ReplaceAll(f.Name, ".", "_")
	switch f.Unit {
	case "s":
		name += "_seconds"
	case "By":
		name += "_bytes"
	}
	if f.Counter {
		name += "_total"
	}
	return name
}

// describe returns the name and type of a figure's metric family, and the name of
// its samples.
func describe(f Figure) (family, kind, name string) {
	switch {
	case f.histogram != "":
		family = metricName(Figure{Name: f.histogram, Unit: "s"})
		return family, "histogram", family + "_" + strings.TrimPrefix(f.Name, f.histogram+".")
	case f.Counter:
		return metricName(f), "counter", metricName(f)
	}
	return metricName(f), "gauge", metricName(f)
}

// metrics returns all metrics of a node.
func metrics(ctx context.Context, n Node) (b []byte) {
	last := ""
	Collect(ctx, n, func(f Figure, label string, v float64) {
		family, kind, name := describe(f)
		if family != last {
			b = append(b, "# HELP "+family+" "+f.Help+"\n# TYPE "+family+" "+kind+"\n"...)
			last = family
		}
		b = append(b, name...)
		if f.Label != "" {
			b = append(b, "{"+f.Label+"=\""+label+"\"}"...) // a role or a number
		}
		b = strconv.AppendFloat(append(b, ' '), v, 'g', -1, 64)
		b = append(b, '\n')
	})
	return b
}
