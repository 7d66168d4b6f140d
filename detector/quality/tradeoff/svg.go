package tradeoff

import (
	"errors"
	"fmt"
	"html"
	"io"
	"math"
	"strings"
	"time"
)

// Picture holds the display options of a chart.
type Picture struct {
	// Note is a line below the title, such as the source of the heartbeats.
	Note  string
	Theme Theme
}

// The places in the picture, in pixels. What makes no mistakes has a row of its own
// below the logarithmic axis, at none.
const (
	width, height            = 960, 600
	left, right, top, bottom = 84, 930, 112, 478
	none                     = bottom + 34
)

// marks are the markers of curves, drawn around the origin.
var marks = []string{
	`<circle r="4"/>`, `<rect x="-3.6" y="-3.6" width="7.2" height="7.2"/>`, `<path d="M0-5 4.8 3.6H-4.8Z"/>`,
	`<path d="M0-5.4 5 0 0 5.4-5 0Z"/>`, `<path d="M0 5 4.8-3.6H-4.8Z"/>`, `<rect x="-5" y="-2" width="10" height="4"/>`,
}

// WriteSVG plots mistakes per hour, on a logarithmic scale, against detection
// time. The best settings are at the lower left. Each point has a tooltip with
// its values.
func WriteSVG(w io.Writer, curves []Curve, p Picture) error {
	d := drawing{Picture: p}
	if err := d.scales(curves); err != nil {
		return err
	}
	d.frame()
	for i, c := range curves {
		d.legend(i, c.Name)
		d.line(i, c)
	}
	for i, c := range curves {
		d.marks(i, c)
	}
	d.label(curves)
	d.b.WriteString("</svg>\n")
	_, err := io.WriteString(w, d.b.String())
	return err
}

// drawing is a picture that is being drawn.
type drawing struct {
	Picture
	b              strings.Builder
	x, y           scale
	xTicks, yTicks []float64
	// legendEnd is where the legend ends so far.
	legendEnd float64
	// taken are the places of markers and labels.
	taken []box
}

func (d *drawing) scales(curves []Curve) error {
	longest, least, most := 0.0, math.Inf(1), 0.0
	for _, c := range curves {
		for _, p := range c.Points {
			longest = max(longest, p.Quality.DetectionTime().Seconds())
			if rate := p.Quality.MistakesPerHour(); rate > 0 {
				least, most = min(least, rate), max(most, rate)
			}
		}
	}
	if longest == 0 {
		return errors.New("there is nothing to draw: no curve has a detection")
	}
	if most == 0 {
		least, most = 1, 1
	}
	d.x, d.xTicks = linear(longest, left, right)
	d.y, d.yTicks = decades(least, most, bottom, top)
	return nil
}

// place returns where a point is.
func (d *drawing) place(p Point) (x, y float64) {
	x, y = d.x.at(p.Quality.DetectionTime().Seconds()), none
	if rate := p.Quality.MistakesPerHour(); rate > 0 {
		y = d.y.at(rate)
	}
	return x, y
}

func (d *drawing) printf(format string, args ...any) { fmt.Fprintf(&d.b, format, args...) }

// text writes a text. The anchor is start, middle or end.
func (d *drawing) text(x, y float64, c color, anchor, s string) {
	d.printf("<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\" %s>%s</text>\n", x, y, anchor, d.Theme.paint("fill", c), html.EscapeString(s))
}

// frame draws what is behind the curves.
func (d *drawing) frame() {
	d.printf(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" width="%d" height="%d" font-family="system-ui, 'Segoe UI', Helvetica, Arial, sans-serif" font-size="13">`+"\n",
		width, height, width, height)
	d.printf("<title>Detection time and mistakes of failure detectors</title>\n%s", d.Theme.style())
	d.printf("<rect width=\"%d\" height=\"%d\" %s/>\n", width, height, d.Theme.paint("fill", background))
	d.printf("<g font-size=\"19\" font-weight=\"600\">")
	d.text(left, 34, text, "start", "How soon a crash is detected, and how often a node is suspected wrongly")
	d.printf("</g>\n")
	d.text(left, 56, muted, "start", d.Note)
	for _, tick := range d.xTicks {
		x := d.x.at(tick)
		d.rule(x, top, x, none+12)
		d.text(x, none+30, muted, "middle", number(tick))
	}
	for _, tick := range d.yTicks {
		y := d.y.at(tick)
		d.rule(left, y, right, y)
		d.text(left-10, y+4.5, muted, "end", number(tick))
	}
	d.rule(left, none, right, none)
	d.text(left-10, none+4.5, muted, "end", "none")
	d.text((left+right)/2, none+56, text, "middle", "seconds from a crash to its detection, on average")
	d.printf("<g transform=\"translate(22 %d) rotate(-90)\">", (top+bottom)/2)
	d.text(0, 0, text, "middle", "wrong suspicions an hour")
	d.printf("</g>\n")
}

func (d *drawing) rule(x1, y1, x2, y2 float64) {
	d.printf("<path d=\"M%.1f %.1fL%.1f %.1f\" %s/>\n", x1, y1, x2, y2, d.Theme.paint("stroke", grid))
}

// legend writes the name of a curve beside its marker.
func (d *drawing) legend(i int, name string) {
	if i == 0 {
		d.legendEnd = left
	}
	d.printf("<g transform=\"translate(%.1f 82)\" %s>%s</g>\n", d.legendEnd+6, d.Theme.paint("fill", curveColor(i)), marks[i%len(marks)])
	d.text(d.legendEnd+17, 86.5, text, "start", name)
	d.legendEnd += 44 + textWidth(name)
}

// line joins the points of a curve. Towards a point without mistakes it is dashed,
// since no scale leads there.
func (d *drawing) line(i int, c Curve) {
	for k := 1; k < len(c.Points); k++ {
		x1, y1 := d.place(c.Points[k-1])
		x2, y2 := d.place(c.Points[k])
		dashed := ""
		if y2 == none || y1 == none {
			dashed = ` stroke-dasharray="2 4"`
		}
		d.printf("<path d=\"M%.1f %.1fL%.1f %.1f\" stroke-width=\"2\"%s %s/>\n", x1, y1, x2, y2, dashed, d.Theme.paint("stroke", curveColor(i)))
	}
}

func (d *drawing) marks(i int, c Curve) {
	for _, p := range c.Points {
		x, y := d.place(p)
		d.taken = append(d.taken, box{x - 5, y - 5, x + 5, y + 5})
		d.printf("<g transform=\"translate(%.1f %.1f)\" %s>%s<title>%s</title></g>\n",
			x, y, d.Theme.paint("fill", curveColor(i)), marks[i%len(marks)], html.EscapeString(p.describe()))
	}
}

// describe returns the figures of a point.
func (p Point) describe() string {
	q := p.Quality
	s := fmt.Sprintf("%v: detection after %v", p.Settings, q.DetectionTime().Round(time.Millisecond))
	if q.Mistakes == 0 {
		return s + fmt.Sprintf(", no mistake in %v", q.Watched.Round(time.Second))
	}
	return s + fmt.Sprintf(", %.3g mistakes an hour, which lasted %v", q.MistakesPerHour(), q.MistakeDuration().Round(time.Millisecond))
}
