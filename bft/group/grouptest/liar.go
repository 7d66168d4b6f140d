// Package grouptest has a faulty node and the whole-node simulation of package
// [github.com/tenet-go/tenet/bft/group], for Tenet's own tests.
//
// Deprecated: This package exists only to test Tenet itself. To run a group,
// use [github.com/tenet-go/tenet/bft/group].
package grouptest

import (
	"crypto/ed25519"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"

	"github.com/tenet-go/tenet/bft"
	"github.com/tenet-go/tenet/bft/group"
	"github.com/tenet-go/tenet/bft/group/internal/format"
	"github.com/tenet-go/tenet/bft/group/internal/hook"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Key returns the private key of "node" or "client" number i. Anyone can compute
// it, so it is only for tests.
func Key(role string, i int) ed25519.PrivateKey {
	seed := sha256.Sum256(fmt.Append(nil, role, i))
	return ed25519.NewKeyFromSeed(seed[:])
}

// Members returns a membership with the keys of [Key], numbered from 1.
func Members(addresses []string, clients int) (m group.Membership) {
	for i, address := range addresses {
		m.Nodes = append(m.Nodes, group.Member{Address: address, Key: Key("node", i+1).Public().(ed25519.PublicKey)})
	}
	for i := range clients {
		m.Clients = append(m.Clients, Key("client", i+1).Public().(ed25519.PublicKey))
	}
	return m
}

// Lies is a set of ways to misbehave.
type Lies uint8

// The lies.
const (
	// Withhold drops messages to one peer at a time, and some to all.
	Withhold Lies = 1 << iota
	// Replay repeats earlier messages of any node.
	Replay
	// Forge sends votes in others' names, certificates without a quorum, false
	// progress and corrupt bytes. It also alters any field of any message to a
	// peer, and mostly signs the result.
	Forge
	// Equivocate proposes different blocks to different peers, and signs all
	// kinds of votes in a view.
	Equivocate
	// Censor proposes blocks with replayed, forged and malformed batches in place
	// of those that wait.
	Censor
	// Deceive sends false responses to clients, in which any field may be altered.
	Deceive
	// Corrupt serves false snapshots and announces false checkpoints.
	Corrupt

	AllLies = Corrupt<<1 - 1
)

// Liar returns a group.Config.Network with which the node lies. It has only its
// own private key.
func Liar(network transport.Network, lies Lies) transport.Network {
	random := sched.Of(network).Rand()
	return &liar{Network: network, lies: lies, random: random, alterer: newAlterer(random), restraint: oneOf(random, 4, 16, 64)}
}

type liar struct {
	transport.Network
	lies    Lies
	random  *rand.Rand // safe for concurrent use
	keys    *format.Keys
	alterer *alterer
	// One in restraint messages is replaced by an altered one. A liar that does so
	// seldom helps two correct nodes to leave the third behind.
	restraint int
}

func (l *liar) IsLocal() bool { return creation.IsSimulatedLoopback(l.Network) }

func (l *liar) Scheduler() *sched.Scheduler { return sched.Of(l.Network) }

func (l *liar) Hooks(keys *format.Keys) (set hook.Set) {
	if inner, ok := l.Network.(hook.Source); ok {
		set = inner.Hooks(keys)
	}
	l.keys, set.Tell, set.Respond = keys, l.tell, l.respond
	set.Protocol = func(p machine.Protocol) machine.Protocol { return lyingProtocol{p.(*bft.Protocol), l} }
	return set
}

// does reports whether to tell a lie now, which it does one time in n.
func (l *liar) does(lie Lies, n int) bool { return l.lies&lie != 0 && l.random.IntN(n) == 0 }

func (l *liar) respond(body string) string {
	if !l.does(Deceive, 1) {
		return body
	}
	r, _ := format.DecodeResponse(body) // the node has encoded it
	if l.random.IntN(3) == 0 {
		return alter(l.alterer, r).Encode()
	}
	for i := range r.Results {
		r.Results[i].Text = []string{"", "null", "-1"}[l.random.IntN(3)]
	}
	if l.random.IntN(8) == 0 {
		r.Current++
	}
	return r.Encode()
}

// The liar announces an invented snapshot far ahead (scenario Y19), and serves
// it. Only the signatures of its certificate are wrong.
const invented, inventedHeight = "no node's state", 1 << 40

func (l *liar) tell(m *format.Message) {
	switch c := &m.Certificate; {
	case m.Kind == format.Chunk && m.Height == inventedHeight:
		m.Data = invented
	case m.Kind == format.Forward && l.does(Forge, 3):
		m.Data = l.alterBatch(m.Data)
	case l.does(Forge, l.restraint):
		*m = alter(l.alterer, *m)
		for i, s := range c.Signatures {
			if s.Signer == l.id() && l.signs() {
				c.Signatures = slices.Clone(c.Signatures) // the alterer may keep them
				c.Signatures[i].Bytes = l.keys.SignSnapshot(c.Snapshot)
			}
		}
	case m.Kind == format.Chunk && l.does(Corrupt, 2):
		m.Data = flip(l.random, m.Data)
	case m.Kind <= format.Vote && l.does(Corrupt, 2):
		if c.Hash[0]++; l.random.IntN(2) == 0 {
			c.Height, c.Size, c.Hash = inventedHeight, uint64(len(invented)), sha256.Sum256([]byte(invented))
		}
		own := bft.Signature{Signer: l.id(), Bytes: l.keys.SignSnapshot(c.Snapshot)}
		c.Signatures = slices.Repeat([]bft.Signature{own}, 1+l.random.IntN(len(c.Signatures)))
	}
}

// signs reports whether to sign an altered message. Otherwise its signature stays as
// it is, which is stale or altered itself.
func (l *liar) signs() bool { return l.random.IntN(4) > 0 }

// alterBatch returns an altered batch under the client's signature.
func (l *liar) alterBatch(signed string) string {
	original, _ := format.DecodeBatch(format.Signed(signed)) // the node has admitted it
	b := alter(l.alterer, *original)
	signature, _ := b.Signed.Split()
	_, body := l.keys.SignBatch(b.ID, b.Ops).Split()
	return signature + body
}

func (l *liar) id() machine.NodeID {
	return machine.NodeID(1 + slices.IndexFunc(l.keys.Nodes, func(k ed25519.PublicKey) bool { return k.Equal(l.keys.Own.Public()) }))
}

type lyingProtocol struct {
	*bft.Protocol
	liar *liar
}

func (p lyingProtocol) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	return &lyingNode{Node: p.Protocol.Recover(id, storage, out).(*bft.Node), liar: p.liar, self: id, quorum: p.Quorum()}
}

