package page

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/display"
)

// Fault is an interval in which a fault affected a node.
type Fault struct {
	Name string
	Node int
	// Start and End are on the clock of the operations' CallTime.
	Start, End time.Duration
}

// The measures of the latency plot, in pixels.
const (
	plotLeft, plotRight       = 64, overviewWidth - 16
	panelHeading, panelHeight = 22, 96
	// dotGrid is the resolution of the dots. It bounds the size of the page.
	dotGrid = 2
)

// latencyPlot has a panel for each node, with its faults and a dot for each
// operation: the time of its call, and its latency on a logarithmic scale.
type latencyPlot struct {
	Width, Height, Left, Right int
	PanelHeight                int
	Panels                     []panel
	Times, Latencies           []gridLine
	Legend                     []legend

	times clock
	// lowest and highest are the powers of ten, in nanoseconds, that bound the scale.
	lowest, highest float64
}

type gridLine struct {
	At   int
	Text string
}

type panel struct {
	Name, Summary string
	Top           int
	Bands         []band
	Dots          []dots
	Rings         []ring
}

// band is a fault. In the panels of other nodes, it is faint and has no name.
type band struct {
	X, Width    int
	Own         bool
	Narrow      bool // the name is written upwards
	Name, Title string
}

// dots are the operations with one outcome, as an SVG path.
type dots struct{ Class, Path string }

// ring marks an operation of the failing part.
type ring struct {
	Op    int32
	X, Y  int
	Title string
}

func latency(op *history.Operation) int64 { return max(1, op.ReturnTime-op.CallTime) }

func (p *Page) latencyPlot(times clock) *latencyPlot {
	if p.Node == nil || !times.known {
		return nil
	}
	l := &latencyPlot{Width: overviewWidth, Left: plotLeft, Right: plotRight, PanelHeight: panelHeight, times: times, lowest: 6, highest: 7}
	byNode := map[int][]int32{}
	for _, f := range p.Faults {
		byNode[f.Node] = nil
		l.times.end = max(l.times.end, int64(f.End))
	}
	for i := range p.History.Operations {
		if op := &p.History.Operations[i]; op.ReturnTime != history.NoTime {
			node, power := p.Node(op.Process), math.Log10(float64(latency(op)))
			byNode[node] = append(byNode[node], int32(i))
			l.lowest, l.highest = min(l.lowest, math.Floor(power)), max(l.highest, power+0.3)
		}
	}
	for _, node := range slices.Sorted(maps.Keys(byNode)) {
		ops := byNode[node]
		l.Panels = append(l.Panels, panel{
			Name: fmt.Sprint("node ", node), Summary: p.percentiles(ops), Top: l.Height + panelHeading,
			Bands: l.bands(p.Faults, node), Dots: l.dots(p.History, ops), Rings: l.rings(p, ops),
		})
		l.Height += panelHeading + panelHeight + 6
	}
	l.Height += 14
	l.addGrid()
	l.Legend = []legend{{"ok", "ok"}, {"fail", "failed: took no effect"}, {"info", "outcome unknown"}, {"own", "fault of this node"}}
	if len(l.Panels) > 1 {
		l.Legend = append(l.Legend, legend{"other", "fault of another node"})
	}
	return l
}

func (l *latencyPlot) x(t int64) int {
	return plotLeft + px(float64(max(0, t-l.times.start))/float64(l.times.end-l.times.start)*(plotRight-plotLeft))
}

func (l *latencyPlot) y(ns int64) int {
	return px((l.highest - math.Log10(float64(ns))) / (l.highest - l.lowest) * panelHeight)
}

func (l *latencyPlot) addGrid() {
	const maxTimes, maxLatencies = 12, 7
	for power := l.lowest; power < l.highest; power += math.Ceil((l.highest - l.lowest) / maxLatencies) {
		ns := int64(math.Pow(10, power))
		l.Latencies = append(l.Latencies, gridLine{l.y(ns), time.Duration(ns).String()})
	}
	span, step := l.times.end-l.times.start, int64(1)
	for i := 0; span/step > maxTimes; i++ {
		step = []int64{1, 2, 5}[i%3] * int64(math.Pow10(i/3))
	}
	for i := range span/step + 1 {
		l.Times = append(l.Times, gridLine{l.x(l.times.start + i*step), time.Duration(i * step).String()})
	}
}

func (l *latencyPlot) bands(faults []Fault, node int) []band {
	var bands []band
	for _, f := range faults {
		start, end, name := int64(f.Start), int64(f.End), display.Cut(display.Clean(f.Name), maxLabel)
		b := band{X: l.x(start), Width: max(1, l.x(end)-l.x(start)), Own: f.Node == node}
		b.Title = fmt.Sprintf("node %d: %s from %s to %s", f.Node, name, l.times.at(start), l.times.at(end))
		b.Name, b.Narrow = name, px(charWidth*float64(display.Width(name)+1)) > b.Width
		bands = append(bands, b)
	}
	return bands
}

func (l *latencyPlot) dots(h *history.History, ops []int32) []dots {
	var all []dots
	for _, status := range []history.Status{history.OK, history.Fail, history.Info} {
		var path strings.Builder
		drawn := map[[2]int]bool{}
		for _, i := range ops {
			op := &h.Operations[i]
			x, y := l.x(op.CallTime), l.y(latency(op))
			if cell := [2]int{x / dotGrid, y / dotGrid}; op.Status == status && !drawn[cell] {
				drawn[cell] = true
				fmt.Fprintf(&path, "M%d %dh0", x, y)
			}
		}
		if len(drawn) > 0 {
			all = append(all, dots{status.String(), path.String()})
		}
	}
	return all
}

func (l *latencyPlot) rings(p *Page, ops []int32) []ring {
	var rings []ring
	for _, i := range p.failing() {
		if _, found := slices.BinarySearch(ops, i); found {
			op := &p.History.Operations[i]
			rings = append(rings, ring{i, l.x(op.CallTime), l.y(latency(op)), p.title(op, false, l.times)})
		}
	}
	return rings
}

// percentiles summarizes the latencies of the successful operations.
func (p *Page) percentiles(ops []int32) string {
	var sorted []int64
	for _, i := range ops {
		if op := &p.History.Operations[i]; op.Status == history.OK {
			sorted = append(sorted, latency(op))
		}
	}
	n := len(sorted)
	if n == 0 {
		return "no operation succeeded"
	}
	slices.Sort(sorted)
	return fmt.Sprintf("%s ok, median %s, p99 %s", display.Group(n), duration(sorted[n/2]), duration(sorted[n*99/100]))
}
