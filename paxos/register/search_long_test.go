//go:build extended

package register_test

import (
	"testing"

	"github.com/tenet-go/tenet/internal/check/protocols/paxosmodel"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine/machinetest"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/paxostest"
	"github.com/tenet-go/tenet/paxos/register"
)

func TestTheMachineKeepsTheContract(t *testing.T) {
	sample.Rapid(t)
	machinetest.Run(t, must(paxosmodel.Register(paxosmodel.RegisterConfig{Nodes: 2, Phase1: 2, Phase2: 1, Changes: 1, Reads: 1, Rounds: 4, Crashes: 1})), paxos.Codec{})
	moves := paxostest.Registers["MCRegisterTwoMoves"]
	moves.Rounds, moves.Crashes = 1, 1
	machinetest.Run(t, must(paxosmodel.Register(moves)), register.Codec{})
}
