package multipaxos

import (
	"github.com/tenet-go/tenet/machine"
)

// propose puts a command into the next free slot of the leader's log (action
// Propose in spec/multipaxos/MultiPaxos.tla). flush votes for it and sends it.
func (n *Node) propose(id machine.RequestID, data string, out *machine.Output) {
	out.Action = ActionPropose
	e := Entry{n.promised, data}
	n.log.add(e, n.promised)
	n.lead.waiting += e.size()
	n.proposals = append(n.proposals, Proposal{n.log.last(), n.promised.Round, id})
}

// reserve makes room for that many proposals and their entries.
func (n *Node) reserve(proposals int) {
	proposalQueue.Reserve(&n.proposals, proposals)
	n.log.reserve(proposals)
}

// flush votes for the entries that were added since the last flush, and sends
// them (PMS, phase 2a; action Flush in spec/multipaxos/MultiPaxos.tla). The
// leader's disk writes at the same time as those of the others.
func (n *Node) flush(out *machine.Output) {
	if n.role != Leader {
		return
	}
	l := n.lead
	stopped := l.stop != 0
	n.proposeRoster(out)
	acts := !stopped && l.written < n.log.last()
	if acts {
		entries := n.log.between(l.written+1, n.log.last())
		out.Records = append(out.Records, Voted{Votes{n.promised, l.written + 1, entries}, n.chosen})
		l.written = n.log.last()
	}
	if n.lead.reads.BeginRound() {
		n.sendAll(Heartbeat{n.promised, l.reads.Round, false}, 0, out)
		acts = true
	}
	for i := range l.followers {
		acts = n.replicate(&l.followers[i], out) || acts
	}
	if !acts {
		return
	}
	out.Action = ActionFlush
	n.confirmReads(out)
}

// replicate sends a follower as many entries as the limits allow. It reports
// whether it has sent a message.
func (n *Node) replicate(f *follower, out *machine.Output) bool {
	if f.sending == Replicate && f.next <= n.log.base {
		f.begin(Snapshot, 0)
	}
	switch f.sending {
	case Probe:
		return false
	case Snapshot:
		if f.paused {
			return false
		}
		n.sendChunk(f, out)
		return true
	case Replicate:
	}
	sent := false
	for f.next <= n.lead.written && !f.full(n.config) {
		entries, size := n.log.from(f.next, n.lead.written, n.config.MaxMessageBytes)
		n.sendAccept(f, entries, out)
		f.next += Index(len(entries))
		f.bytes += size
		sent = true
	}
	if !sent && f.told < n.chosen {
		n.sendAccept(f, nil, out)
		sent = true
	}
	return sent
}

// sendAccept sends entries from the follower's next slot on. Followers that need
// the same entries are sent the same message.
func (n *Node) sendAccept(f *follower, entries []Entry, out *machine.Output) {
	f.told = n.chosen
	first := Index(0)
	if len(entries) > 0 {
		first = f.next
	}
	if last := len(out.Sends) - 1; last >= 0 {
		if m, ok := out.Sends[last].Message.(Accept); ok && m.First == first && len(m.Entries) == len(entries) {
			n.send(f.id, out.Sends[last].Message, out)
			return
		}
	}
	n.send(f.id, Accept{Votes{n.promised, first, entries}, n.chosen}, out)
}

// sendAll sends a message to all followers or, if the node does not lead, to all
// other voters.
func (n *Node) sendAll(m machine.Message, after machine.Seq, out *machine.Output) {
	if n.lead != nil {
		for i := range n.lead.followers {
			out.Send(n.lead.followers[i].id, m, after)
		}
		return
	}
	for _, id := range n.roster.nodes.Members() {
		if id != n.id {
			out.Send(id, m, after)
		}
	}
}

// handleAccepted counts the votes of an acceptor (action HandleAccepted in
// spec/multipaxos/MultiPaxos.tla). They count only if it has the log up to the
// roster, so that the old voters are not needed once a later slot is chosen (P09 in
// mutants/scenarios.md).
func (n *Node) handleAccepted(from machine.NodeID, m Accepted, out *machine.Output) {
	if n.role != Leader || m.Ballot != n.promised {
		return
	}
	if n.lead.stop != 0 {
		// A leader that has missed a change can hear of slots that the next voters
		// have chosen. It needs the part up to its roster to end its ballot.
		m.Last = min(m.Last, n.lead.stop)
	}
	f := n.lead.follower(from)
	if f == nil || m.Last > n.lead.written {
		return
	}
	out.Action = ActionHandleAccepted
	if f.life != m.Life {
		*f = n.newFollower(Seat{from, m.Life})
	}
	f.active = true
	if m.After <= f.match || f.match >= n.roster.Index {
		n.lead.tally.add(f.self, max(m.After, f.match), m.Last)
	}
	if m.After <= f.match {
		n.matched(f, m.Last, m.After == 0)
	}
	n.handOver(f, out)
	n.advance(out)
}

// matched notes that a follower has accepted all slots up to last. If all means
// that it has accepted no more, entries that were sent before the last heartbeat
// are lost, unless some of them were accepted since: then they are sent again.
func (n *Node) matched(f *follower, last Index, all bool) {
	f.lost = all && last < f.match
	if last > f.match {
		if f.sending == Replicate {
			f.bytes -= n.log.size(f.match+1, min(last, f.next-1))
		}
		f.match, f.late = last, false
	}
	switch {
	case f.sending == Probe, f.sending == Snapshot && f.match >= n.log.base, f.sending == Replicate && (f.late && all || f.next <= f.match):
		f.begin(Replicate, f.match+1)
	}
}

// advance applies what a quorum of phase 2 has accepted. That can end the lead.
func (n *Node) advance(out *machine.Output) {
	l := n.lead
	l.tally.advance(&n.roster.nodes)
	if l.tally.chosen <= n.chosen {
		return
	}
	l.waiting -= n.log.size(n.chosen+1, l.tally.chosen)
	changing := n.changing()
	n.choose(l.tally.chosen, out)
	if n.chosen == l.stop {
		n.succeed(out)
	} else if changing {
		n.conclude(out)
	}
	if n.role == Leader {
		n.confirmReads(out)
	}
}
