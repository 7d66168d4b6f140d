//go:build proof

package register

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// provedNode is a node with its disk and its ghost state.
type provedNode struct {
	proof.Node[*Protocol, *Node, *paxos.AcceptorStorage]
	// after is the storage after each batch.
	after proof.Map[machine.Seq, storage]
	// was is the node before the current step.
	was Node
	// asked is the last request that the node has accepted.
	asked request
	// offered is the last Held that a client has got. After a start, it has only an
	// upper bound of that ballot.
	offered Held
	// basis is what the reply of the last step rests on.
	basis basis
	// witness is any change, and nothing assigns it. So what is proved of it is true of
	// all changes, and the solver is spared a quantifier.
	witness paxos.Ballot
}

// none is the key of the node: its invariant needs none.
type none struct{}

// The first start also covers any start after the loss of the disk, because it
// assumes nothing about the state of the rules.
//
//proof:node
//proof:split (*Node).Step
//proof:split (*Node).receive
//proof:split (*Node).persist
//proof:split (*Node).prepareNext
func node() proof.Kind[*provedNode, none] {
	_ = meaning // the verifier initializes it here, outside all quantifiers
	return proof.Kind[*provedNode, none]{
		Network:       network(),
		Cases:         cases,
		Configured:    (*provedNode).configured,
		Assumes:       (*provedNode).assumes,
		Expects:       (*provedNode).expects,
		Invariant:     (*provedNode).invariant,
		Persisted:     (*provedNode).persisted,
		MachineMemory: func(n *provedNode) { proof.Own(n.Machine.flight) },
		Recovered:     (*provedNode).recovered,
		BeforeStep:    (*provedNode).beforeStep,
		Stepped:       (*provedNode).stepped,
		BeforeSync:    (*provedNode).beforeSync,
		Synced:        (*provedNode).synced,

		MaxRecords: 1,
		Records: proof.Outputs[*provedNode, none, proof.Write]{
			Ruled: proof.List(paxos.JoinRecord{}, paxos.PromiseRecord{}, paxos.VoteRecord{}, paxos.DecisionRecord{}),
			Rule:  (*provedNode).writes,
		},
		Messages: proof.Outputs[*provedNode, none, machine.Send]{
			Ruled:    proof.List(paxos.Promise{}, paxos.Accept{}, paxos.Accepted{}, paxos.Decision{}, Handover{}, Referral{}),
			Harmless: proof.List(paxos.Prepare{}, paxos.Reject{}, Behind{}),
			Rule:     (*provedNode).sends,
		},
		Replies: proof.Outputs[*provedNode, none, machine.Reply]{
			Ruled:    proof.List(Value{}, Held{}, Written{}, Lost{}, Deleted{}, Moved{}, Elsewhere{}),
			Harmless: proof.List(paxos.Joined{}),
			Waits:    func(_ proof.Host, r machine.Reply) bool { return r.Result == paxos.Joined{} },
			Due:      (*provedNode).answers,
		},
		Errors: proof.Outputs[*provedNode, none, proof.Refusal]{Harmless: proof.List(&refusal{})},
	}
}

// cases leaves the requests that begin a ballot in one case.
func cases(_ *provedNode, in machine.Input) {
	r, _ := in.(machine.Request)
	_, isWrite := r.Op.(Write)
	_, isJoin := r.Op.(paxos.Join)
	proof.Split(isWrite)
	proof.Split(isJoin)
}

func (n *provedNode) configured() {
	proof.Assume("all nodes that are among their `Protocol`'s first nodes have the same first nodes", n.sharesFirstNodes())
}

func (n *provedNode) sharesFirstNodes() bool {
	first := n.Protocol.first.Encoded()
	return !isMember(first, n.ID) || proof.Holds(`First = $1`, system(first))
}

// maxFailed keeps a proposer that skips rounds within its epoch.
const maxFailed = 1_000_000_000_000

func (n *provedNode) assumes() {
	proof.Assume("an epoch has at most 9 * 10^12 rounds, and a request fewer than 10^12 failed ballots",
		isUsable(n.memory().promised) && n.Machine.failed < maxFailed)
}

// countsSlowly says that a step comes only a little closer to the limits that are
// assumed. Otherwise the code could exceed them at once, and so leave the proof.
func (n *provedNode) countsSlowly() {
	m, was := n.Machine, n.was
	proof.Assert("the count of failed ballots rises by one", m.failed <= was.failed+1)
	promised := n.memory().promised
	known := max(contentOf(was.acceptor).promised.Round, was.heard)
	isOwnNext := promised.Proposer == n.ID && (promised.Round <= known || promised.Round-known <= 1+m.failed/2)
	proof.Assert("a node promises a round that is in use, or its own next one", isUsable(promised) || isOwnNext)
}

