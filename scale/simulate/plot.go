package simulate

import (
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"
	"time"
)

// The layout, in pixels.
const (
	width, top, panel = 1200, 112, 196
	left, right       = 64, 960 // of a chart
	chartHeight       = 124
	bars, barWidth    = 992, 184
	columns           = 448
)

const style = `<style>
text { font: 12px system-ui, sans-serif; fill: #59636e }
.title, .name, .figure { fill: #1b1f24; font-weight: 600; font-size: 14px } .title { font-size: 19px }
.end { text-anchor: end } .middle { text-anchor: middle }
.paper { fill: #fff } .grid { stroke: #dfe3e8 } .track { fill: #f1f3f5 }
.peak { fill: #d5dae0 } .demand { fill: #9aa5b1 } .cost { fill: #0a66c2 } .under { fill: #c4500c }
.capacity { fill: none; stroke: #0a66c2; stroke-width: 1.3; stroke-linejoin: round }
@media (prefers-color-scheme: dark) {
text { fill: #a3abb5 } .title, .name, .figure { fill: #e8eaed }
svg { background: #14171c } .paper { fill: #14171c } .grid { stroke: #30363e } .track { fill: #1f242b }
.peak { fill: #363e48 } .demand { fill: #66717e } .cost { fill: #6db3ff } .under { fill: #ffa066 } .capacity { stroke: #6db3ff }
}
</style>
`

// column is the steps that share a place in a chart.
type column struct{ demand, peak, capacity, under float64 }

// picture has the scales that all panels share.
type picture struct {
	strings.Builder
	from              time.Time
	shown             time.Duration
	load, cost, under float64 // the highest of each
}

