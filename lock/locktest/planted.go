package locktest

import (
	"slices"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/lockmodel"
	"github.com/tenet-go/tenet/machine"
)

// planted returns a bug for each property that always holds.
func planted() []evidence.Planted {
	return []evidence.Planted{
		{
			// The classic failure: a client looks at its lock and pauses, the lock
			// passes on, and then comes its write.
			Name: "there-is-no-guard", Property: lockmodel.NoLateWrite,
			Sound: model("MCWrite"),
			Bug: evidence.Disguise{Out: func(_ machine.NodeID, in machine.Input, out *machine.Output) {
				_, in = machine.Reading(in)
				if r, ok := in.(machine.Receive); ok && len(out.Applies) == 0 {
					if m, ok := r.Message.(lockmodel.Write); ok {
						out.Apply(lockmodel.Written(m), 0)
					}
				}
			}},
		},
		{
			Name: "a-session-is-believed-in-from-the-answer-on", Property: lockmodel.OnlyTheHolderBelieves,
			Sound: model("MCClocks"),
			Bug: evidence.Disguise{In: func(_ machine.NodeID, in machine.Input) machine.Input {
				now, inside := machine.Reading(in)
				if r, ok := inside.(machine.Receive); ok {
					if m, ok := r.Message.(lockmodel.Told); ok {
						m.At = lockmodel.Measured(&clocks, int(now/lockmodel.Unit)) // and not when the command was sent
						inside = machine.Receive{From: r.From, Message: m}
					}
				}
				return machine.At{Now: now, Input: inside}
			}},
		},
	}
}

// clocks has the ticks of all models.
var clocks = lockmodel.Config{Length: 3}

// model returns the builder of the named model.
func model(name string) bounds.Build {
	return bounds.Bind(lockmodel.System, Models[slices.IndexFunc(Models, func(m Model) bool { return m.Name == name })].Config)
}
