package main

import (
	"errors"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/explorer"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

// raftPlayground returns three nodes with generous bounds, and two tours. A
// message arrives at most once, so that the menu lists only those in flight.
func raftPlayground(p *evidence.Protocol) (*explore.System, []*explorer.Tour, error) {
	system, err := p.System("--campaigning=1,2,3", "--commands=5", "--crashes=9", "--heartbeats", "--max-term=9", "--network=once")
	if err != nil {
		return nil, nil, err
	}
	failover := raftTour{explorer.NewTour("A failover", system)}
	failover.playFailover()
	figure8 := raftTour{explorer.NewTour("Figure 8", system)}
	figure8.playFigure8()
	return system, []*explorer.Tour{failover.Tour, figure8.Tour}, errors.Join(failover.Err(), figure8.Err())
}

// raftTour is a tour of a Raft cluster.
type raftTour struct{ *explorer.Tour }

func (t raftTour) node(id machine.NodeID) *raft.Node {
	return t.World().Nodes[id-1].Innermost().(*raft.Node)
}

// hasLog reports whether a node's entries have these terms, and are all durable.
func (t raftTour) hasLog(id machine.NodeID, terms ...raft.Term) bool {
	if t.Err() != nil {
		return false // the node may be down
	}
	sameTerm := func(e raft.Entry, term raft.Term) bool { return e.Term == term }
	return slices.EqualFunc(t.node(id).Entries(), terms, sameTerm) && len(t.World().Nodes[id-1].Unsynced) == 0
}

func (t raftTour) hasCommitted(id machine.NodeID, index raft.Index) bool {
	return t.Err() == nil && t.node(id).Commit() == index
}

// elect makes a node the leader with one more vote, and stops before it has sent
// any entry.
func (t raftTour) elect(id, voter machine.NodeID) {
	t.Fire(raft.ElectionTimer, id)
	t.SettleUntil(func() bool { return t.node(id).Role() == raft.Leader }, id, voter)
}

// crash crashes a node. The messages in flight to running nodes are lost.
func (t raftTour) crash(id machine.NodeID) {
	t.Do(explore.Crash, id)
	t.LoseMessages()
}

// start begins both tours.
func (t raftTour) start() {
	t.Fire(raft.ElectionTimer, 1)
	t.Settle(1, 2, 3)
	t.Require("all nodes have the first entry", t.hasLog(1, 1) && t.hasLog(2, 1) && t.hasLog(3, 1))
	t.Chapter("elect node 1",
		"Node 1 has timed out first and won the election of term 1. Like every new leader, it has committed an empty entry.")
}

func (t raftTour) playFailover() {
	t.start()

	t.Do(explore.Ask, 1)
	t.Settle(1, 2)
	t.Require("nodes 1 and 2 have the command", t.hasCommitted(1, 2) && t.hasLog(2, 1, 1) && t.hasLog(3, 1))
	t.Chapter("commit a command",
		"Nodes 1 and 2 have stored a command at index 2. They are a majority, so it is committed. Node 3 has not received it.")

	t.crash(1)
	t.Fire(raft.ElectionTimer, 3)
	t.Settle(2, 3)
	t.Require("node 3 has lost", t.Err() == nil && t.node(3).Role() != raft.Leader)
	t.Chapter("crash the leader, and let node 3 campaign",
		"Node 1 has crashed. Node 3 has asked for votes in term 2, but node 2 has refused: node 3 lacks an entry that may be committed.")

	t.Fire(raft.ElectionTimer, 2)
	t.Settle(2, 3)
	t.Require("node 2 has repaired node 3", t.hasCommitted(2, 3) && t.hasLog(3, 1, 1, 3))
	t.Chapter("elect node 2",
		"Node 2 leads term 3. It has sent the command to node 3, and committed an entry of its own term.")

	t.Do(explore.Recover, 1)
	t.Fire(raft.HeartbeatTimer, 2)
	t.Settle(1, 2, 3)
	t.Require("node 1 has caught up", t.hasLog(1, 1, 1, 3))
	t.Chapter("restart node 1",
		"Node 1 has restarted from its disk, and follows node 2. All logs are equal, and the command has survived. Go on with any event below.")
}

// playFigure8 plays figure 8 of the Raft paper, on three nodes instead of five.
func (t raftTour) playFigure8() {
	t.start()

	t.Do(explore.Ask, 1)
	t.Settle(1)
	t.Require("only node 1 has the command", t.hasLog(1, 1, 1) && t.hasLog(2, 1))
	t.crash(1)
	t.Chapter("node 1 stores a command, and crashes",
		"Node 1 has stored a command of term 1 at index 2, and has crashed before any other node received it.")

	t.elect(3, 2)
	t.Settle(3)
	t.Require("only node 3 has its entry", t.hasLog(3, 1, 2) && t.hasLog(2, 1))
	t.crash(3)
	t.Chapter("node 3 is elected, and crashes",
		"Node 3 has won term 2 with the vote of node 2. It has stored another entry at index 2, and has crashed too.")

	// Node 1 needs two timeouts, because node 2 has already voted in term 2.
	t.Do(explore.Recover, 1)
	t.Fire(raft.ElectionTimer, 1)
	t.Settle(1, 2)
	t.elect(1, 2)
	t.SettleUntil(func() bool { return t.hasLog(2, 1, 1) }, 1, 2)
	t.Deliver(2, 1)
	t.Require("the command is not committed", t.hasLog(2, 1, 1) && t.node(1).Commit() < 2)
	t.Chapter("node 1 returns, and copies the command to node 2",
		"Node 1 leads term 3, and knows that the command is on two of three disks. Yet it has not committed it: "+
			"a leader counts replicas only for entries of its own term. The next step shows why.")

	t.crash(1)
	t.Do(explore.Recover, 3)
	t.Fire(raft.ElectionTimer, 3)
	t.Settle(2, 3)
	t.Fire(raft.ElectionTimer, 3)
	t.Settle(2, 3)
	t.Require("the command is overwritten", t.hasLog(2, 1, 2, 4) && t.hasCommitted(3, 3))
	t.Chapter("node 1 crashes, and node 3 returns",
		"Node 3 has won term 4, because its last entry has a higher term than that of node 2. It has overwritten the command, "+
			"which was on a majority. Had node 1 committed it, an acknowledged write would now be lost.")
}
