package machinetest

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/rapidtest"
	"github.com/tenet-go/tenet/machine"
)

// Run checks the machines of system, and the codec for their messages and
// records unless it is nil. The system's clients and bounds determine the
// inputs and faults, so allow some crashes.
func Run(t *testing.T, system *explore.System, codec machine.Codec) {
	t.Helper()
	t.Run("machines", func(t *testing.T) {
		rapidtest.Check(t, Checked(system, codec), rapidtest.Options{})
	})
	if codec != nil {
		t.Run("decoders", func(t *testing.T) {
			rapid.Check(t, func(t *rapid.T) {
				if err := decodeArbitrary(codec, rapid.SliceOfN(rapid.Byte(), -1, 256).Draw(t, "bytes")); err != nil {
					t.Fatal(err)
				}
			})
		})
	}
}

// Checked returns a copy of system whose machines check the contract at every
// step. A breach panics, which a driver reports as a violation of
// explore.Contract. The copy has no properties and no abstraction, because
// those accept only the protocol's own machine type. It retains every state
// that it has seen, and is not safe for concurrent use.
func Checked(system *explore.System, codec machine.Codec) *explore.System {
	checked := *system
	checked.Protocol = &protocol{Protocol: system.Protocol, memory: newMemory(system.Protocol, codec, system.Clocks.Unit > 0)}
	checked.Ghost = ghost{system.Ghost}
	if system.Guard != nil {
		checked.Guard = func(n *explore.Node, e explore.Event) bool { return system.Guard(unwrap(n), e) }
	}
	checked.Properties = nil
	checked.Abstraction = nil
	return &checked
}

// ghost passes the unwrapped machines to the system's explore.Ghost.
type ghost struct{ explore.Ghost }

func (g ghost) Observe(step *explore.Step) explore.Ghost {
	own := *step
	own.Before, own.After = unwrap(step.Before), unwrap(step.After)
	return ghost{g.Ghost.Observe(&own)}
}

func unwrap(n *explore.Node) *explore.Node {
	if n == nil || !n.Up() {
		return n
	}
	own := *n
	own.Machine = n.Machine.(*checked).inner
	return &own
}
