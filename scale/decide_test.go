package scale

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func TestTolerance(t *testing.T) {
	for load, replicas := range map[float64]int{500: 5, 899: 9, 900: 10, 1100: 10, 1101: 12, 2000: 20, math.MaxFloat64: 100, math.Inf(1): 10, -1: 10} {
		require.Equal(t, replicas, settled().run(10*time.Minute, Sample{Load: load}), load)
	}
	require.Equal(t, 3, New(0.7, 1, 9).Decide(time.Time{}, History{{Replicas: 1, Load: 2.1}}).Replicas)
}

// The first case is the example of Kubernetes' documentation.
func TestLimits(t *testing.T) {
	limits := []Limit{{Replicas: 4, Per: time.Minute}, {Percent: 10, Per: time.Minute}}
	for _, c := range []struct {
		rules  Rules
		load   float64
		minute []int
	}{
		{Rules{Limits: limits}, 1000, []int{72, 64, 57, 51, 45, 40, 36, 32, 28, 24}},
		{Rules{Limits: limits, Strictest: true}, 1000, []int{76, 72}},
		{Rules{Limits: limits}, 1e6, []int{88, 97, 100}},
		{Rules{Disabled: true}, 1000, []int{80}},
		{Rules{Window: 2 * time.Minute}, 9000, []int{80, 90}},
	} {
		l := settled()
		l.run(10*time.Minute, Sample{Load: 8000})
		l.Up, l.Down = c.rules, c.rules
		for _, replicas := range c.minute {
			require.Equal(t, replicas, l.run(time.Minute, Sample{Load: c.load}), "%+v", c)
		}
	}
}

func TestScaleToZero(t *testing.T) {
	for _, predict := range []Prediction{{}, Predictive(time.Minute)} {
		l := settled()
		l.Min, l.Predict, l.Up.Window = 0, predict, time.Minute
		require.Positive(t, l.run(l.Idle-tick, Sample{}))
		require.Zero(t, l.run(tick, Sample{}))
		require.Zero(t, l.run(3*time.Hour, Sample{}))
		require.Equal(t, 1, l.run(tick, Sample{Load: 0.01}))
	}
}

func TestTrend(t *testing.T) {
	l := settled()
	l.Predict, l.Idle = Prediction{Lead: 20 * tick, Trend: 30 * tick}, 0
	for i := range 41 {
		l.run(tick, Sample{Load: 1000 + 50*float64(i)})
	}
	require.Equal(t, 40, l.Replicas, "3000 now, and 20 times 50 more")
	require.Equal(t, Predicted, l.Rule)
	require.Zero(t, l.Predict.trend(slices.Repeat(History{*l.history.latest()}, 3)), "one moment has no trend")
}

func TestForecastByHand(t *testing.T) {
	at := func(d time.Duration) time.Time { return time.Unix(0, 0).Add(d) }
	p := New(1, 1, 100)
	p.Down.Window, p.Predict = 0, Prediction{Lead: time.Minute, Trend: time.Hour, Deviations: 2}
	h := History{{at(0), 20, 0, 0, 10}, {at(tick), 20, 0, 0, 16}, {at(tick + 1), 20, 0, 1, 0}, {at(2 * tick), 20, 0, 0, 10}}
	require.InDelta(t, 12+2*math.Sqrt(24), p.Predict.trend(h), 1e-9, "a part of the load is left out")
	mean, peak, _ := h.between(at(0), at(time.Hour))
	require.Equal(t, []float64{13, 16}, []float64{mean, peak})
	for current, replicas := range map[int]int{20: 22, 24: 24, 25: 22} { // a fall has its tolerance
		h.latest().Replicas = current
		require.Equal(t, replicas, p.Decide(h.latest().At, h).Replicas)
	}
}

// The unit of load is arbitrary, so a forecast below 1 counts too.
func TestForecastOfAFractionalLoad(t *testing.T) {
	at := func(d time.Duration) time.Time { return time.Unix(0, 0).Add(d) }
	p := New(0.01, 1, 100)
	p.Down.Window, p.Predict = 0, Prediction{Lead: time.Minute, Trend: time.Hour, Deviations: 2}
	h := History{{at(0), 20, 0, 0, 0.1}, {at(tick), 20, 0, 0, 0.16}, {at(2 * tick), 20, 0, 0, 0.1}}
	require.Equal(t, 22, p.Decide(h.latest().At, h).Replicas)
}

