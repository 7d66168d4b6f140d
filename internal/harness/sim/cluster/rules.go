package cluster

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/recovery/vr"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// A leader that decides without a quorum harms clients only if the missing nodes
// disagree, which takes several faults. So each decision is compared with the
// messages that the node has received. The quorum code of the logs is not used.

// rules checks the steps of one group in one process.
type rules struct {
	c       *Cluster
	p       *sim.Process
	durable machine.Durable
	last    position
	// The responses in the current term: the nodes that have voted, the logs that they
	// have reported in a view change, and their highest indexes and heartbeat rounds.
	votes, acks, rounds map[machine.NodeID]uint64
	logs                map[machine.NodeID]vr.Stamp
	// reads has the leader's heartbeat round at the arrival of each read.
	reads    map[request]uint64
	refusals map[[2]uint64][]time.Duration // by session and sequence number
	// With views, any node serves reads. arrivals numbers them, and confirmed has the
	// latest one that each node has confirmed.
	arrivals  map[machine.RequestID]uint64
	confirmed map[machine.NodeID]uint64
}

type request struct {
	from machine.NodeID
	id   machine.RequestID
}

// position is the state of a node, in terms that all logs share.
type position struct {
	leads               bool
	term, commit, round uint64
	// voters are the sets of which a quorum needs a majority each.
	voters [2][]replog.Member
}

func (c *Cluster) watch(p *sim.Process, _ uint64, durable machine.Durable) sim.Watcher {
	r := &rules{c: c, p: p, durable: durable, refusals: map[[2]uint64][]time.Duration{}}
	r.arrivals, r.confirmed = map[machine.RequestID]uint64{}, map[machine.NodeID]uint64{}
	return r.step
}

func (r *rules) positionOf(m machine.Machine) position {
	switch n := m.(type) {
	case *raft.Node:
		c, _ := n.Configuration()
		voters := [...][2][]replog.Member{raft.CatchingUp: {c.Old, c.Old}, raft.Joint: {c.Old, c.New}, raft.Final: {c.New, c.New}}
		return position{n.Role() == raft.Leader, uint64(n.Term()), n.Commit(), n.Round(), voters[c.Phase]}
	case *multipaxos.Node:
		members := n.Roster().Members
		return position{n.Role() == multipaxos.Leader, n.Promised().Round, n.Chosen(), n.Round(), [2][]replog.Member{members, members}}
	}
	s := m.(replog.Node).State()
	return position{s.Role == "leader", s.Term, s.Committed, 0, [2][]replog.Member{r.c.members, r.c.members}}
}

func (r *rules) step(in machine.Input, m machine.Machine, out *machine.Output) {
	if _, ok := m.(replog.Node); !ok {
		return
	}
	if _, in = machine.Reading(in); out.Empty() {
		r.checkRetries(in)
		return
	}
	before, now, self := r.last, r.positionOf(m), r.p.Machine.ID
	if r.last = now; now.term != before.term || r.votes == nil {
		r.votes, r.acks, r.rounds = map[machine.NodeID]uint64{}, map[machine.NodeID]uint64{}, map[machine.NodeID]uint64{}
		r.reads, r.logs, before.leads = map[request]uint64{}, map[machine.NodeID]vr.Stamp{}, false
		if n, ok := m.(*vr.Node); ok {
			r.logs[self] = vr.Stamp{Normal: n.State().LastTerm, Op: n.State().Last}
		}
	}
	r.note(in, out)
	if before.leads && r.c.app.Read != nil && !slices.Equal(before.voters[1], now.voters[1]) && r.c.Node(self) != nil {
		r.c.app.Read(r.c.Node(self))
	}
	if n, ok := m.(*raft.Node); ok && len(out.Records) > 0 {
		r.checkConfiguration(n)
	}
	if n, ok := m.(*multipaxos.Node); ok {
		r.checkRoster(n)
	}
	if r.c.w.Setting("log") != "chain" { // which has leases
		r.checkViewReads(out)
	}
	switch n, views := m.(*vr.Node); {
	case !now.leads:
		return
	case !before.leads && views:
		r.checkView(n.State().Last)
	case !before.leads:
		r.demand("becomes the leader", r.votes, 1, true)
	case now.commit > before.commit && r.c.w.Setting("log") != "chain": // whose tail commits
		r.demand("commits", r.acks, now.commit, stored(r.durable) >= now.commit)
	}
	for _, reply := range out.Replies {
		r.checkRead(request{self, reply.ID})
	}
	for _, send := range out.Sends {
		switch response := send.Message.(type) {
		case raft.ReadResponse:
			r.checkRead(request{send.To, response.ID})
		case multipaxos.ReadResponse:
			r.checkRead(request{send.To, response.ID})
		}
	}
}

