package paxoscommit_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit"
)

// A message takes hop units of time and a write takes one, so a time says how
// many of each came one after the other.
const hop = 100

// meter is a host that counts what a commit costs.
type meter struct {
	nodes              map[machine.NodeID]machine.Machine
	queue              []task
	now, told, applied int
	messages, syncs    int
}

type task struct {
	at int
	do func()
}

func (m *meter) at(at int, do func()) {
	m.queue = append(m.queue, task{at, do})
	slices.SortStableFunc(m.queue, func(a, b task) int { return a.at - b.at })
}

func (m *meter) step(id machine.NodeID, in machine.Input) {
	var out machine.Output
	m.nodes[id].Step(in, &out)
	m.carryOut(id, &out)
}

func (m *meter) carryOut(id machine.NodeID, out *machine.Output) {
	waited := false
	leaves := func(after machine.Seq) int {
		if after == 0 {
			return m.now
		}
		waited = waited || after == out.Seq
		return m.now + 1
	}
	if len(out.Records) > 0 {
		m.at(m.now+1, func() { m.step(id, machine.Persisted{Seq: out.Seq}) })
	}
	for _, s := range out.Sends {
		at := leaves(s.After)
		if s.To != id {
			m.messages++
			at += hop
		}
		m.at(at, func() { m.step(s.To, machine.Receive{From: id, Message: s.Message}) })
	}
	for _, r := range out.Replies {
		m.told = leaves(r.After)
	}
	for _, a := range out.Applies {
		m.applied = max(m.applied, leaves(a.After))
	}
	if waited {
		m.syncs++
	}
}

func (m *meter) run() {
	for len(m.queue) > 0 {
		next := m.queue[0]
		m.queue, m.now = m.queue[1:], next.at
		next.do()
	}
}

// cost commits one transaction of node 1 among the nodes 1 to n, and returns the
// cells of its row.
func cost(p machine.Protocol, n machine.NodeID, participants ...machine.NodeID) string {
	m := &meter{nodes: map[machine.NodeID]machine.Machine{}}
	for id := machine.NodeID(1); id <= n; id++ {
		var out machine.Output
		m.nodes[id] = p.Recover(id, p.Empty(id), &out)
		m.carryOut(id, &out)
	}
	m.run()
	m.step(1, machine.Request{ID: 1, Op: twopc.Begin{}})
	for _, id := range participants {
		m.step(id, machine.Request{ID: 2, Op: twopc.Enlist{Txn: first}})
	}
	m.run()
	*m = meter{nodes: m.nodes}
	m.step(1, machine.Request{ID: 3, Op: twopc.Commit{Txn: first, Participants: participants}})
	m.run()
	return fmt.Sprintf("| %d | %d | %d + %d | %d + %d |", m.messages, m.syncs, m.told/hop, m.told%hop, m.applied/hop, m.applied%hop)
}

// TestCost counts the table of docs/internals/twopc.md.
func TestCost(t *testing.T) {
	page, err := os.ReadFile("../../docs/internals/twopc.md")
	require.NoError(t, err)
	row := func(name, cells string) {
		t.Log("| " + name + " " + cells)
		if !slices.Contains(strings.Split(string(page), "\n"), "| "+name+" "+cells) {
			t.Errorf("the page lacks the row %q", name)
		}
	}
	two, err := twopc.New(twopc.Config{Coordinators: ids{1}, Participants: ids{2, 3, 4}})
	require.NoError(t, err)
	row("two-phase commit", cost(two, 4, 2, 3, 4))
	for _, c := range []struct {
		name                    string
		nodes                   machine.NodeID
		acceptors, participants ids
	}{
		{"Paxos Commit, F = 0, the coordinator is the acceptor", 4, ids{1}, ids{2, 3, 4}},
		{"Paxos Commit, F = 1, each role on a node of its own", 7, ids{5, 6, 7}, ids{2, 3, 4}},
		{"Paxos Commit, F = 2, each role on a node of its own", 9, ids{5, 6, 7, 8, 9}, ids{2, 3, 4}},
		{"Paxos Commit, F = 1, three nodes have all roles", 3, ids{1, 2, 3}, ids{1, 2, 3}},
	} {
		p, err := paxoscommit.New(paxoscommit.Config{Nodes: ids{1, 2, 3, 4, 5, 6, 7, 8, 9}[:c.nodes], Acceptors: c.acceptors})
		require.NoError(t, err)
		row(c.name, cost(p, c.nodes, c.participants...))
	}
}
