package countertest

import (
	"slices"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/machine"
)

// planted returns bugs, at least one for each property that machines can
// violate.
func planted() []evidence.Planted {
	return []evidence.Planted{
		bug("clients-are-told-before-the-record-is-durable", CountedOnce, evidence.HastyReplies()),
		bug("a-retired-share-counts-beside-that-of-its-heir", ViewsAreParts, onShares(func(s counter.Share) counter.Share {
			if hasInherited(s) {
				s.Transfers = nil
			}
			return s
		})),
		bug("a-delta-adds-to-what-is-known", OneContent, onShares(func(s counter.Share) counter.Share {
			s.Total += s.Total
			return s
		})),
		{Name: "rights-are-taken-before-they-are-given", Property: NotNegative, Sound: model("MCBounded"), Bug: evidence.Disguise{
			In: func(id machine.NodeID, in machine.Input) machine.Input {
				if r, ok := in.(machine.Receive); ok && id == 2 {
					if delta, ok := r.Message.(counter.Delta); ok {
						return machine.Receive{From: r.From, Message: changed(delta, func(s counter.Share) counter.Share {
							s.Total = 0
							return s
						})}
					}
				}
				return in
			},
		}},
		bug("answers-name-no-request", AnswersFit, evidence.AnonymousReplies()),
		bug("nodes-do-not-gossip", Converges, evidence.WithoutTimers(func(machine.Timer) bool { return true })),
		bug("heirs-are-not-told", HeirsTakeOver, onShares(func(s counter.Share) counter.Share {
			if s.Transfers != nil && s.Transfers.Closed {
				s.Transfers = nil
			}
			return s
		})),
	}
}

func bug(name, property string, bug evidence.Disguise) evidence.Planted {
	c := Config{Nodes: 2, Clients: []Client{add(1, 1), retire(1, 2)}, Crashes: 1, Crashing: []machine.NodeID{1}}
	return evidence.Planted{Name: name, Property: property, Bug: bug, Sound: bounds.Bind(System, c)}
}

// model returns the builder of the named model.
func model(name string) bounds.Build {
	return bounds.Bind(System, Models[slices.IndexFunc(Models, func(m Model) bool { return m.Config.Name == name })].Config)
}

// onShares changes the shares in deltas before a node sees them.
func onShares(change func(counter.Share) counter.Share) evidence.Disguise {
	return evidence.OnReceive(func(d counter.Delta) counter.Delta { return changed(d, change) })
}

// changed returns a delta with other shares, which it encodes and decodes.
func changed(d counter.Delta, change func(counter.Share) counter.Share) counter.Delta {
	shares := d.Shares()
	b := (counter.Delta{}).AppendTo(nil)
	b[0] = d.AppendTo(nil)[0]
	b[len(b)-1] = byte(len(shares))
	for _, s := range shares {
		b = change(s).AppendTo(b)
	}
	other, err := counter.DecodeDelta(b)
	if err != nil {
		panic(err) // the planted bug makes a delta that cannot be sent
	}
	return other
}
