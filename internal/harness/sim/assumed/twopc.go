package assumed

import (
	"slices"

	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// twopcCluster is what the machines of package twopc have done in all groups of a cluster.
type twopcCluster struct {
	isCoordinator map[machine.NodeID]bool
	sent          map[envelope]bool
	enlisted      map[twopc.Txn]twopc.NodeSet
	// asked has the transactions that a client has asked to commit.
	asked map[twopc.Txn]bool
	// committed has the participants whose applications have got CommitBranch.
	committed map[twopc.Txn]twopc.NodeSet
}

func newTwopcCluster() twopcCluster {
	return twopcCluster{
		isCoordinator: map[machine.NodeID]bool{}, sent: map[envelope]bool{},
		enlisted: map[twopc.Txn]twopc.NodeSet{}, asked: map[twopc.Txn]bool{}, committed: map[twopc.Txn]twopc.NodeSet{},
	}
}

// embedded checks the machines of package twopc that an application steps. Both
// kv/shard and twopc/coordinator do so in ways that the proof excludes. Those are
// evaluated as its scope, and the assumptions that they keep as duties.
type embedded struct {
	checker
	*twopcCluster
}

func (e *embedded) note(event any) {
	switch event := event.(type) {
	case tap.Recovering:
		// A service keeps no records of these machines, so it has made up any that it passes.
		e.scope(OwnRecords, len(event.Records) == 0)
	case tap.Adopting:
		e.scope(NoAdopt, false)
	case tap.Stepping:
		e.stepping(event)
	case tap.Stepped:
		e.stepped(event)
	}
}

func idOf(m machine.Machine) machine.NodeID { return m.(interface{ ID() machine.NodeID }).ID() }

func (e *embedded) stepping(step tap.Stepping) {
	id := idOf(step.Machine)
	c, isCoordinator := step.Machine.(*twopc.Coordinator)
	was, isKnown := e.isCoordinator[id]
	e.require(OneRole, !isKnown || was == isCoordinator, "node %d is a coordinator and a participant", id)
	e.isCoordinator[id] = isCoordinator
	if isCoordinator {
		e.require(SmallCounters, max(c.Epoch(), c.Next()) < 1<<63, "its coordinator has the epoch %d and the count %d", c.Epoch(), c.Next())
	}
	e.scope(EmptyOutputs, step.Output.Empty())

	switch in := machine.Value(step.Input).(type) {
	case machine.Receive:
		e.scope(TrueMessages, e.sent[envelope{in.From, id, e.run.hash(in.Message)}])
	case machine.Request:
		if isCoordinator {
			e.atCoordinator(c, in.Op)
		} else {
			e.atParticipant(step.Machine.(*twopc.Participant), in.Op)
		}
	}
}

func (e *embedded) atCoordinator(c *twopc.Coordinator, op machine.Op) {
	commit, isCommit := op.(twopc.Commit)
	if !isCommit || c.Phase(commit.Txn) != twopc.Active {
		return
	}
	e.asked[commit.Txn] = true
	e.scope(CommitsEnlisted, len(e.enlisted[commit.Txn].Without(commit.Participants...)) == 0)
}

func (e *embedded) atParticipant(p *twopc.Participant, op machine.Op) {
	switch op := op.(type) {
	case twopc.Enlist:
		if p.State(op.Txn) != twopc.BranchAbsent {
			return // the participant refuses it
		}
		e.scope(OneEnlist, !slices.Contains(e.enlisted[op.Txn], p.ID()))
		e.scope(EnlistsFirst, !e.asked[op.Txn])
		e.enlisted[op.Txn] = e.enlisted[op.Txn].With(p.ID())
	case twopc.Forget:
		if p.State(op.Txn) == twopc.BranchCommitted {
			e.require(ForgetsCommitted, slices.Contains(e.committed[op.Txn], p.ID()), "%v is forgotten without a CommitBranch", op.Txn)
		}
	}
}

func (e *embedded) stepped(step tap.Stepped) {
	id, out := idOf(step.Machine), step.Output
	e.require(FewBatches, out.Seq < 1<<63, "node %d writes batch %d", id, out.Seq)
	for _, s := range out.Sends {
		e.sent[envelope{id, s.To, e.run.hash(s.Message)}] = true
	}
	for _, a := range out.Applies {
		if c, commits := a.Command.(twopc.CommitBranch); commits {
			e.committed[c.Txn] = e.committed[c.Txn].With(id)
		}
	}
}
