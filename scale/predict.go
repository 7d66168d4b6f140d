package scale

import (
	"math"
	"slices"
	"time"
)

const (
	day      = 24 * time.Hour
	mostDays = 28
	// overRecent caps the trend line, as a multiple of the recent peak.
	overRecent = 1.25
)

// Prediction configures the load forecast. The forecast only adds replicas to
// those that the current load needs. Because the forecast anticipates load
// increases, Policy.Target needs less headroom and can be set higher.
type Prediction struct {
	// Lead is the forecast horizon: a replica's startup time plus the interval
	// between decisions. 0 disables prediction.
	Lead time.Duration
	// Trend is the window over which a straight line is fitted to the load. It
	// must contain at least three samples.
	Trend time.Duration
	// Deviations is the headroom above the trend line, in standard deviations of
	// the load from the line. A noisy load thus gets more headroom.
	Deviations float64
	// Recent is how long a past burst keeps raising the forecast. The trend line
	// plus its headroom is capped at 1.25 times the peak load in this window. 0
	// means no cap, and a value above Trend is treated as Trend.
	Recent time.Duration
	// Days is the number of past days in the daily pattern, at most 28. An
	// increase is forecast if it occurred at this time of day on more than half
	// of the days in the history. A day is always 24 hours.
	Days int
}

// Predictive returns the default settings for the forecast horizon lead.
func Predictive(lead time.Duration) Prediction {
	return Prediction{Lead: lead, Trend: 2 * time.Hour, Deviations: 1.5, Recent: 15 * time.Minute, Days: 7}
}

func (p *Prediction) validate(w *faults, in string) {
	expect(w, p.Lead >= 0 && p.Lead <= day, in, "Lead", p.Lead, "0 to 24h")
	expect(w, p.Lead == 0 || p.Trend > 0 && p.Trend <= day, in, "Trend", p.Trend, "above 0 and at most 24h")
	expect(w, p.Deviations >= 0 && finite(p.Deviations), in, "Deviations", p.Deviations, "a number of at least 0")
	expect(w, p.Recent >= 0, in, "Recent", p.Recent, "at least 0")
	expect(w, p.Days >= 0 && p.Days <= mostDays, in, "Days", p.Days, "0 to 28")
}

func (p *Prediction) reach() time.Duration { return time.Duration(p.Days)*day + max(p.Trend, p.Lead) }

// Forecast holds two estimates of the peak load within the lead time. An
// estimate is 0 if there are too few samples for it.
type Forecast struct{ Trend, Daily float64 }

// Forecast estimates the load after the latest sample. The prediction must be
// valid.
func (p *Prediction) Forecast(h History) Forecast {
	if len(h) == 0 {
		return Forecast{}
	}
	return Forecast{p.trend(h), p.daily(h)}
}

// predict raises the decision to what the forecast needs.
func (p *Policy) predict(d *Decision, h History, forecast func(History) Forecast) {
	if p.Predict.Lead == 0 {
		return
	}
	f := forecast(h)
	load, source := f.Trend, "trend and its variation"
	if p.idle(h) {
		load = 0 // or the last request would keep a replica for all of Trend
	}
	if f.Daily > load {
		load, source = f.Daily, "previous days"
	}
	if !(load > 0) || !finite(load) {
		return
	}
	n := roundUp(load / p.Target)
	if current := h.latest().Replicas; n < current && load/p.Target >= float64(current)*(1-p.Down.Tolerance) {
		n = current
	}
	if n > d.Replicas {
		d.set(n, Predicted, "the %s predict a load of up to %s within %v", source, amount(load), p.Predict.Lead)
	}
}

// trend fits a line by least squares, and returns its highest value within the
// lead time plus the deviations. It looks no further ahead than it can look back.
func (p *Prediction) trend(h History) float64 {
	h = h.window(p.Trend)
	last := h.latest() // the origin, which keeps the sums small
	var n, x, y, xx, xy, yy, back float64
	now := last.At.UnixMilli()
	for i := range h {
		if s := &h[i]; s.whole() {
			dx, dy := float64(s.At.UnixMilli()-now), s.Load-last.Load
			if n == 0 {
				back = -dx
			}
			n, x, y, xx, xy, yy = n+1, x+dx, y+dy, xx+dx*dx, xy+dx*dy, yy+dy*dy
		}
	}
	xx, xy, yy = xx-x*x/n, xy-x*y/n, yy-y*y/n
	if n < 3 || xx <= 0 {
		return 0
	}
	slope := xy / xx
	level := last.Load + (y-slope*x)/n
	deviation := math.Sqrt(max(yy-slope*xy, 0) / (n - 2))
	level += p.Deviations * deviation
	if _, peak, ok := h.between(last.At.Add(-p.Recent), last.At); ok {
		level = min(level, overRecent*peak)
	}
	return level + max(slope, 0)*min(float64(p.Lead.Milliseconds()), back)
}

// daily returns the recent load plus the median of the rises that followed this
// time of day. It takes rises and not levels, so that a quiet day stays cheap.
func (p *Prediction) daily(h History) float64 {
	now := h.latest().At
	recent, _, ok := h.between(now.Add(-p.Lead), now)
	rises := make([]float64, 0, mostDays)
	for range p.Days {
		now = now.Add(-day)
		h = h.until(now.Add(p.Lead))
		before, _, hasBefore := h.between(now.Add(-p.Lead), now)
		if _, peak, hasAfter := h.between(now, now.Add(p.Lead)); hasBefore && hasAfter {
			rises = append(rises, peak-before)
		}
	}
	if !ok || len(rises) < min(p.Days, 2) || p.Days == 0 { // one day is no pattern
		return 0
	}
	slices.Sort(rises)
	return recent + rises[(len(rises)-1)/2]
}

// between returns the mean and the peak of the load after from and up to to.
func (h History) between(from, to time.Time) (mean, peak float64, ok bool) {
	h = h.until(to)
	n := 0.0
	for i := len(h) - 1; i >= 0 && h[i].At.After(from); i-- {
		if s := &h[i]; s.whole() {
			n, mean, peak = n+1, mean+s.Load, max(peak, s.Load)
		}
	}
	return mean / n, peak, n > 0
}
