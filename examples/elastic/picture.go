package main

import (
	"bytes"
	"fmt"
	"math"
)

// The layout of the picture, in pixels.
const (
	width, height    = 1000, 580
	left, right, top = 50, 980, 100
	panelHeight      = 120
	panelDistance    = 165
)

const blue, orange, red = "#0a66c2", "#c4700c", "#d1242f"

type point struct{ at, value float64 }

type curve struct {
	name, color string
	points      []point
}

// picture is an SVG file whose panels share an axis of time.
type picture struct {
	bytes.Buffer
	from, to float64
}

// draw returns an SVG picture of the run.
func (r *record) draw() []byte {
	p := &picture{from: r.steps[0].at, to: r.samples[len(r.samples)-1].at}
	var rate, workers, failed, p50, p99 []point
	for _, s := range r.samples {
		rate = append(rate, point{s.at, s.rate})
		workers = append(workers, point{s.at, float64(s.workers)})
	}
	const interval = 0.5
	for end := p.from + interval; end <= p.to; end += interval {
		calls := r.between(end-interval, end)
		failed = append(failed, point{end, float64(len(calls.failures)) / interval})
		p50 = append(p50, point{end, calls.percentile(50)})
		p99 = append(p99, point{end, calls.percentile(99)})
	}

	fmt.Fprintf(p, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" font-family="system-ui, sans-serif" font-size="13">`+"\n", width, height)
	fmt.Fprintln(p, `<title>Load, workers and latency in a run of examples/elastic</title>`)
	fmt.Fprintln(p, `<rect width="100%" height="100%" fill="#fff"/>`)
	for i, step := range r.steps {
		p.step(i, step, len(r.duringStep(i).failures))
	}
	p.panel(top, 100, curve{"calls a second", blue, rate}, curve{"failed calls a second", red, failed})
	p.panel(top+panelDistance, 2, curve{"ready workers", blue, workers})
	p.panel(top+2*panelDistance, 50, curve{"median latency in ms", blue, p50}, curve{"99th percentile", orange, p99})
	for second := math.Ceil(p.from/5) * 5; second < p.to; second += 5 {
		fmt.Fprintf(p, `<text x="%.0f" y="%d" text-anchor="middle">%.0f s</text>`+"\n", p.x(second), height-10, second)
	}
	fmt.Fprintln(p, "</svg>")
	return p.Bytes()
}

func (p *picture) x(at float64) float64 { return left + (at-p.from)/(p.to-p.from)*(right-left) }

// step shades every second step, and writes its name and its failed calls.
func (p *picture) step(i int, step playedStep, failed int) {
	x, shade := p.x(step.at), []string{"#fff", "#f1f3f5"}[i%2]
	fmt.Fprintf(p, `<rect x="%.0f" y="10" width="%.0f" height="%d" fill="%s"/>`+"\n", x, right-x, height-40, shade)
	fmt.Fprintf(p, `<text x="%.0f" y="30" font-size="11" font-weight="600">%s</text>`+"\n", x+4, step.name)
	fmt.Fprintf(p, `<text x="%.0f" y="48" font-size="11">%d failed</text>`+"\n", x+4, failed)
}

// panel draws curves from 0 up to a multiple of unit.
func (p *picture) panel(top, unit float64, curves ...curve) {
	highest := unit
	for _, c := range curves {
		for _, point := range c.points {
			highest = max(highest, math.Ceil(point.value/unit)*unit)
		}
	}
	y := func(value float64) float64 { return top + panelHeight*(1-value/highest) }
	for _, value := range []float64{0, highest / 2, highest} {
		fmt.Fprintf(p, `<path d="M%d %.0fH%d" stroke="#d0d5db"/>`+"\n", left, y(value), right)
		fmt.Fprintf(p, `<text x="%d" y="%.0f" text-anchor="end">%.0f</text>`+"\n", left-6, y(value)+4, value)
	}
	for i, c := range curves {
		fmt.Fprintf(p, `<text x="%d" y="%.0f" fill="%s" font-weight="600">%s</text>`+"\n", left+4+180*i, top-10, c.color, c.name)
		fmt.Fprintf(p, `<polyline fill="none" stroke="%s" stroke-width="2" stroke-linejoin="round" points="`, c.color)
		for _, point := range c.points {
			fmt.Fprintf(p, "%.1f,%.1f ", p.x(point.at), y(point.value))
		}
		fmt.Fprintln(p, `"/>`)
	}
}