func (n *provedNode) expects(in machine.Input) {
	if r, ok := in.(machine.Request); ok {
		joins := r.Op == paxos.Join{New: true} && n.memory().standing == paxos.Silent && n.Machine.ended == ""
		proof.Assume("a node that has lost or dropped its storage is not asked to `Join` with `New` again",
			!joins || n.Acknowledged == n.Issued && proof.Holds(`promised[$1] = 0`, n.ID))
	}
}

func (n *provedNode) invariant(none) {
	m := n.Machine
	proof.Assert("the node has its ID and Protocol", m.id == n.ID && m.protocol == n.Protocol && n.sharesFirstNodes())
	n.fitsDisk()
	n.fitsFlight()
	n.knowsItsEpoch()
	n.fitsPhase()
	n.fitsNext()
	n.fitsOffer()
	n.fitsRequest()
}

// memory is the storage as it will be when all batches are durable.
func (n *provedNode) memory() storage { return contentOf(n.Machine.acceptor) }

func (n *provedNode) epoch() uint64 { return epochOf(n.memory().vote.Ballot) }

// keeps reports whether the node votes in its epoch.
func (n *provedNode) keeps() bool {
	return n.memory().standing == paxos.Voting && isMember(n.Machine.nodes.Encoded(), n.ID)
}

// knowsItsEpoch is the invariant of the fields that follow from the last vote.
func (n *provedNode) knowsItsEpoch() {
	m, s := n.Machine, n.memory()
	nodes := m.nodes.Encoded()
	proof.Assert("the membership is that of the last vote", m.membership == cellOf(s.vote.Value).Membership)
	switch {
	case s.standing == paxos.Informed:
	case n.epoch() == 0:
		proof.Assert("the first epoch has the first nodes", nodes == n.Protocol.first.Encoded())
	default:
		proof.Assert("the nodes are those of the epoch", meaning.isSystem(nodes) && hasSystem(n.epoch(), nodes))
	}
	proof.Assert("a node of the epoch has one of its states", !n.keeps() || isProposed(s.vote))
	proof.Assert("a remembered state is a chosen deletion",
		m.ended == "" || m.protocol.remembers && s.standing == paxos.Silent && isLastState(m.ended))
}

// sends says that a message is true by the time that it may leave.
func (n *provedNode) sends(s machine.Send, _ none) {
	hasTrueState(s.Message)
	if s.After <= n.Synced {
		proof.Assert("a promise or a vote that does not wait is durable", isDurable(n.ID, s.Message))
		return
	}
	then, isRecorded := n.after(s.After), false
	switch m := s.Message.(type) {
	case paxos.Promise:
		isRecorded = then.promised == m.Ballot && then.vote.Ballot == m.Vote.Ballot
	case paxos.Accepted:
		isRecorded = then.vote.Ballot == m.Ballot
	}
	proof.Assert("a promise or a vote waits for its record", s.After <= n.Issued && then.standing == paxos.Voting && isRecorded)
}

// A step sends one message to several nodes. Only a Prepare can follow another.
//
//proof:loop (*Node).sendTo 1
func sendsToAll(n *Node, m machine.Message, out *machine.Output) {
	_, isPrepare := m.(paxos.Prepare)
	ahead := Handover{contentOf(n.acceptor).vote}
	proof.Each(0, len(out.Sends), func(i int) {
		s := out.Sends[i]
		proof.Assert("all messages are the same, or go ahead of a Prepare", s.After == 0 && (s.Message == m || isPrepare && s.Message == ahead))
	})
}

func (n *provedNode) recovered(out *machine.Output) {
	disk := contentOf(*n.Storage)
	n.refersTo(disk.vote, out)
	proof.Assert("a node starts without failed ballots", n.Machine.failed == 0)
	// A ballot is offered only when its promise is durable.
	n.offered = Held{Ballot: disk.promised}
	n.after = func(machine.Seq) storage { return disk }
}

func (n *provedNode) beforeStep(machine.Input) {
	proof.Use("BeginningStays")
	roundsAreOrdered(n.memory().promised, n.memory().promised)
	n.was = *n.Machine
}

func (n *provedNode) stepped(in machine.Input, out *machine.Output) {
	if len(out.Records) > 0 {
		n.after = n.after.With(out.Seq, n.memory())
		ownBallotsAreUnused(n.ID, n.memory().promised)
	}
	if r, ok := in.(machine.Request); ok && out.Action != "" {
		n.accepts(r)
	}
	n.countsSlowly()
	n.proposes(in)
	n.concludes(in)
	n.offers(out)
	n.refers(in, out)
}
