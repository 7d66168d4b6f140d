package detectortest

import (
	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/machine"
)

// planted returns bugs, at least one for each property that a machine can
// violate without being changed itself.
func planted() []evidence.Planted {
	bug := func(name, property string, bug evidence.Disguise) evidence.Planted {
		return evidence.Planted{Name: name, Property: property, Bug: bug, Sound: bounds.Bind(System, Config{Nodes: 2, Probing: only(1), Crashes: 1, Until: 3})}
	}
	return []evidence.Planted{
		bug("the-application-is-not-told-of-deaths", ChangesAreTold, evidence.OnApply(func(c detector.Change) machine.Command {
			if c.Status == detector.Dead {
				return nil
			}
			return c
		})),
		bug("a-process-says-hello-before-its-life-is-durable", LivesAreDurable, evidence.Disguise{
			Out: func(id machine.NodeID, in machine.Input, out *machine.Output) {
				if in != nil || len(out.Records) == 0 {
					return
				}
				if life := out.Records[0].(detector.Life); life.Number > 1 {
					me := detector.Member{ID: id, Incarnation: detector.NewIncarnation(life.Number, 0)}
					out.Send(3-id, detector.Tell{News: []detector.News{{Member: me}}}, 0)
				}
			},
		}),
		bug("the-clock-does-not-count-the-whole-pause", PausesAccuseNobody, evidence.Disguise{
			In: func(_ machine.NodeID, in machine.Input) machine.Input {
				now, in := machine.Reading(in)
				return machine.At{Now: now / 2, Input: in}
			},
		}),
		bug("incarnations-are-misread", NobodyIsAhead, evidence.Disguise{
			In: func(_ machine.NodeID, in machine.Input) machine.Input {
				now, in := machine.Reading(in)
				r, ok := in.(machine.Receive)
				if ack, is := r.Message.(detector.Ack); ok && is {
					ack.News = append([]detector.News(nil), ack.News...)
					for i := range ack.News {
						ack.News[i].Incarnation++
					}
					in = machine.Receive{From: r.From, Message: ack}
				}
				return machine.At{Now: now, Input: in}
			},
		}),
	}
}
