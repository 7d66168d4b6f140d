//go:build extended

package eval

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/datum"
)

func TestStepsAgreeWithNext(t *testing.T) {
	p, s := steps(t)
	require.ElementsMatch(t, []string{"Next", "Change", "Deposit", "Withdraw", "Open", "Check", "Close"}, s.Names())
	e, judge := p.Evaluator(Host{}), s.Judge(Host{})
	seen := []State{}
	add := func(x State) {
		for _, known := range seen {
			same := true
			for i := range x {
				same = same && datum.Equal(known[i], x[i])
			}
			if same {
				return
			}
		}
		seen = append(seen, append(State(nil), x...))
	}
	require.NoError(t, e.Initial(func(x State) bool { add(x); return true }))
	require.Len(t, seen, 2)
	for _, x := range seen {
		require.True(t, judge.Holds(s.Initial(), x, nil))
	}
	type edge struct {
		action   int
		from, to int
	}
	taken := map[edge]bool{}
	for at := 0; at < len(seen) && at < 40; at++ {
		var found []State
		var actions []int
		require.NoError(t, e.Next(seen[at], func(action int, next State) bool {
			found, actions = append(found, append(State(nil), next...)), append(actions, action)
			return true
		}))
		for i, next := range found {
			add(next)
			for to, known := range seen {
				if datum.Equal(known[0], next[0]) && datum.Equal(known[1], next[1]) && datum.Equal(known[2], next[2]) {
					taken[edge{actions[i], at, to}] = true
				}
			}
		}
	}
	for from := range 40 {
		for to, next := range seen {
			some := false
			for i, a := range p.Actions {
				if a.Name == "Next" || a.Name == "Change" {
					continue
				}
				step, err := s.Find(a.Name)
				require.NoError(t, err)
				require.Equal(t, taken[edge{i, from, to}], judge.Holds(step, seen[from], next), "%s from %v to %v", a.Name, seen[from], next)
				require.Equal(t, taken[edge{i, from, to}], judge.Explain(step, seen[from], next).Failed == 0)
				some = some || taken[edge{i, from, to}]
			}
			whole, err := s.Find("Next")
			require.NoError(t, err)
			require.Equal(t, some, judge.Holds(whole, seen[from], next))
		}
	}
}