// lyingNode is a correct core whose messages are changed.
type lyingNode struct {
	*bft.Node
	*liar
	self     machine.NodeID
	quorum   int
	messages []machine.Message // a sample of earlier ones
	batches  []string          // likewise
}

func keep[T any](r *rand.Rand, sample []T, item T) []T {
	if len(sample) < 32 {
		return append(sample, item)
	}
	sample[r.IntN(len(sample))] = item
	return sample
}

func (n *lyingNode) Step(in machine.Input, out *machine.Output) {
	n.Node.Step(in, out)
	answersStatus := false
	switch in := machine.Value(in).(type) {
	case machine.Receive:
		_, answersStatus = in.Message.(bft.Status)
		n.messages = keep(n.random, n.messages, in.Message)
		if n.does(Forge, 4) {
			n.alterer.learn(in.Message)
		}
	case machine.Request:
		if submit, ok := in.Op.(bft.Submit); ok {
			n.batches = keep(n.random, n.batches, submit.Command)
		}
	}
	sends := slices.Clone(out.Sends)
	out.Sends = out.Sends[:0]
	if len(sends) > 0 && n.does(Forge, n.restraint) {
		n.alterBroadcast(sends)
	}
	var censored *bft.Proposal // the same for all peers, so that it commits
	for i, s := range sends {
		send := func(m machine.Message) { out.Send(s.To, m, s.After) }
		if p, ok := s.Message.(bft.Proposal); ok && n.does(Equivocate, 3) {
			other := n.replace(p.Block)
			send(other)
			send(n.vote(bft.Finalize, other.Block.Ref()))
		} else if ok && n.does(Censor, 1) {
			if censored == nil {
				censored = new(n.replace(p.Block))
			}
			s.Message = *censored
		}
		victim := machine.NodeID(n.View()/16%uint64(len(n.keys.Nodes)) + 1)
		if !n.does(Withhold, 8) && (s.To != victim || !n.does(Withhold, 1)) {
			send(s.Message)
		}
		if v, ok := s.Message.(bft.Vote); ok && n.does(Equivocate, 4) {
			send(n.vote(bft.Nullify, bft.Ref{View: v.View}))
			send(n.vote(bft.Finalize, v.Ref))
		}
		if answersStatus && i > 0 { // two liars would multiply each other's requests without end
			continue
		}
		if len(n.messages) > 0 && n.does(Replay, 4) {
			send(n.messages[n.random.IntN(len(n.messages))])
		}
		if n.does(Forge, 4) {
			send(n.forge(s.Message))
		}
		if n.does(Forge, 8) {
			send(n.alter(s.Message))
		}
	}
}

