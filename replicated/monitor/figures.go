package monitor

import (
	"strconv"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// Figure is something that is measured at a node.
type Figure struct {
	// Name is a name in the style of OpenTelemetry, such as
	// "tenet.log.written".
	Name string
	// Unit is a unit of UCUM: "s", "By" for bytes, or "" for numbers without one.
	Unit string
	// Help is one sentence.
	Help string
	// Counter says that the figure only grows, until the node is started again.
	Counter bool
	// Label tells the values of one figure apart, such as "peer". It is "" if there
	// is one value.
	Label string

	read func(s *replicated.Status, value func(label string, v float64))
}

// Read calls value for each value of the figure. label is "" if Label is. s is
// nil for a node that has stopped. Such a node has only one figure, which says
// that it does not run.
func (f Figure) Read(s *replicated.Status, value func(label string, v float64)) {
	if s != nil || f.Name == running {
		f.read(s, value)
	}
}

const running = "tenet.node.running"

// Figures returns all figures.
func Figures() []Figure {
	return []Figure{
		one(running, "", "1 while the node runs, 0 when it has stopped.", func(s *replicated.Status) float64 { return truth(s != nil) }),
		one("tenet.node.paused", "", "1 while the node takes no part, as when its disk hangs. What follows is from before then.",
			func(s *replicated.Status) float64 { return truth(s.Paused) }),
		{Name: "tenet.raft.role", Help: "1 for the role that the node has in its term.", Label: "role",
			read: func(s *replicated.Status, value func(string, float64)) {
				for _, role := range []string{"follower", "precandidate", "candidate", "leader"} {
					value(role, truth(s.Role == role))
				}
			}},
		one("tenet.raft.term", "", "The term. It grows with each election.", func(s *replicated.Status) float64 { return float64(s.Term) }),
		one("tenet.raft.leader", "", "The number of the node that leads, 0 if that is not known.", func(s *replicated.Status) float64 { return float64(s.Leader) }),
		one("tenet.raft.applied.index", "", "Up to where the application has applied the log.", func(s *replicated.Status) float64 { return float64(s.Applied) }),
		one("tenet.raft.committed.index", "", "Up to where the log is known to be committed.", func(s *replicated.Status) float64 { return float64(s.Committed) }),
		one("tenet.raft.last.index", "", "The end of the log.", func(s *replicated.Status) float64 { return float64(s.Last) }),
		one("tenet.raft.snapshot.index", "", "Up to where the log is in the newest snapshot.", func(s *replicated.Status) float64 { return float64(s.Snapshot) }),
		one("tenet.raft.snapshot.size", "By", "The size of the newest snapshot.", func(s *replicated.Status) float64 { return float64(s.SnapshotBytes) }),
		{Name: "tenet.raft.follower.lag.entries", Help: "How many entries a follower is known to lack. Only the leader knows.", Label: "peer",
			read: func(s *replicated.Status, value func(string, float64)) {
				for _, f := range s.Followers {
					value(number(f.ID), float64(s.Last-min(s.Last, f.Match)))
				}
			}},
		{Name: "tenet.raft.follower.lost", Help: "1 if a follower lacks what it had acknowledged: stop it. Only the leader knows.", Label: "peer",
			read: func(s *replicated.Status, value func(string, float64)) {
				for _, f := range s.Followers {
					value(number(f.ID), truth(f.Lost))
				}
			}},
		{Name: "tenet.members", Help: "How many members of a kind the node knows.", Label: "kind",
			read: func(s *replicated.Status, value func(string, float64)) {
				of := map[string]float64{}
				for _, m := range s.Members {
					of[m.Kind]++
				}
				for _, kind := range []string{"voter", "learner", "witness"} {
					value(kind, of[kind])
				}
			}},
		one("tenet.members.changing", "", "1 while a change of the members is under way.", func(s *replicated.Status) float64 { return truth(s.Changing) }),
		one("tenet.node.repairing", "", "1 while the node has no log of its own, and waits to be admitted.", func(s *replicated.Status) float64 { return truth(s.Repairing) }),
		one("tenet.apply.lag", "s", "How long the oldest committed entry has waited for the application.",
			func(s *replicated.Status) float64 { return s.ApplyLag.Seconds() }),
		count("tenet.commands.overloaded", "", "Commands that this node has rejected because the cluster was overloaded.",
			func(s *replicated.Status) uint64 { return s.Overloaded }),
		count("tenet.log.records", "", "Records written to the write-ahead log.", func(s *replicated.Status) uint64 { return s.Log.Records }),
		count("tenet.log.syncs", "", "Syncs of the write-ahead log.", func(s *replicated.Status) uint64 { return s.Log.Syncs }),
		count("tenet.log.written", "By", "Bytes written to the write-ahead log.", func(s *replicated.Status) uint64 { return s.Log.Bytes }),
		one("tenet.log.segments", "", "Files of the write-ahead log that are in use.", func(s *replicated.Status) float64 { return float64(s.Log.Segments) }),
		one("tenet.log.write.duration", "s", "For how long the present write and its sync have been running, 0 if there is none.",
			func(s *replicated.Status) float64 { return s.Log.Writing.Seconds() }),
		one("tenet.log.space.missing", "", "1 if the next file of the write-ahead log cannot be prepared, as when the disk is full. The node stops when the present one is full.",
			func(s *replicated.Status) float64 { return truth(s.Log.Problem != "") }),
		peer("tenet.peer.connected", "", "1 if messages can leave to the node.", false, func(p *replicated.PeerStatus) float64 { return truth(p.Connected) }),
		peer("tenet.peer.queued", "By", "Bytes that wait for the node.", false, func(p *replicated.PeerStatus) float64 { return float64(p.QueuedBytes) }),
		peer("tenet.peer.sent.messages", "", "Messages given to the operating system for the node.", true, func(p *replicated.PeerStatus) float64 { return float64(p.Sent) }),
		peer("tenet.peer.dropped.messages", "", "Messages to the node that were dropped, because there was no connection or too much waited.", true,
			func(p *replicated.PeerStatus) float64 { return float64(p.Dropped) }),
	}
}

func one(name, unit, help string, read func(*replicated.Status) float64) Figure {
	return Figure{Name: name, Unit: unit, Help: help, read: func(s *replicated.Status, value func(string, float64)) { value("", read(s)) }}
}

func count(name, unit, help string, read func(*replicated.Status) uint64) Figure {
	f := one(name, unit, help, func(s *replicated.Status) float64 { return float64(read(s)) })
	f.Counter = true
	return f
}

func peer(name, unit, help string, counter bool, read func(*replicated.PeerStatus) float64) Figure {
	return Figure{Name: name, Unit: unit, Help: help, Counter: counter, Label: "peer",
		read: func(s *replicated.Status, value func(string, float64)) {
			for i := range s.Peers {
				value(number(s.Peers[i].ID), read(&s.Peers[i]))
			}
		}}
}

func truth(is bool) float64 {
	if is {
		return 1
	}
	return 0
}

func number(id machine.NodeID) string { return strconv.FormatUint(uint64(id), 10) }
