package bfttest

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"

	"github.com/tenet-go/tenet/bft"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
)

// commands are what traitors propose.
var commands = []string{"attack", "retreat"}

// general is a traitor that leads view 1. It passes each command that it gets
// to the next correct node, as a proposal with a Finalize vote.
type general struct {
	*cluster
	told int
}

func (g *general) Step(in machine.Input, out *machine.Output) {
	if r, ok := machine.Value(in).(machine.Request); ok && g.told < len(g.correct) {
		b := bft.Block{View: 1, Commands: []string{r.Op.(bft.Submit).Command}}
		finalize := bft.Statement{Kind: bft.Finalize, Ref: b.Ref()}
		out.Action = "Lie"
		out.Send(g.correct[g.told], g.proposal(b), 0)
		out.Send(g.correct[g.told], bft.Vote{Statement: finalize, Signature: idealKeys{}.Sign(finalize, g.Leader(1))}, 0)
		g.told++
	}
}

func (g *general) Clone() machine.Machine   { return &general{g.cluster, g.told} }
func (g *general) AppendTo(b []byte) []byte { return append(b, byte(g.told)) }
func (g *general) String() string           { return fmt.Sprintf("traitor, has given %d orders", g.told) }

func (c *cluster) proposal(b bft.Block) bft.Proposal {
	return bft.Proposal{Block: b, Signature: idealKeys{}.Sign(bft.Statement{Kind: bft.Notarize, Ref: b.Ref()}, c.Leader(b.View)).Bytes}
}

// Offers implements explore.Ghost. A search gets all of the traitors' messages,
// but none during a write: such a step commutes with the write. A simulation
// gets a sample, so that the messages do not crowd out the commands.
func (g *ghost) Offers() (offers []explore.Offer) {
	if g.writing > 0 {
		return nil
	}
	offer := func(to machine.NodeID, op machine.Op) {
		offers = append(offers, explore.Offer{Node: to, Request: machine.Request{ID: machine.RequestID(g.requests + 1), Op: op}})
	}
	for _, id := range g.Clients {
		offer(id, bft.Submit{Command: fmt.Sprint("command ", id)})
	}
	for _, command := range commands {
		if g.Direct && len(g.Traitors) > 0 {
			offer(g.Traitors[0], bft.Submit{Command: command})
		}
	}
	var lies []machine.Message
	random := rand.New(rand.NewPCG(uint64(g.requests), uint64(len(g.votes))))
	for view := uint64(1); view <= g.Views && !g.Direct; view++ {
		lies = append(lies, g.lies(view, nil)...)
	}
	if g.Views == 0 && len(g.Traitors) > 0 {
		lies = g.sample(random)
	}
	for _, id := range g.correct {
		for _, lie := range lies {
			offer(id, inject{lie})
		}
	}
	for id := machine.NodeID(1); g.Views == 0 && int(id) < len(g.heights); id++ {
		if slices.Contains(g.correct, id) || g.Twins && g.faulty(id) {
			offer(id, bft.Submit{Command: fmt.Sprint("command ", g.requests/16, g.faulty(id) && int(id) > g.Nodes)})
		}
		if h := g.heights[id]; h > 0 && random.IntN(8) == 0 {
			offer(id, bft.Compact{Checkpoint: bft.Checkpoint{Height: h, Ref: g.log[h-1]}})
		}
	}
	return offers
}

// sample draws three messages about a recent view, and a proposal for the next
// view that a traitor leads.
func (g *ghost) sample(random *rand.Rand) (lies []machine.Message) {
	view := uint64(1)
	if len(g.votes) > 0 {
		view = g.votes[len(g.votes)-1].View
	}
	all := append(g.lies(max(view+random.Uint64N(4), 3)-2, random), bft.Status{Final: math.MaxUint64, Base: math.MaxUint64}, bft.Status{})
	for range 3 {
		lies = append(lies, all[random.IntN(len(all))])
	}
	for view += random.Uint64N(2); !g.faulty(g.Leader(view)); {
		view++
	}
	all = g.lies(view, random)
	return append(lies, all[slices.IndexFunc(all, func(m machine.Message) bool { _, ok := m.(bft.Proposal); return ok })])
}

// lies returns what the traitors can send in a view: about all blocks, or about
// one if random is not nil. Their own blocks have as parent the genesis block,
// or any recent block that has a correct vote.
func (g *ghost) lies(view uint64, random *rand.Rand) []machine.Message {
	var blocks []bft.Block
	if i := slices.IndexFunc(g.blocks, func(b bft.Block) bool { return b.View == view }); i >= 0 {
		blocks = append(blocks, g.blocks[i])
	}
	if g.faulty(g.Leader(view)) {
		parents, commands := []bft.Ref{{}}, commands
		for _, v := range g.votes {
			if v.Kind == bft.Notarize && v.View < view && v.View+4 > view && !slices.Contains(parents, v.Ref) {
				parents = append(parents, v.Ref)
			}
		}
		if g.Views > 1 {
			commands = commands[:1] // the parents make the difference
		}
		for _, parent := range parents {
			for _, command := range commands {
				blocks = append(blocks, bft.Block{View: view, Parent: parent, Commands: []string{command}})
			}
		}
	}
	if random != nil && len(blocks) > 0 {
		blocks = blocks[random.IntN(len(blocks)):][:1]
	}
	lies := g.endorse(nil, bft.Statement{Kind: bft.Nullify, Ref: bft.Ref{View: view}})
	for _, b := range blocks {
		ref := b.Ref()
		lies = g.endorse(append(lies, b, g.proposal(b)), bft.Statement{Kind: bft.Notarize, Ref: ref})
		lies = g.endorse(lies, bft.Statement{Kind: bft.Finalize, Ref: ref})
	}
	return lies
}

// endorse appends the votes and certificates that the traitors can send for a
// statement. If signatures are missing, they forge them or repeat their own.
func (g *ghost) endorse(lies []machine.Message, s bft.Statement) []machine.Message {
	var genuine, forged []bft.Signature
	for id := machine.NodeID(1); int(id) <= g.Nodes; id++ {
		v := bft.Vote{Statement: s, Signature: idealKeys{}.Sign(s, id)}
		if _, seen := slices.BinarySearchFunc(g.votes, v, compareVotes); seen || g.faulty(id) {
			genuine = append(genuine, v.Signature)
		} else {
			v.Bytes = idealKeys{}.Sign(s, g.Traitors[0]).Bytes
		}
		forged = append(forged, v.Signature)
		if g.Views == 0 {
			lies = append(lies, v)
		}
	}
	quorum := g.Quorum()
	if len(genuine) >= quorum {
		return append(lies, bft.Certificate{Statement: s, Signatures: genuine[:quorum]})
	}
	for _, signatures := range [][]bft.Signature{forged[:quorum], genuine, slices.Repeat(genuine[:1], quorum)} {
		lies = append(lies, bft.Certificate{Statement: s, Signatures: signatures})
	}
	return lies
}
