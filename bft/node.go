package bft

import (
	"fmt"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// Node is one member of a cluster. It is a machine.Machine.
type Node struct {
	id       machine.NodeID
	protocol *Protocol
	state    Storage // including the records in flight
	journal  machine.Journal
	peers    []peer // in the order of Config.Nodes

	view      uint64 // the first view after the log that has not ended
	delivered uint64 // the height that the application has been given

	queue      []string // oldest first
	queued     map[string]bool
	queueBytes int

	timedView      uint64 // the view for which timer is pending, or 0
	timer          ViewTimer
	retransmitting bool
}

type peer struct {
	final uint64 // the highest Status.Final; it only stops retransmission
	// silent means that the peer's view timed out without a proposal, and that
	// nothing has arrived from it since. Its views are nullified at once.
	silent bool
	// held counts the responses to the peer that had to wait for the disk, since
	// a write last completed.
	held int
}

// View returns the node's current view.
func (n *Node) View() uint64 { return n.view }

// Final returns the last committed block.
func (n *Node) Final() Checkpoint { return n.state.Final() }

// Queued returns the number of submitted commands that are not committed yet.
func (n *Node) Queued() int { return len(n.queue) }

// Describe returns the state as text, one fact per line.
func (n *Node) Describe() []string {
	return append(n.state.Describe(), fmt.Sprintf("view %d", n.view), fmt.Sprintf("queue %q", n.queue))
}

// Clone implements machine.Machine.
func (n *Node) Clone() machine.Machine {
	c := *n
	c.state, c.peers = n.state.clone(), slices.Clone(n.peers)
	c.queue, c.queued = slices.Clone(n.queue), maps.Clone(n.queued)
	return &c
}

// step is a node during one call of Step.
type step struct {
	*Node
	out     *machine.Output
	records []machine.Record
	// binding means that the step's effects must wait for its own records.
	// Otherwise they wait only for earlier ones: a certificate of durable votes
	// remains true if this node forgets it.
	binding bool
	// sources are the peers to fetch missing blocks from, or nil for all.
	sources []machine.NodeID
}

// Step implements machine.Machine.
func (n *Node) Step(in machine.Input, out *machine.Output) {
	s := step{Node: n, out: out}
	var action machine.Action
	switch in := machine.Value(in).(type) {
	case machine.Receive:
		action = s.receive(in.From, in.Message)
	case machine.Request:
		switch op := in.Op.(type) {
		case Submit:
			action = "Submit"
			out.Reply(in.ID, s.submit(op.Command), 0)
		case Compact:
			action = "Compact"
			out.Reply(in.ID, s.compact(op), 0)
		}
	case machine.Fire:
		if n.timedView != 0 && in.Timer == n.timer {
			action = "Timeout"
			s.timeout()
		} else if n.retransmitting && in.Timer == (RetransmitTimer{}) {
			action = "Retransmit"
			s.retransmit()
		}
	case machine.Flush:
		if s.propose() {
			action = "Propose"
		}
	case machine.Persisted:
		n.journal.Acknowledge(in.Seq)
		for i := range n.peers {
			n.peers[i].held = 0
		}
		out.Action = "Persisted"
	}
	if action != "" {
		s.finish(action)
	}
}

func (s *step) receive(from machine.NodeID, message machine.Message) machine.Action {
	i, member := s.protocol.index(from)
	if !member || from == s.id {
		return ""
	}
	var action machine.Action
	var handled bool
	switch m := message.(type) {
	case Proposal:
		action, handled = "HandleProposal", s.handleProposal(m)
	case Vote:
		action, handled = "HandleVote", s.handleVote(m)
	case Certificate:
		action, handled = "HandleCertificate", s.handleCertificate(from, m)
	case Block:
		action, handled = "HandleBlock", s.handleBlock(from, m)
	case Fetch:
		action, handled = "HandleFetch", s.respond(from, func() bool { return s.handleFetch(from, m) })
	case Status:
		action, handled = "HandleStatus", s.respond(from, func() bool { s.handleStatus(from, m); return true })
	}
	if action == "" || !handled && !s.peers[i].silent {
		return ""
	}
	s.peers[i].silent = false
	return action
}

// finish does what the input has enabled, and completes the output.
func (s *step) finish(action machine.Action) {
	for s.advance() {
	}
	s.fetch()
	s.deliver()
	s.setTimers()

	out, after := s.out, s.journal.Last()
	out.Action = action
	if len(s.records) > 0 {
		out.Persist(s.journal.Next(), s.records...)
	}
	if s.binding {
		after = s.journal.Last()
	}
	for i := range out.Sends {
		out.Sends[i].After = after
	}
	for i := range out.Applies {
		out.Applies[i].After = after
	}
	if action == "Compact" {
		out.Replies[0].After = after
	}
}

// write applies a record to the state, and adds it to the step's batch.
func (s *step) write(r machine.Record) {
	if err := s.state.Add(r); err != nil {
		panic(err) // each caller has checked the record against the state
	}
	s.records = append(s.records, r)
}

// send sends m to these nodes, or to all if there are none. It skips this node.
func (s *step) send(m machine.Message, to ...machine.NodeID) {
	if len(to) == 0 {
		to = s.protocol.config.Nodes
	}
	for _, id := range to {
		if id != s.id {
			s.out.Send(id, m, 0)
		}
	}
}

func (n *Node) peer(id machine.NodeID) *peer {
	i, _ := n.protocol.index(id)
	return &n.peers[i]
}

func (s *step) submit(command string) Result {
	switch size := len(command) + commandOverhead; {
	case s.queued[command]:
	case size > s.protocol.config.MaxBlockBytes:
		return TooLarge
	case s.queueBytes+size > s.protocol.config.MaxQueueBytes:
		return Busy
	default:
		if s.queued == nil {
			s.queued = map[string]bool{}
		}
		s.queue, s.queued[command] = append(s.queue, command), true
		s.queueBytes += size
	}
	return Accepted
}

// compact truncates the log, or skips ahead (action Compact in
// spec/bft/Simplex.tla).
func (s *step) compact(c Compact) Result {
	if c.Height > s.state.base.Height {
		if !s.state.admits(c.Checkpoint) {
			return Mismatch
		}
		s.write(c)
		s.binding = true
	}
	return Accepted
}

// deliver passes newly committed blocks to the application, and removes their
// commands from the queue.
func (s *step) deliver() {
	base := s.state.base
	if s.delivered < base.Height {
		s.delivered = base.Height
		s.out.Apply(Restore{base}, 0)
	}
	for _, e := range s.state.log[s.delivered-base.Height:] {
		s.delivered++
		s.out.Apply(Commit{Checkpoint{s.delivered, e.ref()}, e.Commands}, 0)
		for _, c := range e.Commands {
			if s.queued[c] {
				delete(s.queued, c)
				s.queueBytes -= len(c) + commandOverhead
			}
		}
	}
	if len(s.queued) < len(s.queue) {
		s.queue = slices.DeleteFunc(s.queue, func(c string) bool { return !s.queued[c] })
	}
}

// busy reports whether the node has a reason to end its view. A vote for a
// later view is none, or one faulty message would keep the node busy forever.
func (n *Node) busy() bool {
	return len(n.queue) > 0 || slices.ContainsFunc(n.state.rounds, func(r round) bool {
		return r.view <= n.view || r.certs != [kinds]*Certificate{}
	})
}

// unacknowledged reports whether a peer may lack the last committed block.
func (n *Node) unacknowledged(id machine.NodeID) bool {
	return id != n.id && n.peer(id).final < n.state.Final().View
}

func (s *step) setTimers() {
	busy, timed := s.busy(), uint64(0)
	if busy && !s.state.round(s.view).voted(Nullify, s.id) {
		timed = s.view
	}
	if timed != s.timedView {
		if s.timedView != 0 {
			s.out.StopTimer(s.timer)
		}
		s.timedView, s.timer = timed, ViewTimer{}
		if timed != 0 {
			// Without faults, a view begins before the previous one commits.
			s.timer.Backoff = uint8(min(max(s.view-s.state.Final().View, 2)-2, maxBackoff))
			s.out.SetTimer(s.timer)
		}
	}
	if !s.retransmitting && (busy || slices.ContainsFunc(s.protocol.config.Nodes, s.unacknowledged)) {
		s.retransmitting = true
		s.out.SetTimer(RetransmitTimer{})
	}
}
