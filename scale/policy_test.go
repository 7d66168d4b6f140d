package scale

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// The defaults are those of the HPA's behavior field, and of docs/build/scale.md.
func TestDefaults(t *testing.T) {
	require.Equal(t, Policy{
		Target: 7, Min: 2, Max: 9, Idle: 15 * time.Minute, MaxAge: 90 * time.Second, StartTimeout: 10 * time.Minute,
		Up:   Rules{Tolerance: 0.1, Limits: []Limit{{Percent: 100, Per: tick}, {Replicas: 4, Per: tick}}},
		Down: Rules{Tolerance: 0.1, Window: 5 * time.Minute},
	}, New(7, 2, 9))
	require.Equal(t, Prediction{Lead: tick, Trend: 2 * time.Hour, Deviations: 1.5, Recent: 15 * time.Minute, Days: 7}, Predictive(tick))
}

func TestEachSettingAtItsEdges(t *testing.T) {
	check := func(field string, set func(p *Policy, to int), good, bad []int) {
		for _, to := range slices.Concat(good, bad) {
			p := New(1, 0, 9)
			p.Predict = Predictive(tick)
			if set(&p, to); slices.Contains(good, to) {
				require.NoError(t, p.Validate(), "%s: %d", field, to)
			} else {
				require.ErrorContains(t, p.Validate(), field+" is ", to)
			}
		}
	}
	seconds := func(n int) time.Duration { return time.Duration(n) * time.Second }
	check("Target", func(p *Policy, to int) { p.Target = float64(to) / 10 }, []int{1}, []int{0})
	check("Request", func(p *Policy, to int) { p.Request = float64(to) / 10 }, []int{0, 1}, []int{-1})
	check("Min", func(p *Policy, to int) { p.Min = to }, []int{0, 9}, []int{-1})
	check("Max", func(p *Policy, to int) { p.Max = to }, []int{1, MaxReplicas}, []int{0, MaxReplicas + 1})
	check("Max", func(p *Policy, to int) { p.Min, p.Max = 3, to }, []int{3}, []int{2})
	check("Idle", func(p *Policy, to int) { p.Idle = time.Duration(to) }, []int{0}, []int{-1})
	check("MaxAge", func(p *Policy, to int) { p.MaxAge = time.Duration(to) }, []int{1}, []int{0})
	check("StartTimeout", func(p *Policy, to int) { p.StartTimeout = time.Duration(to) }, []int{0}, []int{-1})
	check("Tolerance", func(p *Policy, to int) { p.Up.Tolerance = float64(to) / 100 }, []int{0, 99}, []int{-1, 100})
	check("Window", func(p *Policy, to int) { p.Up.Window = time.Duration(to) }, []int{0}, []int{-1})
	check("Limits", func(p *Policy, to int) { p.Up.Limits[0].Percent = to }, []int{1, MaxReplicas}, []int{0, MaxReplicas + 1})
	check("Limits", func(p *Policy, to int) { p.Up.Limits[0].Per = time.Duration(to) }, []int{1}, []int{0})
	check("Lead", func(p *Policy, to int) { p.Predict.Lead = seconds(to) }, []int{0, 86400}, []int{-1, 86401})
	check("Trend", func(p *Policy, to int) { p.Predict.Trend = seconds(to) }, []int{1, 86400}, []int{0, 86401})
	check("Deviations", func(p *Policy, to int) { p.Predict.Deviations = float64(to) / 10 }, []int{0}, []int{-1})
	check("Recent", func(p *Policy, to int) { p.Predict.Recent = time.Duration(to) }, []int{0}, []int{-1})
	check("Days", func(p *Policy, to int) { p.Predict.Days = to }, []int{0, 28}, []int{-1, 29})
}
