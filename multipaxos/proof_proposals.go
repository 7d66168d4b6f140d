//go:build proof

package multipaxos

// From a client's proposal to its entry, and from there to its answer. Each proposal
// is given one slot, and an entry with the node's ballot.

import (
	"math"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// asked is a proposal with its slot.
type asked struct {
	slot  Index
	entry Entry
}

type proposals = proof.Map[machine.RequestID, asked]

// commandsOf returns the commands that an input proposes, and the ID of the first.
func commandsOf(in machine.Input) (first machine.RequestID, commands []string) {
	request, _ := in.(machine.Request)
	switch op := request.Op.(type) {
	case Propose:
		return request.ID, []string{op.Data}
	case ProposeAll:
		return request.ID, op.Data
	}
	return 0, nil
}

// isAmong reports whether id is one of count IDs from first on.
func isAmong(id, first machine.RequestID, count int) bool {
	return first <= id && uint64(id-first) < uint64(count)
}

func (n *member) expectsNewIDs(in machine.Input) {
	first, commands := commandsOf(in)
	if commands == nil {
		return
	}
	proof.Assume("the IDs of a `ProposeAll` do not wrap around", uint64(len(commands)) <= math.MaxUint64-uint64(first))
	queue := n.Machine.proposals
	proof.Assume("no proposal has the ID of one that waits at its node", proof.Forall(0, len(queue), func(k int) bool {
		return !isAmong(queue[k].ID, first, len(commands))
	}))
}

// withProposals gives slots to the commands of an input.
func (n *member) withProposals(in machine.Input) proposals {
	old := n.was.proposed
	first, commands := commandsOf(in)
	if commands == nil {
		return old
	}
	end, b := n.Machine.log.end(), n.Machine.promised
	return func(id machine.RequestID) asked {
		if isAmong(id, first, len(commands)) {
			k := uint64(id - first)
			return asked{end + 1 + k, Entry{b, commands[k]}}
		}
		return old(id)
	}
}

// hasAppended says that a leader's entries after slot end are the commands of an input,
// once each and in order. It may have refused all of them.
func (n *Node) hasAppended(in machine.Input, end Index) {
	_, commands := commandsOf(in)
	proof.Assert("a leader appends only the commands that were proposed", n.log.end() == end || n.log.end() == end+Index(len(commands)))
	if n.log.end() > end {
		n.hasCommands(end, commands)
	}
}

func (n *Node) hasCommands(end Index, commands []string) {
	proof.Each(0, len(commands), func(k int) {
		proof.Assert("a new entry has its command", n.log.entry(end+1+Index(k)).Data == commands[k])
	})
}

func (n *Node) ballotOf(p Proposal) paxos.Ballot { return paxos.Ballot{Round: p.Round, Proposer: n.id} }

// areWaiting is true of the proposals in the queue.
func (n *Node) areWaiting(queue []Proposal, chosen Index, proposed proposals) {
	proof.Each(0, len(queue), func(k int) {
		p := queue[k]
		a := proposed(p.ID)
		proof.Assert("a proposal waits for its slot", a.slot == p.Index && a.entry.Ballot == n.ballotOf(p) && p.Index > chosen)
		proof.Assert("a proposal is of a ballot that the node has led",
			p.Round > 0 && (p.Round < n.promised.Round || p.Round == n.promised.Round && n.role != Preparing))
		if n.lead == nil || p.Round < n.promised.Round || p.Index <= n.lead.written {
			proof.Assert("a written proposal has its command", isProposed(n.ballotOf(p), p.Index, a.entry))
			return
		}
		proof.Assert("an unwritten proposal has its command", p.Index <= n.log.end() && n.log.entry(p.Index) == a.entry)
	})
}

// areInOrder says that proposals are in the order in which a node can make them.
func areInOrder(queue []Proposal) {
	proof.Each(0, len(queue), func(k int) {
		proof.Each(0, k, func(j int) { proof.Assert("the proposals are in order", precedes(queue[j], queue[k])) })
	})
}

func precedes(p, q Proposal) bool {
	return p.Round < q.Round || p.Round == q.Round && p.Index < q.Index
}

// areApplied is true of the proposals that a command reports as applied.
func (n *Node) areApplied(requests []Proposal, first Index, proposed proposals) {
	proof.Each(0, len(requests), func(k int) {
		p := requests[k]
		a := proposed(p.ID)
		proof.Assert("an applied proposal is among the entries", a.slot == p.Index && first <= p.Index && p.Index <= n.chosen)
		proof.Assert("the entry of an applied proposal has its ballot", p.Round > 0 && n.log.entry(p.Index).Ballot == n.ballotOf(p))
		proof.Assert("an applied proposal has its command", isProposed(n.ballotOf(p), p.Index, a.entry))
	})
}

// The proposals that are not applied.

// isOverwritten reports whether the node knows that another entry is chosen.
func (n *Node) isOverwritten(a asked) bool {
	return n.log.base < a.slot && a.slot <= n.chosen && n.log.entry(a.slot).Ballot != a.entry.Ballot
}

// wasUnwritten reports whether the node led before the step, and had passed an entry
// neither to its disk nor to a follower.
func (was past) wasUnwritten(a asked) bool {
	return was.leads && a.entry.Ballot == was.promised && was.promised.Round > 0 && was.written < a.slot && a.slot <= was.end
}

// hasAnswered is true of the replies so far in a step. abdicates says that the node
// does not lead after it.
func (n *Node) hasAnswered(out *machine.Output, was past, abdicates bool) {
	proof.Each(0, len(out.Replies), func(i int) {
		reply := out.Replies[i]
		if !is[NotApplied](reply.Result) {
			proof.Assert("any other reply is harmless", harmlessReplies().Has(reply.Result))
			return
		}
		a := was.proposed(reply.ID)
		proof.Assert("a proposal that is not applied is overwritten or unwritten", n.isOverwritten(a) || abdicates && was.wasUnwritten(a))
	})
}

// mayRefuse is true of the reply NotApplied.
func (n *member) mayRefuse(reply machine.Reply) {
	a := n.was.proposed(reply.ID)
	proof.Assert("a refused proposal is overwritten or withdrawn", n.Machine.isOverwritten(a) || a.isWithdrawn())
}

func (a asked) isWithdrawn() bool {
	return a.entry.Ballot.Round > 0 && isProposed(a.entry.Ballot, a.slot, Entry{})
}

// refuses concludes that the entry of a proposal will never be applied.
func (n *member) refuses(reply machine.Reply) {
	proof.Use("TypeOK", "DecisionsStand")
	lost := loss{of: n.was.proposed(reply.ID)}
	sent(n.ID, None, lost)
	lost.excludesApplying()
}

// loss tells a client that its proposal is lost. No node sends this message. It is one
// so that the theorem Delivers shows that it stays true.
type loss struct {
	Dismiss // for the methods of a message
	of      asked
}

func (l loss) isTrue() {
	proof.Assert("the proposal is lost", l.of.isWithdrawn() ||
		proof.Holds(`\E <<s, v>> \in decisions : s = $1 /\ v # $2`, l.of.slot, proof.Name(l.of.entry)))
}

// excludesApplying denies what (*member).applies proves of each applied entry.
//
//proof:lemma
func (l loss) excludesApplying() {
	proof.Given(l.isTrue)
	proof.Use("Agreement")
	proof.Assert("a lost entry is not applied", !isDecided(l.of.slot, l.of.entry) || !isGenuine(l.of.slot, l.of.entry))
}

// The loops over the queue.

//proof:loop (*Node).request 1
func proposeAllLoop(n *member, op ProposeAll, done int) {
	m := n.Machine
	m.hasCommands(n.was.end, op.Data[:done])
	proof.Assert("each command has one entry", m.log.end() == atEntry(m.log.end)+Index(done))
	proof.Assert("the node owns its spare capacity",
		proof.Owned(spare(m.log.entries)) && proof.Owned(m.log.spans) && proof.Owned(spare(m.proposals)))
	n.hasLog()
	m.hasProposedLog()
	m.areWaiting(m.proposals, m.chosen, n.was.proposed)
	areInOrder(m.proposals)
}

//proof:contract (*Node).choose
func chooseContract(n *Node, index Index, out *machine.Output, was past) {
	n.isWellFormed()
	proof.Assert("the first members stay", n.roster.Index == 0 && len(n.roster.Retired) == 0)
	proof.Assert("written slots are chosen", index <= n.writtenEnd())
	arePlain(n.log.entries[:n.writtenEnd()-n.log.base])
	n.areWaiting(n.proposals, n.chosen, was.proposed)
	areInOrder(n.proposals)
	n.hasAnswered(out, was, n.lead == nil)
	proof.Modifies(&n.chosen, &n.proposals, &n.roster, &n.removed, &out.Replies, &out.Applies)
	proof.ModifiesAll(out.Replies, out.Applies)
	then, chosen, room, commands := proof.Now(), n.chosen, spare(n.proposals), len(out.Applies)
	proof.Assert("at most one command comes before", commands <= 1)
	restored, restores := restoredFirst(out)

	n.choose(index, out)

	proof.Assert("the slots are chosen", n.chosen == max(chosen, index) && n.roster == n.config.first)
	n.areWaiting(n.proposals, n.chosen, was.proposed)
	areInOrder(n.proposals)
	n.hasAnswered(out, was, n.lead == nil)
	proof.Assert("the queue keeps its room, or has new memory", proof.Same(spare(n.proposals), room) || proof.Fresh(then, n.proposals))
	if restores {
		still, ok := restoredFirst(out)
		proof.Assert("the snapshot stays first", ok && still == restored)
	}
	if index <= chosen {
		proof.Assert("the application gets nothing", len(out.Applies) == commands)
		return
	}
	proof.Assert("the application gets one command", len(out.Applies) == commands+1)
	a := out.Applies[commands]
	c, ok := a.Command.(ApplyEntries)
	proof.Assert("the application gets the newly chosen entries at once", ok && c.First == chosen+1 && a.After == 0)
	n.hasChosen(c, was.proposed)
	proof.Assert("the application gets none of the queue's room", proof.Disjoint(c.Requests[:cap(c.Requests)], spare(n.proposals)))
}

// restoredFirst returns the first command, if that restores a snapshot at once.
func restoredFirst(out *machine.Output) (c RestoreSnapshot, ok bool) {
	if len(out.Applies) == 0 || out.Applies[0].After != 0 {
		return c, false
	}
	c, ok = out.Applies[0].Command.(RestoreSnapshot)
	return c, ok
}

//proof:loop (*pending.Proposals).Settle 1
func settleLoop(n *Node, q []Proposal, count int, first Index, was past) {
	proof.Assert("the count is in the queue", 0 <= count && count <= len(q))
	n.areApplied(q[:count], first, was.proposed)
}

//proof:loop (*pending.Proposals).Settle 2
func settleAllLoop(n *Node, q, applied, waiting []Proposal, out *machine.Output, first Index, was past, done int) {
	proof.Assert("the two lists have new memory of their own", proof.Fresh(proof.Entry(), applied) &&
		proof.Fresh(proof.Entry(), waiting) && proof.Disjoint(applied[:cap(applied)], waiting[:cap(waiting)]))
	n.areApplied(applied, first, was.proposed)
	n.areKept(waiting, q, done, was.proposed)
	n.hasAnswered(out, was, n.lead == nil)
}

//proof:loop (*pending.Proposals).Abandon 1
func abandonLoop(n *Node, queue *[]Proposal, waiting []Proposal, out *machine.Output, was past, done int) {
	n.areKept(waiting, *queue, done, was.proposed)
	n.hasAnswered(out, was, true)
}

// areKept is true of what a loop has kept of the first proposals of a queue.
func (n *Node) areKept(kept, queue []Proposal, done int, proposed proposals) {
	n.areWaiting(kept, n.chosen, proposed)
	areInOrder(kept)
	proof.Each(0, len(kept), func(k int) {
		proof.Each(done, len(queue), func(j int) { proof.Assert("the kept proposals come first", precedes(kept[k], queue[j])) })
	})
}

//proof:contract (*Node).abdicate
func abdicateContract(n *Node, out *machine.Output, voted ballots, was past) {
	n.isWellFormed()
	proof.Assert("a leader abdicates at the beginning of a step", n.lead != nil && len(out.Replies) == 0 &&
		was.leads && was.promised == n.promised && was.written == n.lead.written && was.end == n.log.end())
	proof.Assert("the leader changes no members", n.lead.stop == 0 && n.lead.change.id == 0)
	n.log.isWellFormed(voted)
	n.areWaiting(n.proposals, n.chosen, was.proposed)
	areInOrder(n.proposals)
	proof.Modifies(&n.lead, &n.proposals, &n.log.entries, &n.log.spans, &out.Replies, &out.Timers)
	proof.ModifiesAll(out.Replies, out.Timers)
	then, old := proof.Now(), n.log

	n.abdicate(out)

	proof.Assert("the node has no leadership, and its queue no room", n.lead == nil && cap(n.proposals) == len(n.proposals))
	n.log.isTruncated(then, old, was.written, voted)
	n.areWaiting(n.proposals, n.chosen, was.proposed)
	areInOrder(n.proposals)
	abdicatingLoop(out, was)
}

//proof:loop (*pending.Proposals).DropUnwritten 1
func dropLoop(q []Proposal, kept int, term, written uint64) {
	proof.Assert("the count is in the queue", 0 <= kept && kept <= len(q))
	proof.Each(kept, len(q), func(k int) {
		proof.Assert("only unwritten proposals are dropped", q[k].Round == term && q[k].Index > written)
	})
}

//proof:loop (*pending.Reads).Fail 1
//proof:loop (*pending.Proposals).DropUnwritten 2
func abdicatingLoop(out *machine.Output, was past) {
	proof.Each(0, len(out.Replies), func(i int) {
		reply := out.Replies[i]
		proof.Assert("a leader that abdicates refuses only unwritten proposals",
			harmlessReplies().Has(reply.Result) || is[NotApplied](reply.Result) && was.wasUnwritten(was.proposed(reply.ID)))
	})
}
