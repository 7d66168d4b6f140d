package assumed

import (
	"slices"

	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/paxos/register"
	"github.com/tenet-go/tenet/raft"
)

// node is what outlasts the processes of a node.
type node struct {
	// last is its latest machine, or nil.
	last *hosted
	// reads has the IDs of its reads in Raft.
	reads map[machine.RequestID]bool
	// hasPromised means that it has made a promise of the register durable.
	hasPromised bool
}

// core has the checks that are particular to one proved machine.
type core interface {
	recovered(start)
	stepping(machine.Input)
	stepped(*machine.Output)
}

// start is how a machine has started.
type start struct {
	isFirst, isEmpty bool
	// isIntact means that it is not the first, and has what the last machine has stored.
	isIntact bool
	// hadFault means that the node has got another disk since then, or was repaired.
	hadFault bool
	// former is what the last machine had made durable, or nil.
	former machine.Durable
}

// hosted checks one machine from its recovery on. It does nothing for a machine
// without a proof.
type hosted struct {
	checker
	place   Place
	cluster *cluster
	group   *group
	node    *node
	core    core // nil if the machine has no proof
	// needsContract means that the proof assumes the contract of package machine.
	needsContract bool

	storage Storage
	// The log has made batches durable, and the machine was told of some of them.
	durable, acknowledged machine.Seq
	// held are the outputs that have not left, in their order.
	held []output
}

type output struct {
	effect
	after machine.Seq
}

// effect is a message, a command or a reply, by its hash.
type effect struct {
	kind string
	// to is the receiver of a message, or the request of a reply.
	to   uint64
	hash uint64
}

const (
	aMessage = "message"
	aCommand = "command"
	aReply   = "reply"
)

// Group returns what watches a machine on a host.
func (r *Run) Group(p Place) tap.Group {
	return &hosted{checker: checker{run: r, where: p.String()}, place: p}
}

func (h *hosted) isWatched() bool { return h.core != nil && !h.place.Killed() }

func (h *hosted) Recovered(p machine.Protocol, storage machine.Durable, m machine.Machine, out *machine.Output) {
	switch m := m.(type) {
	case *raft.Node:
		h.proof, h.needsContract = Raft, true
		h.core = raftNode{h, p, m}
	case *multipaxos.Node:
		h.proof, h.needsContract = MultiPaxos, true
		h.core = multiPaxosNode{h, p, m}
	case *register.Node:
		h.proof, h.needsContract = Register, true
		h.core = registerNode{h, p, m}
	case tap.Merger:
		h.proof = Counters
		h.core = countersNode{h, m}
	}
	if !h.isWatched() {
		return
	}
	id := h.place.Identity.Node
	h.cluster, h.group = h.run.locate(h.place)
	if h.group.nodes[id] == nil {
		h.group.nodes[id] = &node{reads: map[machine.RequestID]bool{}}
	}
	h.node = h.group.nodes[id]
	h.storage.Durable = storage.Clone()

	s := start{isFirst: h.node.last == nil, isEmpty: h.run.hash(storage) == h.run.hash(p.Empty(id))}
	if last := h.node.last; last != nil {
		s.former = last.storage.Durable
		s.isIntact = last.storage.Explains(storage)
		s.hadFault = last.place.Disk != h.place.Disk || h.place.Identity.Repaired
		// A twin of the node may still run on the other disk.
		if s.hadFault && (!s.isIntact || last.place.Identity.Folder != h.place.Identity.Folder) {
			h.cluster.hasLostData = true
		}
		if last.place.Disk != h.place.Disk && !last.place.Killed() {
			h.cluster.hasTwin = true
		}
	}
	h.node.last = h
	h.core.recovered(s)
	h.hold(out)
}

// checkRecovery evaluates TrueRecovery, which only a fault can excuse.
func (h *hosted) checkRecovery(s start) {
	h.requireUnless(s.hadFault, TrueRecovery, s.isIntact, "it recovers a state that is not that of its acknowledged records and some later ones")
}

// checkFirstNodes compares the first nodes of this machine with those of the others.
func (h *hosted) checkFirstNodes(own string) {
	if h.group.firstNodes == "" {
		h.group.firstNodes = own
	}
	// A twin of the cluster has the same clusterID, but places its shards by itself.
	// So it may give other first nodes to a group with the same number.
	isSame := own == h.group.firstNodes
	h.requireUnless(h.cluster.hasTwin, SameFirstNodes, isSame, "its first nodes are %s, and those of another node %s", own, h.group.firstNodes)
}