// WriteSVG draws a panel for each result of s: demand and capacity over time,
// cost, and time under capacity. If last is above 0, the charts show only that
// duration at the end. The figures are always those of the whole trace.
func (s *Service) WriteSVG(w io.Writer, title string, results []*Result, last time.Duration) error {
	if len(results) == 0 {
		return errors.New("there is no result to draw")
	}
	steps, skipped := len(results[0].Steps), 0
	if last > 0 {
		skipped = steps - int(min(max(last/s.Every, 1), time.Duration(steps)))
	}
	p := &picture{from: s.Demand[0].At.Add(time.Duration(skipped) * s.Every), shown: time.Duration(steps-skipped) * s.Every, load: s.Capacity}
	charts := make([][]column, len(results))
	for i, r := range results {
		charts[i] = s.columns(r.Steps[skipped:])
		for _, c := range charts[i] {
			p.load = max(p.load, c.peak, c.capacity)
		}
		p.cost, p.under = max(p.cost, r.Cost), max(p.under, r.Under.Minutes())
	}
	height := top + panel*len(results)
	fmt.Fprintf(p, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" preserveAspectRatio="xMidYMin" role="img">`+"\n<title>%s</title>\n%s", width, height, escape(title), style)
	p.rect("paper", 0, 0, width, float64(height))
	p.text("title", left, 34, title)
	p.text("", left, 56, s.String())
	p.legend()
	for i, r := range results {
		fmt.Fprintf(p, `<g transform="translate(0 %d)">`+"\n", top+panel*i+20)
		p.text("name", left, -10, r.Name)
		p.text("end", right, -10, fmt.Sprintf("target %.0f%% of capacity, %d changes", 100*r.Target/s.Capacity, len(r.Changes)))
		p.axes()
		p.chart(charts[i])
		p.bar("cost", 10, "cost", fmt.Sprintf("%.1f replica-hours", r.Cost), r.Cost/cmp.Or(p.cost, 1))
		p.bar("under", 80, "under capacity", fmt.Sprintf("%.1f minutes", r.Under.Minutes()), r.Under.Minutes()/cmp.Or(p.under, 1))
		p.WriteString("</g>\n")
	}
	_, err := io.WriteString(w, p.String()+"</svg>\n")
	return err
}

// String describes the service in a line.
func (s *Service) String() string {
	return fmt.Sprintf("%.1f hours of load up to %s. A replica serves %s and starts in %v. Decisions are %v apart.",
		s.Length().Hours(), short(s.Demand.Peak()), short(s.Capacity), s.Startup, s.Every)
}

func (s *Service) columns(steps []Step) []column {
	all := make([]column, min(columns, len(steps)))
	for i := range all {
		c, part, known := &all[i], steps[i*len(steps)/len(all):(i+1)*len(steps)/len(all)], 0.0
		for _, step := range part {
			if !math.IsNaN(step.Demand) {
				c.demand, c.peak, known = c.demand+step.Demand, max(c.peak, step.Demand), known+1
			}
			c.capacity += float64(step.Ready) * s.Capacity / float64(len(part))
			c.under += float64(step.Under) / float64(s.Every) / float64(len(part))
		}
		c.demand /= max(known, 1)
	}
	return all
}

func (p *picture) legend() {
	for i, entry := range [][2]string{{"demand", "mean demand"}, {"peak", "peak demand"}, {"cost", "ready capacity"}, {"under", "under capacity (stronger: for longer)"}} {
		x, thick := float64(left+140*i), 10.0
		if entry[0] == "cost" {
			thick = 2
		}
		p.rect(entry[0], x, 80-thick/2, 18, thick)
		p.text("", x+24, 84, entry[1])
	}
	p.text("", bars, 84, "over the whole trace")
}

func (p *picture) y(load float64) float64 { return chartHeight * (1 - load/p.load) }

func (p *picture) axes() {
	step := max(math.Pow(10, math.Floor(math.Log10(p.load/5))), 1e-100)
	for _, factor := range []float64{2, 2.5, 2} { // 2, 5, 10 times the first step
		if p.load/step > 5 {
			step *= factor
		}
	}
	for load := 0.0; load <= p.load; load += step {
		fmt.Fprintf(p, `<path class="grid" d="M%d %.1fH%d"/>`+"\n", left, p.y(load), right)
		p.text("end", left-8, p.y(load)+4, short(load))
	}
	const day = 24 * time.Hour
	every := (p.shown/10/day + 1) * day
	for _, minutes := range []time.Duration{720, 360, 180, 60, 30, 15, 5, 2, 1} {
		if p.shown/(minutes*time.Minute) <= 10 {
			every = minutes * time.Minute
		}
	}
	_, offset := p.from.Zone()
	from := p.from.UTC().Add(time.Duration(offset) * time.Second) // what the trace's clock shows
	for at := from.Add(every - 1).Truncate(every); at.Sub(from) < p.shown; at = at.Add(every) {
		label := at.Format("15:04")
		switch {
		case label != "00:00":
		case at.Year() <= 1970: // times since the start
			label = fmt.Sprint("day ", at.YearDay())
		default:
			label = at.Format("Mon Jan 2")
		}
		x := left + (right-left)*float64(at.Sub(from))/float64(p.shown)
		fmt.Fprintf(p, `<path class="grid" d="M%.1f 0V%d"/>`+"\n", x, chartHeight+17)
		p.text("middle", x, chartHeight+30, label)
	}
}

func (p *picture) chart(all []column) {
	wide := float64(right-left) / float64(len(all))
	stairs := func(of func(column) float64) string {
		var b strings.Builder
		fmt.Fprintf(&b, "M%d %.1f", left, p.y(of(all[0])))
		for i, c := range all {
			fmt.Fprintf(&b, "V%.4gH%.4g", math.Round(10*p.y(of(c)))/10, left+wide*float64(i+1))
		}
		return b.String()
	}
	const area = `<path class=%q d="%sV%dH%dZ"/>` + "\n"
	fmt.Fprintf(p, area, "peak", stairs(func(c column) float64 { return c.peak }), chartHeight, left)
	fmt.Fprintf(p, area, "demand", stairs(func(c column) float64 { return c.demand }), chartHeight, left)
	fmt.Fprintf(p, `<path class="capacity" d=%q/>`+"\n", stairs(func(c column) float64 { return c.capacity }))
	p.rect("track", left, chartHeight+4, right-left, 9)
	for i, c := range all {
		if c.under > 0 {
			fmt.Fprintf(p, `<path class="under" opacity="%.2f" d="M%.4g %dh%.4gv9h-%.4gZ"/>`+"\n", 0.3+0.7*math.Sqrt(c.under), left+wide*float64(i), chartHeight+4, wide, wide)
		}
	}
}

func (p *picture) bar(class string, y float64, name, figure string, part float64) {
	p.text("", bars, y, name)
	p.text("figure", bars, y+20, figure)
	p.rect("track", bars, y+30, barWidth, 12)
	p.rect(class, bars, y+30, barWidth*part, 12)
}

func (p *picture) rect(class string, x, y, w, h float64) {
	fmt.Fprintf(p, `<rect class=%q x="%.1f" y="%.1f" width="%.1f" height="%.1f"/>`+"\n", class, x, y, w, h)
}

func (p *picture) text(class string, x, y float64, text string) {
	fmt.Fprintf(p, `<text class=%q x="%.1f" y="%.1f">%s</text>`+"\n", class, x, y, escape(text))
}

func escape(text string) string {
	var b strings.Builder
	_ = xml.EscapeText(&b, []byte(text)) // there is no error in memory
	return b.String()
}

// short formats a load with at most four digits.
func short(x float64) string {
	suffix := ""
	for _, next := range []string{"k", "M", "G", "T"} {
		if x >= 1000 {
			x, suffix = x/1000, next
		}
	}
	return strconv.FormatFloat(x, 'g', 4, 64) + suffix
}
