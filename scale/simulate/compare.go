package simulate

import (
	"context"
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/scale"
)

// Policies returns the names that [Service.Compare] knows:
//
//   - hpa: [HPA] with the target, bounds and window of the policy, and no behavior;
//   - reactive: the policy without prediction;
//   - predictive: the policy as it is;
//   - same-cost: the policy with a target at which it costs no more than hpa.
func Policies() []string { return []string{"hpa", "reactive", "predictive", "same-cost"} }

// Compare runs the variant of p that has a name of [Policies].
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
		if r, err = s.AtCost(ctx, r.Cost, p.Target, func(target float64) Scaler { p.Target = target; return p }); err != nil {
			return nil, err
		}
	}
	r.Name = name
	return r, nil
}

// AtCost raises a target until the scaler costs no more than cost, and returns
// that run. Any scaler is short less often if it spends more, so only runs of equal
// cost can be compared. The search looks at the cost alone, and bisects in steps
// of 1% up to 3.5 times the target. If that is still too dear, it returns that run.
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