func TestABurstThatIsOverIsNotPaidForLong(t *testing.T) {
	l := settled()
	l.Predict = Predictive(time.Minute)
	l.run(time.Hour, Sample{Load: 1000})
	l.run(20*time.Minute, Sample{Load: 6000})
	require.Greater(t, l.run(14*time.Minute, Sample{Load: 1000}), 50, "it may come again")
	require.Equal(t, 13, l.run(6*time.Minute, Sample{Load: 1000}), "a quarter above the load")
	l.Predict.Recent = 0
	require.Greater(t, l.run(time.Minute, Sample{Load: 1000}), 50)
}

func TestRulesAreNamed(t *testing.T) {
	l := settled()
	l.Max = 30
	for _, step := range []struct {
		load float64
		rule Rule
	}{{1000, Tolerated}, {1200, Loaded}, {9000, Limited}, {9000, Bounded}, {0, Stabilized}} {
		l.run(tick, Sample{Load: step.load})
		require.Equal(t, step.rule, l.Rule, l.Why)
	}
	l.run(time.Hour, Sample{})
	require.Equal(t, Bounded, l.Rule)
	l.Replicas = 20 // by an operator
	require.Equal(t, 20, l.run(time.Minute, Sample{}))
	require.Equal(t, Starting, l.Rule)
	l.Min = 0
	l.run(time.Hour, Sample{Load: 1})
	l.run(10*time.Minute, Sample{})
	require.Equal(t, NotIdle, l.Rule)
}

func TestDailyPattern(t *testing.T) {
	p := New(100, 0, 100)
	p.Predict, p.Up.Limits = Predictive(3*time.Minute), nil
	for days, replicas := range map[string]int{"x": 0, "xx": 8, "x.": 0, "x.x": 8, "..x": 0} {
		var h History
		for minute := range len(days)*1440 + 539 { // until 8:58
			s := Sample{At: time.Unix(int64(60*minute), 0)}
			if minute%1440/60 == 9 && days[minute/1440] == 'x' {
				s.Load = 800
			}
			h = append(p.Trim(h), s)
		}
		require.Equal(t, replicas, p.Decide(h.latest().At, h).Replicas, days)
		require.Zero(t, p.Decide(h.latest().At.Add(-2*time.Minute), h).Replicas, "too early")
	}
}

// Each rule says why, with the figures that it has used.
func TestReasons(t *testing.T) {
	l := settled()
	says := func(d Decision, rule Rule, why string) {
		t.Helper()
		require.Equal(t, Decision{d.Replicas, rule, why}, d)
	}
	after := func(d time.Duration, s Sample) Decision { l.run(d, s); return l.Decision }
	says(l.Decide(l.now, nil), NoData, "Use the maximum of 100, because there is no sample of the current replica count.")
	says(l.Decide(l.now.Add(-time.Hour), l.history), NoData, "Stay at 10, because all samples are in the future.")
	says(l.Decide(l.now.Add(time.Hour), l.history), NoData, "Stay at 10, because the latest sample is 1h0m0s old, too stale to scale down.")
	says(l.Decide(l.now, l.history[len(l.history)-1:]), Tolerated, "Stay at 10, because a load of 1000 is within tolerance at 100 per replica.")
	says(l.Decide(l.now, History{{At: l.now, Replicas: 9}}), ShortHistory,
		"Stay at 9, because the samples of the last 5m0s are incomplete or have a gap longer than 1m30s.")
	says(l.Decide(l.now, History{{At: l.now, Missing: 1, Load: 500}}), Bounded, "Go from 0 to 1, because that is the minimum.")
	says(after(tick, Sample{Load: 1000, Starting: 1}), Tolerated, "Stay at 10, because a load of 1000 is within tolerance at 100 per replica, with 1 starting and 0 without a metric.")
	says(after(tick, Sample{Missing: 10}), NoData, "Stay at 10, because no ready replica has reported its load.")
	says(after(tick, Sample{Load: 1234.5, Missing: 1}), Loaded, "Go from 10 to 13, because a load of 1235 needs that many at 100 per replica, with 0 starting and 1 without a metric.")
	says(after(6*time.Minute, Sample{Starting: 1}), Starting, "Stay at 13, because new replicas are still starting.")
	says(after(time.Hour, Sample{Load: 12.34}), Tolerated, "Stay at 1, because a load of 12.3 is within tolerance at 100 per replica.")
	l.Min = 0
	says(after(l.Idle-tick, Sample{}), NotIdle, "Stay at 1, because there is no load, but the service is not known to have been idle for 15m0s.")
	says(after(tick, Sample{}), Loaded, "Go from 1 to 0, because there was no load for 15m0s.")
	l.Up.Disabled = true
	says(after(tick, Sample{Load: 5}), NotIdle, "Go from 0 to 1, because there is a load of 5.")
	l.Predict = Predictive(tick)
	says(after(3*time.Hour, Sample{Load: 95}), Tolerated, "Stay at 1, because a load of 95 is within tolerance at 100 per replica.")
}

