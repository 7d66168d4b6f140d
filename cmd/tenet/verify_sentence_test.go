//go:build extended

package main

import (
	"context"
	"encoding/json"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/protocols"
)

func TestClaimsRestOnPropertiesThatVerifyChecks(t *testing.T) {
	for _, p := range protocols.All() {
		c, known := claims[p.Name]
		require.True(t, known, "%s has no claim", p.Name)
		require.NotEmpty(t, c.properties, p.Name)
		byDefault := p.Checks(evidence.Options{})
		checked := map[string]bool{}
		for _, m := range p.Models {
			assert.Positive(t, c.sizeIn(m.Bounds), "the bounds of %s/%s have no %s: %s", p.Name, m.Name, c.unit, m.Bounds)
			if !slices.Contains(byDefault, p.Name+"/"+m.Name) {
				continue
			}
			system, err := m.System()
			require.NoError(t, err)
			for _, property := range system.Properties {
				checked[property.Name] = property.Kind == explore.Always
			}
		}
		for _, name := range c.properties {
			assert.True(t, checked[name], "no default model of %s checks %q", p.Name, name)
		}
	}
}

func TestASentenceClaimsOnlyWhatHolds(t *testing.T) {
	searched := func(bounds string, states uint64) evidence.Rung {
		return evidence.Rung{Rung: 2, Name: "code", Bounds: bounds, Outcome: evidence.Holds, Figures: evidence.Figures{"worlds": states}}
	}
	l := evidence.Ladder{Protocol: "twopc", Outcome: evidence.Holds, Seconds: 3, Rungs: []evidence.Rung{
		searched("2 participants, 9 transactions", 1000),
		searched("1 participant", 299),
		{Rung: 1, Name: "proof", Outcome: evidence.Holds, Figures: evidence.Figures{"lemmas": 26}},
		{Rung: 4, Name: "simulation", Outcome: evidence.Holds, Figures: evidence.Figures{"runs": 16}},
	}}
	assert.Equal(t, "twopc: no transaction commits at one participant and aborts at another; "+
		"checked in all 1.2k states of the Go code in 2 models with up to 2 participants; 16 simulations passed; "+
		"TLA+ rules are proved for any size, 3 s", sentence(&l))

	l.Rungs[2].Outcome = evidence.NotRun
	assert.NotContains(t, sentence(&l), "proved")

	l.Rungs[2].Outcome = evidence.Holds
	l.Partial = true
	assert.Equal(t, "twopc: the selected checks hold, 3 s", sentence(&l))

	l.Partial = false
	for _, outcome := range []evidence.Outcome{evidence.Violated, evidence.Undecided} {
		l.Outcome = outcome
		assert.Equal(t, "twopc: "+string(outcome)+", 3 s", sentence(&l))
	}
}

func TestVerifyStartsWithTheMainProtocolsAndKeepsTheOrderOfItsJSON(t *testing.T) {
	holds := func(context.Context, evidence.Options) evidence.Rung { return evidence.Rung{Outcome: evidence.Holds} }
	verifying(t, &evidence.Protocol{Name: "scale", Processes: holds}, &evidence.Protocol{Name: "raft", Processes: holds})

	// With --deep, one protocol runs at a time.
	code, out, errs := tenet(t, "", "verify", "--deep", "--only", "processes")
	require.Equal(t, exitHolds, code, errs)
	assert.Equal(t, []string{"raft:", "scale:"}, regexp.MustCompile(`(?m)^(raft|scale):`).FindAllString(out, -1))

	code, out, errs = tenet(t, "", "verify")
	require.Equal(t, exitHolds, code, errs)
	assert.Contains(t, out, "To prove the Go code of raft (in a checkout, with Z3): tenet verify --only code-proof\n")

	_, out, _ = tenet(t, "", "verify", "--json")
	var ladders []evidence.Ladder
	require.NoError(t, json.Unmarshal([]byte(out), &ladders))
	require.Len(t, ladders, 2)
	assert.Equal(t, "scale", ladders[0].Protocol)
}
