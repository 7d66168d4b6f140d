package monitor

import (
	"slices"
	"strconv"

	"github.com/tenet-go/tenet/host/wal"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// Figure describes one metric of a node.
type Figure struct {
	// Name is the metric's name in OpenTelemetry style, such as
	// "tenet.log.written".
	Name string
	// Unit is a UCUM unit: "s", "By" for bytes, or "" for a plain number.
	Unit string
	// Help describes the metric.
	Help string
	// Counter means that the value only grows until the node restarts.
	// Otherwise the metric is a gauge.
	Counter bool
	// Label is the name of the metric's label, such as "peer", or "" if it has
	// none.
	Label string

	read func(s *replicated.Status, value func(label string, v float64))
	// histogram is the name of the histogram that the figure is a part of, or "".
	histogram string
}

// Read calls value for each sample of the metric. label is the label's value,
// or "" if the metric has no label. Pass a nil s for a stopped node, which
// reports only tenet.node.running.
func (f Figure) Read(s *replicated.Status, value func(label string, v float64)) {
	if s != nil || f.Name == running {
		f.read(s, value)
	}
}

const running = "tenet.node.running"

// Figures returns all metrics of a replicated.Node. A histogram of durations is three
// counters, whose names end in ".bucket", ".sum" and ".count". The label "le" of the
// first is the bucket's upper bound in seconds.
func Figures() []Figure { return append(hostFigures((*replicated.Status).Problems), logFigures()...) }

// logFigures returns the metrics of a replicated log.
func logFigures() []Figure {
	return []Figure{
		one("tenet.node.paused", "", "1 while the node is paused, as by a stalled disk. The Raft metrics are then stale.",
			func(s *replicated.Status) float64 { return truth(s.Paused) }),
		{Name: "tenet.raft.role", Help: "1 for the node's current role.", Label: "role",
			read: func(s *replicated.Status, value func(string, float64)) {
				for _, role := range []string{"follower", "precandidate", "candidate", "leader"} {
					value(role, truth(s.Role == role))
				}
			}},
		one("tenet.raft.term", "", "Current term. It grows with each election.", func(s *replicated.Status) float64 { return float64(s.Term) }),
		one("tenet.raft.leader", "", "Node ID of the leader, or 0 if it is unknown.", func(s *replicated.Status) float64 { return float64(s.Leader) }),
		one("tenet.raft.applied.index", "", "Last log index applied by the application.", func(s *replicated.Status) float64 { return float64(s.Applied) }),
		one("tenet.raft.committed.index", "", "Last log index known to be committed.", func(s *replicated.Status) float64 { return float64(s.Committed) }),
		one("tenet.raft.last.index", "", "Last index in the log.", func(s *replicated.Status) float64 { return float64(s.Last) }),
		one("tenet.raft.snapshot.index", "", "Last log index covered by the newest snapshot.", func(s *replicated.Status) float64 { return float64(s.Snapshot) }),
		one("tenet.raft.snapshot.size", "By", "The size of the newest snapshot.", func(s *replicated.Status) float64 { return float64(s.SnapshotBytes) }),
		{Name: "tenet.raft.follower.lag.entries", Help: "Entries that a follower is known to lack. Reported by the leader only.", Label: "peer",
			read: func(s *replicated.Status, value func(string, float64)) {
				for _, f := range s.Followers {
					value(number(f.ID), float64(s.Last-min(s.Last, f.Match)))
				}
			}},
		{Name: "tenet.raft.follower.lost", Help: "1 if a follower has lost acknowledged entries: stop it. Reported by the leader only.", Label: "peer",
			read: func(s *replicated.Status, value func(string, float64)) {
				for _, f := range s.Followers {
					value(number(f.ID), truth(f.Lost))
				}
			}},
		{Name: "tenet.members", Help: "Number of known members, by kind.", Label: "kind",
			read: func(s *replicated.Status, value func(string, float64)) {
				of := map[string]float64{}
				for _, m := range s.Members {
					of[m.Kind]++
				}
				for _, kind := range []string{"voter", "learner", "witness"} {
					value(kind, of[kind])
				}
			}},
		one("tenet.members.changing", "", "1 while a membership change is in progress.", func(s *replicated.Status) float64 { return truth(s.Changing) }),
		one("tenet.node.repairing", "", "1 while the node is being repaired and waits to be readmitted.", func(s *replicated.Status) float64 { return truth(s.Repairing) }),
		one("tenet.apply.lag", "s", "How long the oldest committed entry has waited for the application.",
			func(s *replicated.Status) float64 { return s.ApplyLag.Seconds() }),
		one("tenet.apply.compared.index", "", "Last log index whose result has matched those of a majority of the voters.",
			func(s *replicated.Status) float64 { return float64(s.Compared) }),
		one("tenet.apply.differing", "", "Number of members known to differ from this node in results or state, or to have diverged.", differing),
		one("tenet.application.version", "", "Version of this node's application.", func(s *replicated.Status) float64 { return float64(s.Version) }),
		one("tenet.application.required.version", "", "Version of the application that the log requires of all members.",
			func(s *replicated.Status) float64 { return float64(s.RequiredVersion) }),
		count("tenet.application.panics", "", "Panics that the node has survived in callbacks that change no state, such as Query.",
			func(s *replicated.Status) uint64 { return s.Panics }),
		count("tenet.commands.overloaded", "", "Commands that this node has rejected because the cluster was overloaded.",
			func(s *replicated.Status) uint64 { return s.Overloaded }),
	}
}

// nodeFigures returns the metrics that every service has.
func nodeFigures(problems func(*replicated.Status) []string) []Figure {
	return []Figure{
		one(running, "", "1 while the node runs, 0 when it has stopped.", func(s *replicated.Status) float64 { return truth(s != nil) }),
		one("tenet.node.problems", "", "Number of problems that the node lists at /problems.", func(s *replicated.Status) float64 { return float64(len(problems(s))) }),
	}
}

// hostFigures returns the metrics of a service on a host.
func hostFigures(problems func(*replicated.Status) []string) []Figure {
	plain := []Figure{
		count("tenet.requests.failed", "", "Requests that ended with an error at this node.", func(s *replicated.Status) uint64 { return s.Requests.Failed }),
		count("tenet.log.records", "", "Records written to the write-ahead log.", func(s *replicated.Status) uint64 { return s.Log.Records }),
		count("tenet.log.syncs", "", "Syncs of the write-ahead log.", func(s *replicated.Status) uint64 { return s.Log.Syncs }),
		count("tenet.log.written", "By", "Bytes written to the write-ahead log.", func(s *replicated.Status) uint64 { return s.Log.Bytes }),
		one("tenet.log.segments", "", "Segment files of the write-ahead log in use.", func(s *replicated.Status) float64 { return float64(s.Log.Segments) }),
		one("tenet.log.write.duration", "s", "Duration of the current write and sync so far, or 0 if there is none.",
			func(s *replicated.Status) float64 { return s.Log.Writing.Seconds() }),
		one("tenet.log.space.missing", "", "1 if the disk has no room for the next log segment, or for the database of tenet-kv. Writes may be refused.",
			func(s *replicated.Status) float64 { return truth(s.Log.Problem != "" || s.StoreFull) }),
		{Name: "tenet.certificate.expiry.timestamp", Unit: "s", Help: "When the node's certificate for its peers or its CA expires, in Unix time. Absent without TLS.",
			read: func(s *replicated.Status, value func(string, float64)) {
				if !s.CertificateExpires.IsZero() {
					value("", float64(s.CertificateExpires.Unix()))
				}
			}},
		peer("tenet.peer.connected", "", "1 if the connection to the peer is up.", false, func(p *replicated.PeerStatus) float64 { return truth(p.Connected) }),
		peer("tenet.peer.queued", "By", "Bytes queued for the peer.", false, func(p *replicated.PeerStatus) float64 { return float64(p.QueuedBytes) }),
		peer("tenet.peer.sent.messages", "", "Messages to the peer passed to the operating system.", true, func(p *replicated.PeerStatus) float64 { return float64(p.Sent) }),
		peer("tenet.peer.dropped.messages", "", "Messages to the peer dropped because the connection was down or the queue was full.", true,
			func(p *replicated.PeerStatus) float64 { return float64(p.Dropped) }),
	}
	return slices.Concat(nodeFigures(problems), plain,
		histogram("tenet.read.duration", "Histogram of the latency of read requests.", func(s *replicated.Status) wal.Histogram { return s.Requests.Reads }),
		histogram("tenet.write.duration", "Histogram of the latency of write requests.", func(s *replicated.Status) wal.Histogram { return s.Requests.Writes }),
		histogram("tenet.log.sync.duration", "Histogram of the time to write and sync a batch of the write-ahead log.",
			func(s *replicated.Status) wal.Histogram { return s.Log.FrameTimes }),
	)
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

func differing(s *replicated.Status) float64 {
	members := truth(s.Diverged != 0)
	for _, r := range s.Replicas {
		members += truth(r.ResultDiffers != 0 || r.StateDiffers != 0 || r.Diverged != 0)
	}
	return members
}

func truth(is bool) float64 {
	if is {
		return 1
	}
	return 0
}

func number(id machine.NodeID) string { return strconv.FormatUint(uint64(id), 10) }