// note records the responses and reads among the inputs.
func (r *rules) note(in machine.Input, out *machine.Output) {
	from, id, what := r.p.Machine.ID, machine.RequestID(0), any(nil)
	switch in := in.(type) {
	case machine.Receive:
		from, what = in.From, in.Message
	case machine.Request:
		id, what = in.ID, in.Op
		if !r.c.consensus() && out.Action == "Read" {
			r.arrivals[id] = uint64(len(r.arrivals) + 1)
		}
	}
	raise := func(responses map[machine.NodeID]uint64, term, value uint64, counts bool) {
		if counts && term == r.last.term {
			responses[from] = max(responses[from], value)
		}
	}
	read := func(id machine.RequestID) {
		if byLease := r.c.w.Bool("leases") && len(out.Replies)+len(out.Sends) > 0; r.last.leads && !byLease {
			r.reads[request{from, id}] = r.last.round
		}
	}
	switch m := what.(type) {
	case raft.VoteResponse:
		raise(r.votes, uint64(m.Term), 1, m.Granted && !m.Pre)
	case multipaxos.Promise:
		raise(r.votes, m.Ballot.Round, 1, !m.More)
	case vr.DoViewChange:
		if m.View == r.last.term {
			r.logs[from] = m.Stamp
		}
	case raft.AppendResponse:
		raise(r.acks, uint64(m.Term), m.Index, !m.Rejected)
	case multipaxos.Accepted:
		raise(r.acks, m.Ballot.Round, m.Last, true)
	case vr.PrepareOK:
		raise(r.acks, m.View, m.Op, true)
	case raft.HeartbeatResponse:
		raise(r.rounds, uint64(m.Term), m.Round, true)
	case multipaxos.HeartbeatResponse:
		raise(r.rounds, m.Ballot.Round, m.Round, true)
	case machine.PartMessage:
		r.c.receiving[r.p.Machine.ID] = m.Part().Offset+m.Part().Length < m.Part().Blob.Size
	case raft.Read, multipaxos.Read:
		read(id)
	case vr.Confirm:
		r.confirmed[from] = max(r.confirmed[from], r.arrivals[m.ID])
	case raft.ReadRequest:
		read(m.ID)
	case multipaxos.ReadRequest:
		read(m.ID)
	}
}

// isQuorum reports whether a majority of each set of voters agrees.
func (r *rules) isQuorum(agrees func(machine.NodeID) bool) bool {
	return !slices.ContainsFunc(r.last.voters[:], func(members []replog.Member) bool {
		margin := 0
		for _, m := range members {
			if m.Kind != replog.Learner && agrees(m.ID) {
				margin++
			} else if m.Kind != replog.Learner {
				margin--
			}
		}
		return margin <= 0
	})
}

// demand checks that a quorum has responded with at least a value. own says whether
// the leader itself counts.
func (r *rules) demand(decision string, responses map[machine.NodeID]uint64, least uint64, own bool) {
	if !r.isQuorum(func(id machine.NodeID) bool { return responses[id] >= least || own && id == r.p.Machine.ID }) {
		r.c.w.Failf("a quorum backs each decision", "%s %s in term %d with the responses %v, expected at least %d from a majority of each of %v",
			r.p.Name, decision, r.last.term, responses, least, r.last.voters)
	}
}

