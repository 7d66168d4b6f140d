//go:build extended

package steps

import (
	"context"
	"errors"
	"math/rand/v2"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/selftest/register"
)

func registers(bugs register.Bugs) Target {
	return Target{System: func(choose func(int) int) (*explore.System, error) {
		s := register.System(register.Config{Backups: 1 + choose(3), Writes: 3, Crashes: 2, Network: explore.Network(choose(3)), Bugs: bugs})
		s.Guard = func(n *explore.Node, e explore.Event) bool { return e.Kind != explore.Fire || len(n.Unsynced) == 0 }
		return s, nil
	}}
}

func find(t *testing.T, target Target) *Failure {
	t.Helper()
	random := rand.New(rand.NewPCG(1, 1))
	for range 20_000 {
		f, err := target.Run(Decode(Random(random)))
		require.NoError(t, err)
		if f != nil {
			return f
		}
	}
	require.Fail(t, "no input finds the bug")
	return nil
}

// pass runs an input that must not violate a property.
func pass(t *testing.T, target Target, in Input) *run {
	t.Helper()
	system, err := target.Build(in.Choices)
	require.NoError(t, err)
	r := begin(target, system)
	r.play(in)
	require.Nil(t, r.violation)
	return r
}

// requireRunOf requires that the system, with all its bounds, allows the run.
func requireRunOf(t *testing.T, system *explore.System, run explore.Run) {
	t.Helper()
	w, _ := system.Initial()
	for _, step := range run.Transitions {
		next, err := system.Do(w, step.Event)
		require.NoError(t, err)
		w = next.World
	}
}

func TestEveryInputIsARunOfTheSystem(t *testing.T) {
	random, target := rand.New(rand.NewPCG(1, 1)), registers(register.Bugs{})
	for range 200 {
		r := pass(t, target, Decode(Random(random)))
		requireRunOf(t, r.system, r.course.Run())
	}
}

func TestBugsAreFoundAndShrunk(t *testing.T) {
	for name, bugs := range map[string]register.Bugs{
		"early acknowledgment": {EarlyAck: true}, "early send": {EarlySend: true}, "counted twice": {CountTwice: true},
		"stale acknowledgment": {StaleAck: true}, "backwards": {Backwards: true}, "panic": {Panics: true},
	} {
		t.Run(name, func(t *testing.T) {
			f := find(t, registers(bugs))
			property := f.Violation.Property
			f.Shrink(t.Context())
			require.Equal(t, property, f.Violation.Property)
			require.Less(t, len(f.Violation.Run.Transitions), 40)
			requireRunOf(t, f.System, f.Violation.Run)
		})
	}
}

func TestShrinkingEndsWithItsContext(t *testing.T) {
	f := find(t, registers(register.Bugs{EarlySend: true}))
	whole := f.Violation
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	f.Shrink(ctx)
	require.Same(t, whole, f.Violation)
	f.Shrink(t.Context())
	require.Less(t, len(f.Violation.Run.Transitions), len(whole.Run.Transitions))
}

func TestTheReportNamesAPicture(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	report := find(t, registers(register.Bugs{EarlyAck: true})).Report()
	require.Contains(t, report, "property: durable\n")
	require.FileExists(t, regexp.MustCompile(`picture: +(.*)`).FindStringSubmatch(report)[1])
}

func TestAnInsertedByteChangesAtMostTwoSteps(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		data := rapid.SliceOfN(rapid.Byte(), headerBytes+1, MaxSteps).Draw(t, "data")
		at := rapid.IntRange(0, len(data)-headerBytes-1).Draw(t, "at")
		before := Decode(data)
		after := Decode(slices.Insert(data, headerBytes+at, rapid.Byte().Draw(t, "byte")))
		require.Equal(t, before.Choices, after.Choices)
		require.Equal(t, before.Steps[:at], after.Steps[:at])
		require.Equal(t, before.Steps[at+1:], after.Steps[at+2:])
	})
}

func TestTheWeightsUseAllCodes(t *testing.T) {
	var codes [len(kinds)]int
	for code := range AllCodes {
		codes[KindOf(code)]++
	}
	for k := range kinds {
		require.Equal(t, kinds[k].weight, codes[k], Kind(k))
	}
}

func TestWrongTargets(t *testing.T) {
	choosing := func(err error, sizes ...int) Target {
		return Target{System: func(choose func(int) int) (*explore.System, error) {
			for _, n := range sizes {
				choose(n)
			}
			return nil, err
		}}
	}
	for want, target := range map[string]Target{
		"has no System":       {},
		"set both or neither": {System: choosing(nil).System, Leads: func(*explore.Node) bool { return false }},
		"choose(0)":           choosing(nil, 0),
		"choose(257)":         choosing(nil, 257),
		"set it to a bound":   {System: choosing(nil).System, NewRequests: func(*explore.World) []explore.Offer { return nil }},
		"but no NewRequests":  {System: choosing(nil).System, Completes: replies},
		"more than 64 bits":   choosing(nil, 256, 256, 256, 256, 256, 256, 256, 256, 2),
		"returns no nodes":    choosing(nil, 256, 256, 256, 256, 256, 256, 256, 256, 1),
		"System: broken":      choosing(errors.New("broken")),
	} {
		_, err := target.Run(Input{})
		require.ErrorContains(t, err, want)
	}
}
