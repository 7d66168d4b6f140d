package tradeoff

import (
	"bytes"
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/detector/quality"
)

const second = time.Second

// Each layout has the same heartbeats of two nodes. The arguments of a row are
// the time, the node's number, and a number that is neither.
func TestTimeThenNodeNeedsNoOption(t *testing.T) {
	for _, layout := range []string{
		"\n%[1]s,%[2]d", "time,id\n%[1]s,%[2]d", "\n2026-01-02T03:04:0%[1]sZ,%[2]d", "\n4000%[1]s,n%[2]d", "\n2026010%[1]s,n%[2]d",
		"time,who,rtt\n%s,n%d,%d", "time,server,host\n%[1]s,n%[2]d,h", "time,node,host\n%[1]s,%[2]d,h", "when,node,ms\n%s,n%d,%d",
		"recv,node,ts\n%s,n%d,%d", "seq,node,time\n%[3]d,n%[2]d,%[1]s", "time,node\n%s,n%d,%d", "\n%[1]s,dc|%[2]d", "\n%[1]s,\tn%[2]d",
	} {
		text, row, _ := strings.Cut(layout, "\n")
		for i := range 6 {
			text += "\n" + fmt.Sprintf(row, fmt.Sprintf("%d.%d5", 1+i/2, i%2), i%2, 7*i)
		}
		traces, err := ReadCSV(strings.NewReader(text))
		require.NoError(t, err, layout)
		require.Len(t, traces, 2, layout)
		require.Equal(t, time.Second, Interval(traces), layout)
	}
	traces, err := ReadCSV(strings.NewReader("0,1\n0,2\n1,1\n1,2"))
	require.NoError(t, err)
	require.Len(t, traces, 2)
}

func TestNumbersThatAreNotNodesAreRejected(t *testing.T) {
	for _, text := range []string{
		"0.1,1\n1.1,2\n2.1,3", "0.1,1\n0.2,1\n1.1,2\n1.2,2\n2.1,3\n2.2,3", "1,1772409600\n2,1772409600\n1,1772409601\n2,1772409601\n1,1772409602\n2,1772409602",
		"0,10\n1,10\n2,10\n3,11\n4,10\n5,10\n6,10\n7,11", "time,node\n0,10,a\n1,20,a\n2,10,a",
	} {
		_, err := ReadCSV(strings.NewReader(text))
		require.ErrorIs(t, err, ErrTrace, text)
		require.ErrorContains(t, err, "column", text)
	}
}

func TestReadCSV(t *testing.T) {
	day := time.Duration(time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC).UnixNano())
	for name, test := range map[string]struct {
		text string
		want []Trace
		err  string
	}{
		"times":          {"0\n1.5\n3\n", []Trace{{"", []time.Duration{0, 1500 * time.Millisecond, 3 * second}}}, ""},
		"a header":       {"time,node\n0,a\n1,b\n0.5,b\n2,a\n", []Trace{{"a", []time.Duration{0, 2 * second}}, {"b", []time.Duration{second / 2, second}}}, ""},
		"dates":          {"2026-01-02T03:04:05Z\n2026-01-02T03:04:05.25Z\n", []Trace{{"", []time.Duration{day, day + second/4}}}, ""},
		"notes":          {"# by a\n 1\n\n2\n", []Trace{{"", []time.Duration{second, 2 * second}}}, ""},
		"nothing":        {"", nil, "no node has two heartbeats"},
		"one":            {"time\n1\n", nil, "no node has two heartbeats"},
		"a wrong time":   {"1\n2\nthree\n", nil, `line 3: time "three"`},
		"decimal comma":  {"time;node\n0,10;a\n1,20;a\n", []Trace{{"a", []time.Duration{second / 10, 12 * second / 10}}}, ""},
		"milliseconds":   {"\ufeff1767323045000\r\n1767323046000\r\n", []Trace{{"", []time.Duration{day, day + second}}}, ""},
		"node first":     {"a\t40000\na\t40001\n", []Trace{{"a", []time.Duration{40000 * second, 40001 * second}}}, ""},
		"by name":        {"seq,node,time_ms\n1,7,0\n2,7,1000\n", []Trace{{"7", []time.Duration{0, second}}}, ""},
		"ID or decimals": {"0,10\n1,20\n2,10\n", nil, "--node-column 2"},
		"long line":      {strings.Repeat("1", 2<<20), nil, "line 1: longer than 1 MiB"},
		"not a number":   {"1\nNaN\n", nil, "line 2"},
		"no end":         {"1\n+Inf\n", nil, "line 2"},
		"far away":       {"1\n1e300\n", nil, "line 2"},
		"no CSV":         {"1\n\"2\n", nil, "line"},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := ReadCSV(strings.NewReader(test.text))
			if test.err != "" {
				require.ErrorIs(t, err, ErrTrace)
				require.ErrorContains(t, err, test.err)
				return
			}
			require.NoError(t, err)
			require.Equal(t, test.want, got)
		})
	}
	broken := errors.New("broken")
	_, err := ReadCSV(io.MultiReader(strings.NewReader("1\n2\n"), readerOf{broken}))
	require.ErrorIs(t, err, broken)
	require.NotErrorIs(t, err, ErrTrace)
}

