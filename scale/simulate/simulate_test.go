package simulate_test

import (
	"context"
	"encoding/xml"
	"flag"
	"fmt"
	"math"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/scale"
	"github.com/tenet-go/tenet/scale/simulate"
	"github.com/tenet-go/tenet/scale/trace"
)

func service(apart time.Duration, loads ...float64) *simulate.Service {
	s := &simulate.Service{Capacity: 10, Startup: 2 * time.Minute, Every: time.Minute, Initial: 1}
	for i, load := range loads {
		s.Demand = append(s.Demand, trace.Point{At: time.Unix(0, 0).UTC().Add(time.Duration(i) * apart), Load: load})
	}
	return s
}

func TestARunByHand(t *testing.T) {
	// The load triples at 2:30. Replicas are added at 3:00 and 4:00, and serve at
	// 5:00 and 6:00.
	s, p := service(150*time.Second, 10, 30, 30, math.NaN()), scale.New(10, 1, 9)
	r, err := s.Run(t.Context(), p)
	require.NoError(t, err)
	require.Len(t, r.Changes, 2)
	require.Equal(t, 210*time.Second, r.Under)
	require.InDelta(t, 3*1+2+6*3, 60*r.Cost, 1e-9)
	require.InDelta(t, (2.5*20+10)/(2.5*10+5*30), r.Unserved, 1e-9)

	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err = s.Run(ctx, p)
	require.ErrorIs(t, err, context.Canceled)
	_, err = s.Run(t.Context(), scale.Policy{})
	require.ErrorContains(t, err, "Target is 0")
}

// With a metric in each tick, and without its wait for starting replicas, a policy
// decides exactly as an HPA with a behavior field does.
func TestPolicyAgreesWithHPA(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		p := scale.New(10, rapid.IntRange(1, 3).Draw(t, "min"), 30)
		p.Down.Window, p.StartTimeout = time.Duration(rapid.IntRange(0, 60).Draw(t, "window"))*time.Second, 0
		p.Request = rapid.SampledFrom([]float64{0, 5, 14, 40}).Draw(t, "request")
		hpa := &simulate.HPA{Target: p.Target, Min: p.Min, Max: p.Max, Window: p.Down.Window, Request: p.Request, Behavior: true}
		s, h := scale.Sample{Replicas: 10}, scale.History{}
		for range 50 {
			s.At = s.At.Add(time.Duration(rapid.IntRange(5, 30).Draw(t, "seconds")) * time.Second)
			s.Starting = rapid.IntRange(0, s.Replicas-1).Draw(t, "starting")
			s.Missing = rapid.IntRange(0, s.Replicas-1-s.Starting).Draw(t, "missing")
			s.Load = float64(rapid.IntRange(0, 400).Draw(t, "load"))
			h = append(h, s)
			d := p.Decide(s.At, h)
			require.Equal(t, hpa.Decide(s.At, h).Replicas, d.Replicas, d.Why)
			s.Replicas = d.Replicas
		}
	})
}

func TestHPA(t *testing.T) {
	for name, c := range map[string]struct {
		hpa   simulate.HPA
		first scale.Sample
		later float64 // the load of the further samples
		want  []int
	}{
		"up to max(2n, 4)":              {simulate.HPA{}, scale.Sample{Replicas: 1, Load: 900}, 900, []int{4, 8, 16}},
		"up by 100% or 4 with behavior": {simulate.HPA{Behavior: true}, scale.Sample{Replicas: 1, Load: 900}, 900, []int{5, 10, 20}},
		"a past peak still raises":      {simulate.HPA{Window: time.Minute}, scale.Sample{Replicas: 1, Load: 100}, 10, []int{4, 8, 10}},
		"but not with behavior":         {simulate.HPA{Window: time.Minute, Behavior: true}, scale.Sample{Replicas: 1, Load: 100}, 10, []int{5, 5}},
		"silent pods at the target":     {simulate.HPA{}, scale.Sample{Replicas: 10, Missing: 3, Load: 10}, 0, []int{4}},
		"silent pods at their request":  {simulate.HPA{Request: 20}, scale.Sample{Replicas: 10, Missing: 3, Load: 10}, 0, []int{7}},
		"which is no reason for a rise": {simulate.HPA{Request: 50}, scale.Sample{Replicas: 10, Missing: 3, Load: 10}, 0, []int{10}},
		"a target above the request":    {simulate.HPA{Request: 5}, scale.Sample{Replicas: 10, Missing: 3, Load: 10}, 0, []int{4}},
	} {
		h, s := c.hpa, c.first
		h.Target, h.Max = 10, 100
		for _, want := range c.want {
			require.Equal(t, want, h.Decide(s.At, scale.History{s}).Replicas, name)
			s = scale.Sample{At: s.At.Add(15 * time.Second), Replicas: want, Load: c.later}
		}
	}
}

