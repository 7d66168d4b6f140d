package scaletest

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/digits"
	"github.com/tenet-go/tenet/scale"
	"github.com/tenet-go/tenet/scale/simulate"
	"github.com/tenet-go/tenet/scale/trace"
)

const (
	days         = 3 // of a run: the third has a daily pattern
	every        = time.Minute
	mostReplicas = 30
)

// simulated is the policy of the simulation, with prediction and scale to zero.
func simulated() scale.Policy {
	p := scale.New(70, 0, mostReplicas)
	p.Predict = scale.Predictive(3 * every)
	return p
}

// demand draws a load with noise, bursts, nights without load, and gaps in which
// no metric arrives.
func demand(random *rand.Rand) trace.Trace {
	var all trace.Trace
	for at := time.Duration(0); at < days*24*time.Hour; {
		load := max(0, 600-1000*math.Cos(2*math.Pi*at.Hours()/24)) * (0.8 + 0.4*random.Float64())
		switch random.IntN(40) {
		case 0:
			load = math.NaN()
		case 1:
			load += 1500
		}
		all = append(all, trace.Point{At: time.Unix(0, 0).Add(at), Load: load})
		at += every * time.Duration(1+random.IntN(8))
	}
	return all
}

// simulation lets a scaler follow drawn loads, and judges each decision.
func simulation(ctx context.Context, o evidence.Options, scaler simulate.Scaler) evidence.Rung {
	runs := o.Count(evidence.Amount{Default: 8, Deep: 2000})
	rules, decisions, restarts := map[scale.Rule]int{}, 0, 0
	for run := range runs {
		o.Say("simulated loads: %d of %d runs", run, runs)
		seed := o.Seed + uint64(run)
		w := &watched{Scaler: scaler, policy: simulated(), random: rand.New(rand.NewPCG(seed, 0)), rules: rules}
		s := simulate.Service{Demand: demand(w.random), Capacity: 100, Startup: 2 * every, Every: every, Initial: 1}
		r, err := s.Run(ctx, w)
		if ctx.Err() != nil {
			return evidence.Rung{Outcome: evidence.Undecided, Result: "interrupted"}
		}
		if err == nil && !w.slept {
			w.wrong = cmp.Or(w.wrong, fmt.Errorf("the service never scales to zero in %d nights", days))
		}
		if err := cmp.Or(w.wrong, err); err != nil {
			return evidence.Rung{Outcome: evidence.Violated, Result: fmt.Sprintf("seed %d: %v", seed, err)}
		}
		decisions, restarts = decisions+len(r.Steps), restarts+w.restarts
	}
	return evidence.Rung{
		Outcome: evidence.Holds, Figures: evidence.Figures{"runs": runs, "decisions": decisions, "restarts": restarts, "rules": rules, "seed": o.Seed},
		Result: fmt.Sprintf("%s runs of %d days from seed %d with bursts, idle nights, gaps and %d restarts: %s decisions by %d rules keep bounds, rates and windows, and follow the load",
			digits.Grouped(runs), days, o.Seed, restarts, digits.Grouped(decisions), len(rules)),
	}
}

// watched is a scaler that sometimes restarts without its samples.
type watched struct {
	simulate.Scaler
	policy scale.Policy
	random *rand.Rand

	lost, restarts int // samples, and how often
	rules          map[scale.Rule]int
	slept          bool
	wrong          error // the first
}

func (w *watched) Decide(now time.Time, all scale.History) scale.Decision {
	if w.random.IntN(len(all)+5000) < 2 {
		w.lost, w.restarts = len(all)-1, w.restarts+1
	}
	h := w.policy.Trim(all[w.lost:])
	d := w.Scaler.Decide(now, h)
	w.rules[d.Rule]++
	w.slept = w.slept || d.Replicas == 0
	if broken := w.judge(h, d.Replicas); broken != "" && w.wrong == nil {
		w.wrong = fmt.Errorf("decision %d %s: %s", len(all), broken, d.Why)
	}
	return d
}

// judge says what is wrong with a decision for n replicas, or returns "".
func (w *watched) judge(h scale.History, n int) string {
	s, window := h[len(h)-1], int(w.policy.Down.Window/every)
	highest := min(max(2*s.Replicas, s.Replicas+4), mostReplicas)
	switch {
	case n > highest:
		return "exceeds the maximum or the rate limit"
	case s.Load > 1.11*w.policy.Target*float64(s.Replicas) && n < min(w.needed(s), highest):
		return "does not follow a rise of the load"
	case n >= s.Replicas:
		return ""
	case len(h) <= window:
		return "removes replicas within a window after a restart"
	}
	for _, s := range h[len(h)-window:] {
		if math.IsNaN(s.Load) || n < min(w.needed(s), s.Replicas) {
			return "removes replicas that a sample of the window may need"
		}
	}
	return ""
}

func (w *watched) needed(s scale.Sample) int { return int(math.Ceil(s.Load/w.policy.Target - 1e-6)) }