// alterBroadcast alters one message alike for all its receivers, so that it can win
// a quorum.
func (n *lyingNode) alterBroadcast(sends []machine.Send) {
	original := oneOf(n.random, sends...).Message
	altered := n.alter(original)
	for i, s := range sends {
		if reflect.DeepEqual(s.Message, original) {
			sends[i].Message = altered
		}
	}
}

func (n *lyingNode) alter(original machine.Message) machine.Message {
	altered := alter(n.alterer, original)
	if !n.signs() {
		return altered
	}
	switch m := altered.(type) {
	case bft.Vote:
		m.Bytes = n.vote(m.Kind, m.Ref).Bytes
		return m
	case bft.Proposal:
		m.Signature = n.vote(bft.Notarize, m.Block.Ref()).Bytes
		return m
	}
	return altered
}

func (n *lyingNode) vote(kind bft.Kind, ref bft.Ref) bft.Vote {
	s := bft.Statement{Kind: kind, Ref: ref}
	return bft.Vote{Statement: s, Signature: n.keys.Votes.Sign(s, n.self)}
}

// replace proposes a block without the commands of b.
func (n *lyingNode) replace(b bft.Block) bft.Proposal {
	b.Commands = []string{fmt.Sprint("malformed ", n.random.Uint32())}
	if len(n.batches) > 0 {
		old := n.batches[n.random.IntN(len(n.batches))]
		forged, _ := format.DecodeBatch(format.Signed(old)) // the node has admitted it
		forged.Seq++
		b.Commands = append(b.Commands, old, old, string(n.keys.SignBatch(forged.ID, forged.Ops)), n.alterBatch(old))
	}
	return bft.Proposal{Block: b, Signature: n.vote(bft.Notarize, b.Ref()).Bytes}
}

func (n *lyingNode) forge(like machine.Message) machine.Message {
	v := n.vote(bft.Kind(n.random.IntN(3)), bft.Ref{View: n.View(), Digest: bft.Digest{byte(n.random.IntN(2))}})
	switch n.random.IntN(4) {
	case 0:
		v.Signer = machine.NodeID(n.random.IntN(len(n.keys.Nodes) + 2)) // scenario Y18
		return v
	case 1:
		c := bft.Certificate{Statement: v.Statement, Signatures: slices.Repeat([]bft.Signature{v.Signature}, n.quorum)}
		for i := range n.random.IntN(2) * n.quorum {
			c.Signatures[i].Signer = machine.NodeID(i + 1)
		}
		return c
	case 2:
		return bft.Status{Final: n.random.Uint64() >> n.random.IntN(64), Base: n.random.Uint64()}
	}
	return garbage(flip(n.random, string(like.AppendTo(nil))))
}

type garbage string

func (g garbage) AppendTo(b []byte) []byte { return append(b, g...) }
func (g garbage) String() string           { return fmt.Sprintf("%d corrupt bytes", len(g)) }
