//go:build extended

package scaletest

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/scale"
)

func TestSimulation(t *testing.T) {
	r := Evidence().Simulator(t.Context(), evidence.Options{Seed: 1})
	require.Equal(t, evidence.Holds, r.Outcome, r.Result)
	require.Len(t, r.Figures["rules"], 10, "all but Invalid: %v", r.Figures["rules"])
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	require.Equal(t, evidence.Undecided, Evidence().Simulator(ctx, evidence.Options{}).Outcome)
}

func TestTheSimulationFindsOtherSettings(t *testing.T) {
	for want, spoil := range map[string]func(*scale.Policy){
		"exceeds the maximum or the rate limit": func(p *scale.Policy) { p.Up.Limits = nil },
		"does not follow a rise":                func(p *scale.Policy) { p.Up.Window = 3 * every },
		"removes replicas":                      func(p *scale.Policy) { p.Down.Window -= every },
		"never scales to zero":                  func(p *scale.Policy) { p.Min = 1 },
	} {
		p := simulated()
		spoil(&p)
		r := simulation(t.Context(), evidence.Options{Seed: 1}, p)
		require.Equal(t, evidence.Violated, r.Outcome, want)
		require.Contains(t, r.Result, want)
	}
}