func TestPicturesAreWellFormed(t *testing.T) {
	for _, s := range []*simulate.Service{service(time.Minute, 0, 0), service(12*time.Hour, 1e9, math.NaN(), 1e-9)} {
		r, err := s.Compare(t.Context(), "reactive", scale.New(7, 0, 9))
		require.NoError(t, err)
		for _, last := range []time.Duration{0, 1, math.MaxInt64} {
			var b strings.Builder
			require.NoError(t, s.WriteSVG(&b, "a<b&\x01", []*simulate.Result{r, r}, last))
			var svg struct {
				Panels []struct{} `xml:"g"`
			}
			require.NoError(t, xml.Unmarshal([]byte(b.String()), &svg))
			require.Len(t, svg.Panels, 2)
			require.NotRegexp(t, "NaN|Inf|%!", b.String())
		}
	}
}

var report = flag.Bool("report", false, "print and check the table of bench/scale/README.md")

// TestFewerMinutesAtNoMoreCost replays each public trace with a decision each
// minute, or with -report each 15 seconds as tenet scale simulate does.
func TestFewerMinutesAtNoMoreCost(t *testing.T) {
	if !*report {
		sample.Deep(t)
	}
	for _, name := range []string{"nasa", "elb", "tweets", "taxi"} {
		text, err := os.ReadFile("testdata/" + name + ".csv")
		require.NoError(t, err)
		demand, err := trace.Read(strings.NewReader(string(text)), trace.Options{})
		require.NoError(t, err)
		s := &simulate.Service{Demand: demand, Capacity: demand.Peak() / 40, Startup: 2 * time.Minute, Every: 15 * time.Second}
		if !*report {
			s.Every = time.Minute
		}
		p := scale.New(s.Capacity*70/100, 1, 1000)
		p.Predict, s.Initial = scale.Predictive(s.Startup+s.Every), int(math.Ceil(demand[0].Load/p.Target))
		hpa, err := s.Compare(t.Context(), "hpa", p)
		require.NoError(t, err)
		ours, err := s.Compare(t.Context(), "same-cost", p)
		require.NoError(t, err)
		if *report {
			checkRow(t, name, s, p, hpa, ours)
		}
		require.LessOrEqual(t, ours.Cost, hpa.Cost, name)
		require.Less(t, ours.Under, hpa.Under, name)
	}
}

func checkRow(t *testing.T, name string, s *simulate.Service, p scale.Policy, hpa, ours *simulate.Result) {
	tuned, window := hpa, p.Down.Window
	for _, minutes := range []time.Duration{10, 15, 30, 60, 120} {
		r, err := s.AtCost(t.Context(), hpa.Cost, p.Target, func(target float64) simulate.Scaler {
			return &simulate.HPA{Target: target, Min: p.Min, Max: p.Max, Window: minutes * time.Minute}
		})
		require.NoError(t, err)
		if r.Cost <= hpa.Cost && r.Under < tuned.Under {
			tuned, window = r, minutes*time.Minute
		}
	}
	plain, err := s.Compare(t.Context(), "predictive", p)
	require.NoError(t, err)
	cell := func(r *simulate.Result) string { return fmt.Sprintf("%.0f min, %.0f h", r.Under.Minutes(), r.Cost) }
	row := fmt.Sprintf("| %s | %s | %s | **%s** (%.0f%%) | %s (%.0f min) | %d, %d |",
		name, cell(hpa), cell(plain), cell(ours), 100*ours.Target/s.Capacity, cell(tuned), window.Minutes(), len(hpa.Changes), len(ours.Changes))
	fmt.Println(row)
	page, err := os.ReadFile("../../bench/scale/README.md")
	require.NoError(t, err)
	require.Contains(t, string(page), row)
}

func TestLastLoadIsNotHeldAsLongAsAGap(t *testing.T) {
	demand, err := trace.Read(strings.NewReader("minute,load\n0,5\n5,6\n10,6\n1450,700"), trace.Options{})
	require.NoError(t, err)
	require.Equal(t, 1455*time.Minute, (&simulate.Service{Demand: demand}).Length())
}

func TestCachedForecastsChangeNothing(t *testing.T) {
	demand, err := trace.Read(strings.NewReader("hour,load\n0,0\n5,600\n9,\n10,0\n29,900\n34,0\n53,700\n60,50"), trace.Options{})
	require.NoError(t, err)
	s := &simulate.Service{Demand: demand, Capacity: 100, Startup: 20 * time.Minute, Every: 10 * time.Minute, Initial: 1}
	for _, least := range []int{0, 1} {
		p := scale.New(70, least, 50)
		p.Predict, p.MaxAge = scale.Predictive(30*time.Minute), time.Hour
		hpa, err := s.Compare(t.Context(), "hpa", p)
		require.NoError(t, err)
		got, err := s.Compare(t.Context(), "same-cost", p)
		require.NoError(t, err)
		want, err := s.AtCost(t.Context(), hpa.Cost, p.Target, func(target float64) simulate.Scaler { p.Target = target; return p })
		require.NoError(t, err)
		require.Equal(t, want.Changes, got.Changes)
	}
}
