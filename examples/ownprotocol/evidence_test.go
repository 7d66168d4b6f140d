//go:build extended

package ownprotocol

import (
	"flag"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
)

// register describes the protocol and its checks.
var register = evidence.Protocol{
	Name: "register", Title: "a register that a primary copies to its backups",
	Models: []evidence.Model{{
		Name: "small", Bounds: "2 requests, 1 crash", CodeOnly: true,
		System: func() (*explore.System, error) { return System(protocol, 2, 1), nil },
	}},
	Schedules: evidence.Amount{Default: 500},
	Simulated: evidence.Simulated{
		Systems: func(*flag.FlagSet) func() (*explore.System, error) {
			return func() (*explore.System, error) { return System(protocol, 100, 0), nil }
		},
		Runs: []evidence.Simulation{{Runs: evidence.Amount{Default: 20}}},
	},
	Planted: []evidence.Planted{{
		Name: "values-are-acknowledged-before-they-are-durable", Property: "what is answered is durable everywhere",
		Sound: func() (*explore.System, error) { return System(protocol, 1, 0), nil },
		Bug:   evidence.Hasty[Fact](),
	}},
}

// All checks, as tenet verify runs them. To see their results:
//
//	go test -tags extended -v -run TestEvidence ./examples/ownprotocol
func TestEvidence(t *testing.T) {
	ladder := register.Climb(t.Context(), evidence.Options{Seed: 1, Report: func(r evidence.Rung) {
		t.Logf("%d %s: %s, %s", r.Rung, r.Name, r.Outcome, r.Result)
	}})
	require.Equal(t, evidence.Holds, ladder.Outcome)
}