// A rule that only holds a change back must not read as the reason for that change.
func TestAReasonExplainsTheDirectionTaken(t *testing.T) {
	window := Rules{Window: time.Second}
	slow := Rules{Limits: []Limit{{Replicas: 1, Per: time.Second}}}
	for _, c := range []struct {
		policy        Policy
		earlier, load float64
		age           time.Duration
		why           string
	}{
		{Policy{Down: window}, 80, 50, 0, "Go from 9 to 8, because no sample in the last 1s needed more."},
		{Policy{Down: window}, 90, 50, 0, "Stay at 9, because a sample in the last 1s does not allow fewer."},
		{Policy{Up: window}, 120, 150, 0, "Go from 9 to 12, because every sample in the last 1s needed at least that many."},
		{Policy{Up: window}, 90, 150, 0, "Stay at 9, because more replicas were not needed throughout the last 1s."},
		{Policy{Down: slow}, 50, 50, 0, "Go from 9 to 8, because the load calls for 5, but the scale-down rate limit does not allow that yet."},
		{Policy{}, 90, 150, time.Hour, "Go from 9 to 15, because a load of 150 needs that many at 10 per replica, although the latest sample is 1h0m0s old."},
		{Policy{Min: 3}, 10, 10, 0, "Go from 9 to 3, because 1 would be enough, but the minimum is 3."},
		{Policy{Idle: time.Hour}, 0, 0, 0, "Go from 9 to 1, because there is no load, but the service is not known to have been idle for 1h0m0s."},
	} {
		p := c.policy
		p.Target, p.Max, p.MaxAge = 10, 100, time.Minute
		history := History{
			{At: time.UnixMilli(0), Replicas: 9, Load: c.earlier},
			{At: time.UnixMilli(1500), Replicas: 9, Load: c.earlier},
			{At: time.UnixMilli(2000), Replicas: 9, Load: c.load},
		}
		require.Equal(t, c.why, p.Decide(history.latest().At.Add(c.age), history).Why)
	}
}

func TestPercentagesAreExact(t *testing.T) {
	require.Equal(t, 2000, New(1, 1, 9999).Decide(time.Time{}, History{{Replicas: 1000, Load: 5000}}).Replicas)
}

func TestADayWithHalfOfTheSamplesIsLeftOut(t *testing.T) {
	p, at := Predictive(time.Minute), func(days, minutes time.Duration) time.Time {
		return time.Unix(0, 0).Add(days*day + minutes*time.Minute)
	}
	h := History{
		{At: at(0, 0), Load: 10}, {At: at(0, 1), Load: 40}, {At: at(1, 0), Load: 10}, {At: at(1, 1), Load: 30},
		{At: at(2, 1), Load: 1}, {At: at(3, 0), Load: 90}, {At: at(4, 0), Load: 10}, {At: at(4, 1), Load: 50}, {At: at(5, 0), Load: 5},
	}
	require.InDelta(t, 5+30, p.daily(h), 1e-9, "the median of 30, 20 and 40")
}

