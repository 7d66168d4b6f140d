package simulate

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/tenet-go/tenet/scale"
)

// Policies returns the names that [Service.Compare] accepts:
//
//   - hpa: [HPA] with the target, bounds and window of the policy, and no behavior;
//   - reactive: the policy without prediction;
//   - predictive: the unchanged policy;
//   - same-cost: the policy with a target at which it costs no more than hpa.
func Policies() []string { return []string{"hpa", "reactive", "predictive", "same-cost"} }

// Compare runs the named variant of p. See [Policies].
func (s *Service) Compare(ctx context.Context, name string, p scale.Policy) (*Result, error) {
	if err := p.Validate(); err != nil {
		return nil, err
	}
	var scaler Scaler = &p
	switch name {
	case "hpa", "same-cost":
		scaler = &HPA{Target: p.Target, Min: p.Min, Max: p.Max, Window: p.Down.Window, Request: p.Request}
	case "reactive":
		p.Predict = scale.Prediction{}
	case "predictive":
	default:
		return nil, fmt.Errorf("policy %q: expected one of %s", name, strings.Join(Policies(), ", "))
	}
	r, err := s.Run(ctx, scaler)
	if err != nil {
		return nil, err
	}
	r.Target = p.Target
	if name == "same-cost" {
		shared := &cached{p, map[int]scale.Forecast{}}
		scaler := func(target float64) Scaler {
			if shared.Target = target; p.Min == 0 || s.Initial == 0 {
				return shared.Policy
			}
			return shared
		}
		if r, err = s.AtCost(ctx, r.Cost, p.Target, scaler); err != nil {
			return nil, err
		}
	}
	r.Name = name
	return r, nil
}

// cached is a policy that computes the forecast of each step once for all its
// runs. While a replica is ready, the samples have the whole load, so the
// forecast does not depend on the target.
type cached struct {
	scale.Policy
	forecasts map[int]scale.Forecast // by the length of the history
}

func (c *cached) Decide(now time.Time, history scale.History) scale.Decision {
	return c.DecideWith(now, history, func(h scale.History) scale.Forecast {
		f, ok := c.forecasts[len(h)]
		if !ok {
			f = c.Predict.Forecast(h)
			c.forecasts[len(h)] = f
		}
		return f
	})
}

// AtCost raises a target until the scaler costs no more than cost, and returns
// that run. Any scaler is under capacity less often if it spends more, so only
// runs of equal cost are comparable. The search bisects by cost alone, in steps
// of 1%, up to 3.5 times the target. If that still costs more, it returns that
// run.
func (s *Service) AtCost(ctx context.Context, cost, target float64, scaler func(target float64) Scaler) (*Result, error) {
	var best *Result
	for low, high := 100, 350; low <= high; {
		percent := (low + high) / 2
		tried := target * float64(percent) / 100
		r, err := s.Run(ctx, scaler(tried))
		if err != nil {
			return nil, err
		}
		r.Target = tried
		if r.Cost <= cost {
			high = percent - 1
		} else {
			low = percent + 1
		}
		if r.Cost <= cost || best == nil || best.Cost > cost {
			best = r
		}
	}
	return best, nil
}
