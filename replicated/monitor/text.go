package monitor

import (
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/replicated"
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

// appendMetrics appends all metrics. s is nil if the node has stopped.
func appendMetrics(b []byte, s *replicated.Status) []byte {
	for _, f := range Figures() {
		name, kind := metricName(f), "gauge"
		if f.Counter {
			kind = "counter"
		}
		first := true
		f.Read(s, func(label string, v float64) {
			if first {
				b = append(b, "# HELP "+name+" "+f.Help+"\n# TYPE "+name+" "+kind+"\n"...)
				first = false
			}
			b = append(b, name...)
			if f.Label != "" {
				b = append(b, "{"+f.Label+"=\""+label+"\"}"...) // a role or a number
			}
			b = strconv.AppendFloat(append(b, ' '), v, 'g', -1, 64)
			b = append(b, '\n')
		})
	}
	return b
}
