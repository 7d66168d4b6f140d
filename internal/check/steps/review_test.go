//go:build extended

package steps

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/plain"
)

func TestReview(t *testing.T) {
	// bounded has a liveness property in the systems that live selects.
	bounded := func(live func(choose func(int) int) bool) Target {
		return Target{Timeouts: 10, System: func(choose func(int) int) (*explore.System, error) {
			if live(choose) {
				return dawdlers(1), nil
			}
			return plain.System[dawdler](1), nil
		}}
	}
	safety := plain.System[dawdler](1)
	requesting := targetOf(safety, 10)
	requesting.NewRequests = func(*explore.World) []explore.Offer { return nil }
	named := func(election, leader string) Target {
		target := voters
		target.ElectionTimer = election
		target.LeaderTimer = leader
		return target
	}
	timerless := targetOf(callers(explore.Once), 0)
	timerless.LeaderTimer = "leader"

	for name, c := range map[string]struct {
		target       Target
		err, warning string
	}{
		"no bound":                {target: targetOf(safety, 0)},
		"no calm phase":           {target: targetOf(safety, -1)},
		"a bound for a property":  {target: targetOf(dawdlers(1), 10)},
		"a bound for requests":    {target: requesting},
		"a bound for nothing":     {target: targetOf(safety, 10), err: "add an Eventually property"},
		"no choice has liveness":  {target: bounded(func(c func(int) int) bool { return c(6)+c(4) < 0 }), err: "Timeouts 10"},
		"one choice has liveness": {target: bounded(func(c func(int) int) bool { return c(2) == 1 && c(3) == 2 })},
		"half of many choices":    {target: bounded(func(c func(int) int) bool { return c(256)+c(256) > 255 })},
		"too many choices to try": {target: bounded(func(c func(int) int) bool { return c(256)+c(256) < 0 }), warning: "nothing had to happen"},
		"the timers are right":    {target: named("election", "leader")},
		"a wrong ElectionTimer":   {target: named("ballot", ""), warning: `ElectionTimer is "ballot"`},
		"a wrong LeaderTimer":     {target: named("election", "lead"), warning: `such as ["election" "leader"]`},
		"no timer at all":         {target: timerless, warning: "they have set none"},
		"Run has the error":       {target: Target{Timeouts: 10}},
	} {
		t.Run(name, func(t *testing.T) {
			warnings, err := c.target.Review()
			if c.err != "" {
				require.ErrorContains(t, err, c.err)
				return
			}
			require.NoError(t, err)
			if c.warning == "" {
				require.Empty(t, warnings)
				return
			}
			require.Len(t, warnings, 1)
			require.Contains(t, warnings[0], c.warning)
		})
	}
}