func (h *hosted) Stepping(in machine.Input, _ machine.Machine, out *machine.Output) {
	if !h.isWatched() {
		return
	}
	_, in = machine.Reading(in)
	in = machine.Value(in)
	if h.needsContract {
		h.require(EmptyOutputs, out.Empty(), "the output of the last step was not reset")
		h.checkInput(in)
	}
	h.core.stepping(in)
}

func (h *hosted) checkInput(in machine.Input) {
	switch in := in.(type) {
	case machine.Persisted:
		h.require(OrderedAcks, in.Seq == h.acknowledged+1 && in.Seq <= h.durable,
			"batch %d is acknowledged after batch %d, and the log has made batch %d durable", in.Seq, h.acknowledged, h.durable)
		h.acknowledged = in.Seq
	case machine.Receive:
		wasSent := h.group.sent[envelope{in.From, h.place.Identity.Node, h.run.hash(in.Message)}]
		h.require(TrueMessages, wasSent, "it receives %.200v, which node %d of its cluster has not sent to it", in.Message, in.From)
	}
}

func (h *hosted) Stepped(_ machine.Input, _ machine.Machine, out *machine.Output) {
	if h.isWatched() {
		h.core.stepped(out)
		h.hold(out)
	}
}

// hold notes what the host must do for a step.
func (h *hosted) hold(out *machine.Output) {
	if len(out.Records) > 0 {
		h.storage.Wrote(out.Seq, out.Records)
	}
	if !h.needsContract {
		return
	}
	h.require(FewBatches, out.Seq < 1<<63, "it writes batch %d", out.Seq)
	for _, s := range out.Sends {
		h.held = append(h.held, output{effect{aMessage, uint64(s.To), h.run.hash(s.Message)}, s.After})
	}
	for _, a := range out.Applies {
		h.held = append(h.held, output{effect{aCommand, 0, h.run.hash(a.Command)}, a.After})
	}
	for _, r := range out.Replies {
		h.held = append(h.held, output{effect{aReply, uint64(r.ID), h.run.hash(r.Result)}, r.After})
	}
}

// Wrote does nothing. The records are taken from the machine's output instead, so that
// TrueRecovery also notices a host that writes others.
func (h *hosted) Wrote(machine.Seq, []machine.Record) {}

func (h *hosted) Persisted(seq machine.Seq) {
	if h.isWatched() {
		h.durable = seq
		h.storage.Persisted(seq)
	}
}

func (h *hosted) Sends(to machine.NodeID, m machine.Message) {
	if !h.isWatched() || !h.needsContract {
		return
	}
	hash := h.run.hash(m)
	h.group.sent[envelope{h.place.Identity.Node, to, hash}] = true
	// The transport may also deliver the express part, which the theorem Sends covers.
	if express, ok := m.(machine.Express); ok {
		ahead, _ := express.Express()
		h.group.sent[envelope{h.place.Identity.Node, to, h.run.hash(ahead)}] = true
	}
	if !isProbe(m) {
		h.release(effect{aMessage, uint64(to), hash}, m)
	}
}

func (h *hosted) Applies(c machine.Command) {
	if h.isWatched() && h.needsContract {
		h.release(effect{aCommand, 0, h.run.hash(c)}, c)
	}
}

func (h *hosted) Replies(id machine.RequestID, result machine.Result) {
	if h.isWatched() && h.needsContract {
		h.release(effect{aReply, uint64(id), h.run.hash(result)}, result)
	}
}

// release checks an effect that the host executes.
func (h *hosted) release(e effect, data machine.Data) {
	at := slices.IndexFunc(h.held, func(o output) bool { return o.effect == e && o.after <= h.durable })
	h.require(HeldOutputs, at >= 0, "the %s %.200v leaves, but is no output that is due when batch %d is durable", e.kind, data, h.durable)
	if at < 0 {
		return
	}
	if e.kind == aCommand {
		after := h.held[at].after
		overtakes := slices.ContainsFunc(h.held[:at], func(o output) bool { return o.kind == aCommand && o.after == after })
		h.require(OrderedCommands, !overtakes, "the command %.200v overtakes an earlier one", data)
	}
	h.held = slices.Delete(h.held, at, at+1)
}