func (r *rules) checkRead(read request) {
	if round, waited := r.reads[read]; waited {
		delete(r.reads, read)
		r.demand("confirms a read", r.rounds, round+1, true)
	}
}

// checkViewReads checks that a majority has confirmed the view since each read arrived.
func (r *rules) checkViewReads(out *machine.Output) {
	for _, reply := range out.Replies {
		if result, ok := reply.Result.(vr.Result); ok && result.Outcome == replog.Done && r.arrivals[reply.ID] > 0 {
			r.demand("confirms a read", r.confirmed, r.arrivals[reply.ID], true)
		}
	}
}

// checkRoster checks that a node would pass its snapshot on with the members that it has stored.
func (r *rules) checkRoster(n *multipaxos.Node) {
	if s, ok := r.durable.(*multipaxos.Storage); ok && s.Snapshot() == n.Snapshot() && s.SnapshotRoster() != n.SnapshotRoster() {
		r.c.w.Failf("the configuration is that of the log", "%s has the roster %q for its snapshot, but has stored %q", r.p.Name, n.SnapshotRoster(), s.SnapshotRoster())
	}
}

// checkView checks that a view change ends with the most recent log of a majority.
func (r *rules) checkView(length uint64) {
	valid := r.logs[r.p.Machine.ID].Normal == r.last.term // the view needed no change
	for _, best := range r.logs {
		valid = valid || best.Op == length && r.isQuorum(func(id machine.NodeID) bool {
			s, reported := r.logs[id]
			return reported && slices.Compare([]uint64{s.Normal, s.Op}, []uint64{best.Normal, best.Op}) <= 0
		})
	}
	if !valid {
		r.c.w.Failf("a quorum backs each decision", "%s begins view %d with %d entries, expected the most recent log of a majority of %+v", r.p.Name, r.last.term, length, r.logs)
	}
}

// checkConfiguration checks that a node uses the last configuration that it has.
func (r *rules) checkConfiguration(n *raft.Node) {
	base, _ := n.Base()
	index, data := n.Snapshot().MembersIndex, n.Snapshot().Members
	for i, entries := n.Snapshot().Index-base, n.Entries(); i < uint64(len(entries)); i++ {
		if entries[i].Kind == raft.Members {
			index, data = base+i+1, entries[i].Data
		}
	}
	if c, at := n.Configuration(); at != index || at > 0 && c.Data() != data {
		r.c.w.Failf("the configuration is that of the log", "%s uses %v of index %d, but the last one in its log or snapshot has index %d", r.p.Name, c, at, index)
	}
}

// maxRefusals bounds the attempts at one command in a second. Delays that double from
// 5 ms allow 10.
const maxRefusals = 15

// checkRetries counts how often the log refuses the same command.
func (r *rules) checkRetries(in machine.Input) {
	var entry rsm.Entry
	request, _ := in.(machine.Request)
	switch op := request.Op.(type) {
	case raft.Propose:
		entry, _ = rsm.DecodeEntry(op.Data)
	case multipaxos.Propose:
		entry, _ = rsm.DecodeEntry(op.Data)
	}
	if c, ok := entry.(rsm.Command); ok && c.Data != "" { // probes have no data, and share their numbers
		key, now := [2]uint64{c.Session, c.Seq}, r.c.w.Elapsed()
		r.refusals[key] = append(slices.DeleteFunc(r.refusals[key], func(at time.Duration) bool { return now-at > time.Second }), now)
		if len(r.refusals[key]) > maxRefusals {
			r.c.w.Failf("retries back off", "%s refuses command %d of session %d more than %d times in a second", r.p.Name, c.Seq, c.Session, maxRefusals)
		}
	}
}
