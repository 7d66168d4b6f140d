package tradeoff

import (
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"strconv"
	"time"

	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/detector/quality"
)

// Point is the measured quality of one setting.
type Point struct {
	Settings estimate.Settings
	// Label is the value of the parameter that differs along the curve.
	Label   string
	Quality quality.Quality
}

// Curve has the points of one method, from the quickest detection to the slowest.
type Curve struct {
	Name   string
	Points []Point
}

// Options select the settings to compare.
type Options struct {
	// Interval is the sender's heartbeat interval. The default is the median of
	// the traces, rounded to three digits.
	Interval time.Duration
	// Pauses are the acceptable pauses for phi accrual, at most 4, with one curve
	// each. The default is 0 and Interval.
	Pauses []time.Duration
}

// Compare measures the methods over their thresholds. A curve ends with the first
// point that makes no mistake, or 10 intervals after the last heartbeat.
func Compare(ctx context.Context, traces []Trace, o Options) ([]Curve, error) {
	if o.Interval == 0 {
		o.Interval = threeDigits(Interval(traces))
	}
	if o.Interval <= 0 {
		return nil, errors.New("no interval between heartbeats: expected a node with two heartbeats at different times")
	}
	if o.Pauses == nil {
		o.Pauses = []time.Duration{0, o.Interval}
	}
	if most := curveColors - 2; len(o.Pauses) > most {
		return nil, fmt.Errorf("there are %d acceptable pauses: expected at most %d", len(o.Pauses), most)
	}
	var curves []Curve
	for _, family := range families(o) {
		curve := Curve{Name: family.name}
		for _, p := range family.points {
			if err := context.Cause(ctx); err != nil {
				return nil, err
			}
			m, err := estimate.New(p.Settings)
			if err != nil {
				return nil, err
			}
			p.Quality = Measure(m, traces)
			curve.Points = append(curve.Points, p)
			if p.Quality.Mistakes == 0 {
				break
			}
		}
		curves = append(curves, curve)
	}
	return curves, nil
}

type family struct {
	name   string
	points []Point
}

// families returns the settings to compare, without measurements.
func families(o Options) []family {
	timeout, chen := family{name: "Timeout"}, family{name: "Chen, by margin"}
	for _, tenths := range patiences() {
		patience := o.Interval / 10 * time.Duration(tenths)
		timeout.points = append(timeout.points, Point{Settings: estimate.Fixed{Timeout: patience}, Label: short(patience)})
		margin := patience - o.Interval
		chen.points = append(chen.points, Point{Settings: estimate.Chen{Interval: o.Interval, Margin: margin}, Label: short(margin)})
	}
	all := []family{timeout, chen}
	for _, pause := range o.Pauses {
		phi := family{name: "Phi, by threshold"}
		if pause > 0 {
			phi.name = fmt.Sprintf("Phi, pause %s", short(pause))
		}
		for threshold := 1; threshold <= 16; threshold++ {
			phi.points = append(phi.points, Point{
				Settings: estimate.Phi{Interval: o.Interval, Threshold: float64(threshold), Pause: pause}, Label: fmt.Sprint(threshold),
			})
		}
		all = append(all, phi)
	}
	return all
}

// patiences returns times from the last heartbeat to the deadline, in tenths of the
// interval: close together where a single lost heartbeat matters.
func patiences() (tenths []int) {
	for t := 11; t < 100; t++ {
		if t <= 32 || t%5 == 0 {
			tenths = append(tenths, t)
		}
	}
	return append(tenths, 100)
}

// short returns a time with at most three digits.
func short(d time.Duration) string { return threeDigits(d).String() }

func threeDigits(d time.Duration) time.Duration {
	unit := time.Duration(1)
	for d >= 1000*unit {
		unit *= 10
	}
	return d.Round(unit)
}

// Measure returns the quality of a method on the heartbeats of nodes that were
// up throughout. Each interval between two heartbeats adds one detection, of a
// crash at a random time within it. The detection time excludes network delay.
func Measure(m *estimate.Method, traces []Trace) quality.Quality {
	var q quality.Quality
	for _, t := range traces {
		if len(t.Arrivals) < 2 {
			continue
		}
		e := m.Start(t.Arrivals[0])
		for i, at := range t.Arrivals[:len(t.Arrivals)-1] {
			e.Heartbeat(at)
			silence, patience := t.Arrivals[i+1]-at, e.Deadline()-at
			if patience < silence {
				q.Mistakes++
				q.Mistaken += silence - patience
			}
			q.Detections++
			q.Detecting += detection(patience, silence)
			q.Slowest = max(q.Slowest, patience)
		}
		q.Watched += t.Duration()
	}
	return q
}

// detection returns the mean time from a crash to the suspicion, for a crash at
// a random time of an interval and a given timeout. A node that is already
// suspected when it crashes is detected immediately.
func detection(patience, interval time.Duration) time.Duration {
	if patience >= interval {
		return patience - interval/2
	}
	return time.Duration(float64(patience) / float64(interval) * float64(patience) / 2)
}

// WriteTable writes the points of curves as CSV. Times are in seconds.
func WriteTable(w io.Writer, curves []Curve) error {
	out := csv.NewWriter(w)
	rows := [][]string{{"method", "parameter", "detection", "slowest_detection", "mistakes_per_hour", "mistake_duration"}}
	seconds := func(d time.Duration) string { return strconv.FormatFloat(d.Seconds(), 'f', 3, 64) }
	for _, c := range curves {
		for _, p := range c.Points {
			q := p.Quality
			rows = append(rows, []string{
				c.Name, p.Label, seconds(q.DetectionTime()), seconds(q.Slowest), strconv.FormatFloat(q.MistakesPerHour(), 'g', 4, 64), seconds(q.MistakeDuration()),
			})
		}
	}
	return out.WriteAll(rows)
}
