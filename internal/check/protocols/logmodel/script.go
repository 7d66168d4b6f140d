package logmodel

import (
	"slices"
	"strconv"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Script is what a few clients ask for while all schedules are searched.
type Script struct {
	// Log makes the requests.
	Log replog.Protocol
	// Nodes is the number of nodes. They are 1, 2, 3...
	Nodes int
	// Commands is the number of commands. Each is proposed up to Attempts times,
	// until its client is told that an attempt is applied. The commands of one
	// session are proposed one after the other. Sessions has the session of each
	// command. nil means that each command has its own session.
	Commands, Attempts int
	Sessions           []int
	// Reads is the number of reads. Each is asked once, at one of the Readers;
	// nil means all nodes.
	Reads   int
	Readers []machine.NodeID
	// Snapshotting are the nodes whose application takes snapshots, which cover
	// everything that is applied. Transferring are the nodes that are asked to
	// transfer their leadership, to any other node.
	Snapshotting, Transferring []machine.NodeID
	// Before is the data of the entries that are committed at the beginning.
	Before []string
}

// SnapshotBytes is the size of the snapshots of a Script.
const SnapshotBytes = 2

// The IDs of requests to take a snapshot and to transfer the leadership.
const (
	snapshotRequest = 1 << 20
	transferRequest = snapshotRequest + 1
)

// Data returns what is proposed for a command, the same in each attempt.
func Data(command int) string { return strconv.Itoa(command) }

// attemptID returns the ID of the request for an attempt at a command. The IDs
// of reads follow those of the attempts.
func (s *Script) attemptID(command, attempt int) machine.RequestID {
	return machine.RequestID((command-1)*s.Attempts + attempt)
}

// attemptOf returns the command and the attempt of a request, or 0 if it has
// another purpose.
func (s *Script) attemptOf(id machine.RequestID) (command, attempt int) {
	at := int(id) - 1
	if at < 0 || at >= s.Commands*s.Attempts {
		return 0, 0
	}
	return at/s.Attempts + 1, at%s.Attempts + 1
}

// ReadOf returns the number of the read with an ID, from 1 on, or 0 if there is
// none.
func (s *Script) ReadOf(id machine.RequestID) int {
	read := int(id) - s.Commands*s.Attempts
	if read < 1 || read > s.Reads {
		return 0
	}
	return read
}

// session returns the session of a command. Without Sessions, each command has
// its own.
func (s *Script) session(command int) int {
	if s.Sessions == nil {
		return -command
	}
	return s.Sessions[command-1]
}

// offers returns the requests that clients and applications may make. applied
// has the index up to which each application has applied the log.
func (s *Script) offers(a *Asked, applied []uint64) []explore.Offer {
	var offers []explore.Offer
	add := func(node machine.NodeID, id machine.RequestID, op machine.Op) {
		offers = append(offers, explore.Offer{Node: node, Request: machine.Request{ID: id, Op: op}})
	}
	for c := 1; c <= s.Commands; c++ {
		if !s.mayPropose(a, c) {
			continue
		}
		for node := range machine.NodeID(s.Nodes) {
			add(node+1, s.attemptID(c, len(a.Clients[c-1])+1), s.Log.Propose(Data(c)))
		}
	}
	if read := slices.IndexFunc(a.Reads, func(r Read) bool { return !r.Asked }); read >= 0 {
		for node := range machine.NodeID(s.Nodes) {
			if s.Readers == nil || slices.Contains(s.Readers, node+1) {
				add(node+1, machine.RequestID(s.Commands*s.Attempts+read+1), s.Log.ReadIndex())
			}
		}
	}
	for _, node := range s.Snapshotting {
		if index := applied[node-1]; index > 0 {
			add(node, snapshotRequest, s.Log.TakeSnapshot(machine.Blob{Index: index, Handle: uint64(node), Size: SnapshotBytes}))
		}
	}
	for _, node := range s.Transferring {
		for to := range s.Nodes + 1 {
			add(node, transferRequest, s.Log.TransferLeadership(machine.NodeID(to)))
		}
	}
	return offers
}

// mayPropose reports whether a client makes another attempt at a command.
// Commands begin in order, and those of one session wait for each other.
func (s *Script) mayPropose(a *Asked, c int) bool {
	if len(a.Clients[c-1]) >= s.Attempts || a.isApplied(c) {
		return false
	}
	if len(a.Clients[c-1]) > 0 {
		return true
	}
	for d := 1; d < c; d++ {
		if len(a.Clients[d-1]) == 0 || s.session(d) == s.session(c) && !a.isApplied(d) {
			return false
		}
	}
	return true
}
