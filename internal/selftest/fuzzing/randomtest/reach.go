package randomtest

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/internal/check/steps"
	"github.com/tenet-go/tenet/machine"
)

// Each goal must be reached by one in oneIn of the inputs. The fuzzer runs some
// 20,000 in a minute, and a bug needs more than its goal.
const (
	reachInputs = 3000
	oneIn       = 600
)

// Goals is what random inputs must reach, besides the reachability goals of the
// target's systems.
type Goals struct {
	// Actions are the Go files that declare the protocol's actions. They are read, so
	// that a new action is a goal at once.
	Actions []string
	// Refusals are errors of the machines' method Check.
	Refusals []error
	// Features are further goals, by name. Each is a predicate on a step.
	Features map[string]func(*explore.Step) bool
	// Lasting requires calm phases in which a node stays partitioned.
	Lasting bool
	// Gaps are goals that are known to be too rare, or nearly so. They are printed,
	// and do not fail the test.
	Gaps []string
}

const lastingFault = "a fault lasts through the calm phase"

// Reach fails the test if random inputs rarely reach a goal. It prints the rarest.
func Reach(t *testing.T, target fuzztest.Target, goals Goals) {
	t.Helper()
	counts := map[string]int{}
	for _, name := range goals.names(t) {
		counts[name] = 0
	}
	// The seed is fixed, so that the counts change only with the code.
	random := rand.New(rand.NewPCG(1, 4))
	for range reachInputs {
		for name, reached := range goals.run(t, target, steps.Draw(random)) {
			count := counts[name]
			if reached {
				count++
			}
			counts[name] = count // a system's goal is listed even if it is never reached
		}
	}
	names := slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return cmp.Or(counts[a]-counts[b], cmp.Compare(a, b)) })
	var rarest strings.Builder
	for i, name := range names {
		if i < 8 || counts[name] < reachInputs/oneIn {
			fmt.Fprintf(&rarest, "\n%5d  %s", counts[name], name)
		}
	}
	t.Logf("the rarest of %d goals, and how many of %d inputs reach them:%s", len(names), reachInputs, &rarest)
	for _, gap := range goals.Gaps {
		if !slices.Contains(names, gap) {
			t.Errorf("the known gap %q is no goal: remove it", gap)
		}
	}
	for _, name := range names {
		if counts[name] < reachInputs/oneIn && !slices.Contains(goals.Gaps, name) {
			t.Errorf("%q is too rare: add a step, or a choice of the target, that leads there", name)
		}
	}
}

var actionPattern = regexp.MustCompile(`machine\.Action = "(\w+)"`)

func (g *Goals) names(t *testing.T) []string {
	t.Helper()
	names := slices.Collect(maps.Keys(g.Features))
	for _, file := range g.Actions {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		declared := actionPattern.FindAllSubmatch(source, -1)
		if declared == nil {
			t.Fatalf("%s declares no actions", file)
		}
		for _, match := range declared {
			names = append(names, "action "+string(match[1]))
		}
	}
	for _, refusal := range g.Refusals {
		names = append(names, "refusal: "+refusal.Error())
	}
	if g.Lasting {
		names = append(names, lastingFault)
	}
	return names
}

// checker is a machine that explains its refusals.
type checker interface{ Check(machine.Op) error }

// run runs an input, and returns for some goals whether it has reached them.
func (g *Goals) run(t *testing.T, target fuzztest.Target, in steps.Input) map[string]bool {
	t.Helper()
	reached := map[string]bool{}
	trace, failure, err := steps.Target(target).Trace(in, func(n *explore.Node, op machine.Op) {
		for _, refusal := range g.Refusals {
			if errors.Is(n.Innermost().(checker).Check(op), refusal) {
				reached["refusal: "+refusal.Error()] = true
			}
		}
	})
	requireNoFailure(t, failure, err)
	if trace.Lost != nil {
		reached[lastingFault] = true
	}
	for _, step := range trace.Run.Transitions {
		reached["action "+string(step.Action)] = true
		for name, has := range g.Features {
			reached[name] = reached[name] || has(step.Step)
		}
	}
	for _, p := range trace.System.Properties {
		if p.Kind == explore.Reachable {
			holds := func(step explore.Transition) bool { return p.Holds(step.World) == nil }
			reached["goal: "+p.Name] = slices.ContainsFunc(trace.Run.Transitions, holds)
		}
	}
	return reached
}