func TestWithoutAValidPolicyOrASample(t *testing.T) {
	p := Policy{Min: -1, Up: Rules{Tolerance: 1, Limits: []Limit{{1, 1, 1}}}, Down: Rules{Window: -1}, Predict: Prediction{Lead: 1, Recent: -1, Days: 99}}
	for _, field := range []string{"Target", "Min", "Max", "MaxAge", "Up.Tolerance", "Up.Limits", "Down.Window", "Predict.Trend", "Predict.Recent", "Predict.Days"} {
		require.ErrorContains(t, p.Validate(), field+" is ")
	}
	for _, l := range []Limit{{Replicas: 1}, {Per: 1}, {Percent: -1, Per: 1}, {Replicas: math.MaxInt, Per: 1}} {
		p.Down.Limits = []Limit{l}
		require.ErrorContains(t, p.Validate(), "Down.Limits")
	}
	d := p.Decide(time.Time{}, History{{Replicas: 7}})
	require.Equal(t, 7, d.Replicas)
	require.Equal(t, Invalid, d.Rule)
	require.Equal(t, 9, New(1, 1, 9).Decide(time.Time{}, nil).Replicas)
}

// anyHistory checks what holds for every policy and history, even a senseless one.
func anyHistory(t *rapid.T) {
	upTo := func(n int) int { return rapid.IntRange(0, n).Draw(t, "number") }
	ticks := func() time.Duration { return time.Duration(upTo(4)) * tick }
	rules := func() Rules {
		limits := []Limit{{Replicas: 1 + upTo(4), Per: tick + ticks()}, {Percent: 1 + upTo(200), Per: tick + ticks()}}
		return Rules{Tolerance: float64(upTo(5)) / 10, Window: ticks(), Limits: limits[:upTo(2)], Strictest: upTo(1) == 1}
	}
	p := Policy{Target: 2, Min: upTo(2), Max: 20 - upTo(18), Up: rules(), Down: rules(), Idle: ticks(), MaxAge: 3 * tick, StartTimeout: ticks()}
	var h History
	var now time.Time
	for range 1 + upTo(20) {
		now = now.Add(ticks())
		s := Sample{now, upTo(22), upTo(1), upTo(1), float64(upTo(50))}
		if upTo(9) == 7 {
			odd := rapid.Int()
			s = Sample{now, odd.Draw(t, "replicas"), odd.Draw(t, "starting"), odd.Draw(t, "missing"), math.Float64frombits(rapid.Uint64().Draw(t, "load"))}
		}
		h = append(h, s)
	}
	reactive := p.Decide(now, h)
	if more := slices.Clone(h); h.latest().known() {
		more.latest().Load += float64(upTo(20))
		require.GreaterOrEqual(t, p.Decide(now, more).Replicas, reactive.Replicas, "more load never means fewer replicas")
	}
	p.Predict = Prediction{Lead: ticks(), Trend: tick + 2*ticks(), Deviations: float64(upTo(2)), Recent: ticks(), Days: upTo(1)}
	d := p.Decide(now, h)
	require.GreaterOrEqual(t, d.Replicas, reactive.Replicas, "prediction only adds")
	require.Equal(t, d, p.Decide(now, p.Trim(h)), "Trim keeps what matters")
	require.Equal(t, d, p.Decide(now, append(h, Sample{At: now.Add(1), Load: 1e6})), "the future is not seen")
	require.GreaterOrEqual(t, p.Decide(now.Add(time.Hour), h).Replicas, d.Replicas, "silence removes nothing")
	for _, d := range []Decision{reactive, d, p.Decide(now, rapid.Permutation(h).Draw(t, "disorder"))} {
		require.Equal(t, min(max(d.Replicas, p.Min), p.Max), d.Replicas)
		require.Regexp(t, `^(Stay at|Go from -?\d+ to) \d+, because [^\n%]+\.$`, d.Why)
	}
}

func TestAnyHistory(t *testing.T) { rapid.Check(t, anyHistory) }

// FuzzDecide takes any bytes as a policy and a history.
func FuzzDecide(f *testing.F) {
	f.Add(slices.Repeat([]byte("any bytes"), 1000))
	f.Fuzz(rapid.MakeFuzz(anyHistory))
}