type readerOf struct{ err error }

func (r readerOf) Read([]byte) (int, error) { return 0, r.err }

func TestWhatIsWrittenIsRead(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var traces []Trace
		for _, name := range []string{"a", "b,\"c"} {
			trace := Trace{Node: name}
			at := time.Duration(len(traces))
			for range rapid.IntRange(2, 10).Draw(t, "heartbeats") {
				at += time.Duration(rapid.IntRange(1, 1e7).Draw(t, "microseconds")) * time.Microsecond
				trace.Arrivals = append(trace.Arrivals, at.Truncate(time.Microsecond))
			}
			traces = append(traces, trace)
		}
		var text bytes.Buffer
		require.NoError(t, WriteCSV(&text, traces))
		got, err := ReadCSV(&text)
		require.NoError(t, err)
		require.ElementsMatch(t, traces, got)
	})
}

// TestNetwork compares generated traces with their description.
func TestNetwork(t *testing.T) {
	quiet := Network{Interval: second, Duration: time.Hour}
	trace := generate(t, quiet)
	require.Len(t, trace.Arrivals, 3601)
	require.Equal(t, time.Hour, trace.Duration())
	require.Equal(t, second, Interval([]Trace{trace}))

	noisy := Network{Interval: second, Duration: 100 * time.Hour, Jitter: 100 * time.Millisecond, Loss: 0.1, Seed: 1}
	trace = generate(t, noisy)
	require.Equal(t, trace, generate(t, noisy), "the same again")
	require.InEpsilon(t, 0.9*360_000, len(trace.Arrivals), 0.01)
	late := 0.0
	for _, at := range trace.Arrivals {
		late += math.Mod(at.Seconds(), 1)
	}
	require.InDelta(t, 0.1, late/float64(len(trace.Arrivals)), 0.01)
	noisy.Busy = 300 * time.Millisecond
	busy := generate(t, noisy)
	late = 0.0
	for _, at := range busy.Arrivals {
		late += math.Mod(at.Seconds(), 1)
	}
	require.InDelta(t, (0.1+0.3)/2, late/float64(len(busy.Arrivals)), 0.02)
	noisy.Seed = 2
	require.NotEqual(t, trace, generate(t, noisy))

	pausing := generate(t, Network{Interval: second, Duration: 100 * time.Hour, Pauses: 10, Pause: time.Minute, Seed: 1})
	pauses, total := 0, time.Duration(0)
	for i := 1; i < len(pausing.Arrivals); i++ {
		if silence := pausing.Arrivals[i] - pausing.Arrivals[i-1]; silence > 2*second {
			pauses++
			total += silence
		}
	}
	require.InEpsilon(t, 10*100*50/60, pauses, 0.15, "there are none during a pause")
	require.InEpsilon(t, time.Minute, total/time.Duration(pauses), 0.1)
}

func generate(t *testing.T, n Network) Trace {
	trace, err := n.Trace()
	require.NoError(t, err)
	return trace
}

func TestWrongNetworks(t *testing.T) {
	_, err := Network{Interval: -1, Jitter: -1, Loss: 1, Pauses: math.NaN()}.Trace()
	for _, text := range []string{"interval", "jitter", "loss", "pauses"} {
		require.ErrorContains(t, err, text)
	}
	_, err = Network{Interval: second, Duration: time.Hour, Jitter: math.MaxInt64}.Trace()
	require.ErrorContains(t, err, "expected 0 to 24h0m0s")
	_, err = Network{Interval: 1, Duration: time.Hour}.Trace()
	require.ErrorContains(t, err, "expected 2 to 20000000 intervals")
}

// TestMeasure counts by hand: heartbeats after 1, 1, 4 and 1 seconds, and a timeout
// of 2.
func TestMeasure(t *testing.T) {
	m, err := estimate.New(estimate.Fixed{Timeout: 2 * second})
	require.NoError(t, err)
	got := Measure(m, []Trace{{Arrivals: []time.Duration{0, second, 2 * second, 6 * second, 7 * second}}, {}})
	require.Equal(t, quality.Quality{
		Watched: 7 * second, Mistakes: 1, Mistaken: 2 * second,
		Detections: 4, Detecting: 3*1500*time.Millisecond + second/2, Slowest: 2 * second,
	}, got)
}

// TestMeasureIsTheMeter compares crashes at many moments of an interval, told to a
// Meter one by one, with their mean.
func TestMeasureIsTheMeter(t *testing.T) {
	for _, interval := range []time.Duration{second, 5 * second} {
		var m quality.Meter[int]
		for i := range 1000 {
			m.Watch(i, 0)
			if interval > 2*second {
				m.Suspect(i, 2*second, 0)
			}
			m.Crash(i, interval*time.Duration(2*i+1)/2000)
			m.Suspect(i, 2*second, 0)
		}
		require.InDelta(t, m.Quality(0).DetectionTime(), detection(2*second, interval), float64(second/1000))
	}
}

