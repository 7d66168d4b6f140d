package storedlog

import (
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/raft"
)

// Unstored returns how many of the bytes of a message a machine may have to store: not
// those of the first entries, if it has them already. All bytes count for another log.
func Unstored(m machine.Machine, message machine.Message, bytes int) int {
	switch message := message.(type) {
	case raft.AppendRequest:
		if node, ok := m.(*raft.Node); ok {
			return unstoredByRaft(node, message, bytes)
		}
	case multipaxos.Accept:
		if node, ok := m.(*multipaxos.Node); ok {
			return unstoredByMultiPaxos(node, message, bytes)
		}
	}
	return bytes
}

func unstoredByRaft(node *raft.Node, m raft.AppendRequest, bytes int) int {
	base, _ := node.Base()
	last, _ := node.Last()
	stored := node.Entries()
	index := m.PrevIndex
	for _, e := range m.Entries {
		index++
		if index > last || index > base && stored[index-base-1].Term != e.Term {
			return bytes
		}
		bytes -= len(e.Data)
	}
	return 0
}

func unstoredByMultiPaxos(node *multipaxos.Node, m multipaxos.Accept, bytes int) int {
	// A vote in an earlier ballot is written again, unless its slot is chosen.
	stored := node.Chosen()
	for _, v := range node.Votes() {
		if v.Ballot == m.Ballot && v.First <= max(stored+1, m.First) {
			stored = max(stored, v.First+multipaxos.Index(len(v.Entries))-1)
		}
	}
	for i, e := range m.Entries {
		if m.First+multipaxos.Index(i) > stored {
			return bytes
		}
		bytes -= len(e.Data)
	}
	return 0
}