func compare(t *testing.T) []Curve {
	trace := generate(t, Network{Interval: second, Duration: 2 * time.Hour, Jitter: 20 * time.Millisecond, Loss: 0.02, Seed: 1})
	curves, err := Compare(t.Context(), []Trace{trace}, Options{})
	require.NoError(t, err)
	return curves
}

func TestCompare(t *testing.T) {
	curves := compare(t)
	require.Len(t, curves, 4)
	for _, c := range curves {
		require.Greater(t, len(c.Points), 1, c.Name)
		for i := 1; i < len(c.Points); i++ {
			a, b := c.Points[i-1].Quality, c.Points[i].Quality
			require.Greater(t, b.DetectionTime(), a.DetectionTime(), c.Name)
			require.Positive(t, a.Mistakes, "%s: a curve ends with the first point without mistakes", c.Name)
		}
	}
	require.Equal(t, "2.1s", curves[0].Points[10].Label, "the interval is rounded")
	require.Less(t, 10*curves[0].Points[10].Quality.Mistakes, curves[0].Points[8].Quality.Mistakes, "it takes two lost heartbeats, not one")

	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := Compare(ctx, []Trace{{Arrivals: []time.Duration{0, second}}}, Options{})
	require.ErrorIs(t, err, context.Canceled)
	_, err = Compare(t.Context(), []Trace{{Arrivals: []time.Duration{0, 0}}}, Options{})
	require.ErrorContains(t, err, "no interval")
	_, err = Compare(t.Context(), []Trace{{Arrivals: []time.Duration{0, 1000 * time.Hour}}}, Options{})
	require.ErrorIs(t, err, estimate.ErrSettings)
}

// TestPictures reads pictures back: they are XML, nothing is outside of them, and
// they have a marker and its figures for each point.
func TestPictures(t *testing.T) {
	curves := compare(t)
	points := 0
	for _, c := range curves {
		points += len(c.Points)
	}
	for _, theme := range []Theme{Auto, Light, Dark} {
		var text bytes.Buffer
		require.NoError(t, WriteSVG(&text, curves, Picture{Note: "a < b & c", Theme: theme}))
		require.Equal(t, theme == Auto, strings.Contains(text.String(), "prefers-color-scheme: dark"))
		titles, places := 0, 0
		for d := xml.NewDecoder(&text); ; {
			token, err := d.Token()
			if errors.Is(err, io.EOF) {
				break
			}
			require.NoError(t, err)
			element, isElement := token.(xml.StartElement)
			if !isElement {
				continue
			}
			if element.Name.Local == "title" {
				titles++
			}
			attributes := map[string]bool{}
			for _, a := range element.Attr {
				require.False(t, attributes[a.Name.Local], "twice: %s", a.Name.Local)
				attributes[a.Name.Local] = true
				if a.Name.Local == "transform" && strings.HasPrefix(a.Value, "translate(") && !strings.Contains(a.Value, "rotate") {
					places++
				}
			}
		}
		require.Equal(t, points+1, titles)
		require.Equal(t, points+len(curves), places)
	}
}

func TestLabelsDoNotOverlap(t *testing.T) {
	var d drawing
	curves := compare(t)
	require.NoError(t, d.scales(curves))
	for i, c := range curves {
		d.marks(i, c)
	}
	markers := len(d.taken)
	d.label(curves)
	require.Greater(t, len(d.taken), markers+len(curves))
	for i := markers; i < len(d.taken); i++ {
		for k := markers; k < i; k++ {
			a := d.taken[i]
			require.False(t, box{a.x1 + 8, a.y1 + 2, a.x2 - 8, a.y2 - 2}.overlaps(d.taken[k]))
		}
	}
}

func TestScales(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		most := math.Pow(10, rapid.Float64Range(-6, 6).Draw(t, "exponent"))
		s, ticks := linear(most, 0, 100)
		require.GreaterOrEqual(t, len(ticks), 4)
		require.LessOrEqual(t, len(ticks), 12)
		require.InDelta(t, 0, s.at(0), 1e-9)
		require.LessOrEqual(t, s.at(most), 100.0001)
		s, ticks = decades(most/1000, most, 100, 0)
		require.LessOrEqual(t, len(ticks), 5)
		require.InDelta(t, 100, s.at(ticks[0]), 1e-6)
		require.GreaterOrEqual(t, s.at(most), -1e-6)
	})
	require.Equal(t, "0.3", number(0.1+0.2))
}

// TestNothingToDraw: no detection is an error, and no mistake is not.
func TestNothingToDraw(t *testing.T) {
	require.ErrorContains(t, WriteSVG(io.Discard, nil, Picture{}), "nothing to draw")
	trace := generate(t, Network{Interval: second, Duration: time.Hour})
	curves, err := Compare(t.Context(), []Trace{trace}, Options{})
	require.NoError(t, err)
	require.NoError(t, WriteSVG(io.Discard, curves, Picture{}))
	var table bytes.Buffer
	require.NoError(t, WriteTable(&table, curves))
	require.Contains(t, table.String(), "\nTimeout,1.1s,0.600,1.100,0,0.000\n")
}
