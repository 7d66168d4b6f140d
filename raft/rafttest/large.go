package rafttest

import (
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

// Searched is a configuration whose states were all searched, with properties
// alone, and the result of that search. If the numbers change, the protocol has
// changed.
type Searched struct {
	// Config has the name.
	Config raftmodel.Config
	// Worlds is the number of distinct states, Transitions the number of
	// transitions between them that were not refused, and Depth the number of
	// levels.
	Worlds, Transitions uint64
	Depth               int
}

func searched(name string, c raftmodel.Config, worlds, transitions uint64, depth int) Searched {
	return Searched{modelOf(name, true, c).Config, worlds, transitions, depth}
}

// lag has the entries that are committed in a lagging cluster.
var lag = []raft.Entry{raftmodel.NoOpEntry(1), raftmodel.NoOpEntry(2)}

// threeLogs returns a cluster whose leader, node 3, finds two other logs.
// Heartbeats are sent only if one follower is cut off; 0 cuts off none. Each
// heartbeat adds an empty append beside a probe, and the network keeps both with
// their answers. With two followers, that gives too many worlds.
func threeLogs(cutOff machine.NodeID) raftmodel.Config {
	c := raftmodel.Config{
		Nodes: 3, MaxTerm: 4, MaxEntries: 2, Campaigning: ids(3), Committed: lag[:1],
		Disks:   disks{1: noOps(3, 0, 1, 2, 2), 2: noOps(3, 0, 1), 3: noOps(3, 3, 1, 1, 3)},
		Reaches: []raftmodel.Situation{raftmodel.ConflictSeen, raftmodel.OlderTermSeen},
	}
	if cutOff != 0 {
		c.Heartbeats, c.Cut = true, [][2]machine.NodeID{{3, cutOff}}
	}
	return c
}

// Large are configurations that are too large to be compared with the
// specification in reasonable time. They are searched for violations of
// properties. Each exercises another part of the protocol.
var Large = []Searched{
	searched("a command and two crashes", raftmodel.Config{
		Nodes: 3, MaxTerm: 1, Campaigning: ids(1), Commands: 1, Crashes: 2, Crashing: ids(2, 3), Reaches: []raftmodel.Situation{raftmodel.EverybodyHasSeen},
	}, 1_828_787, 24_493_120, 41),
	searched("a command and a crash of anybody", raftmodel.Config{
		Nodes: 3, MaxTerm: 1, Campaigning: ids(1), Commands: 1, Crashes: 1, Reaches: []raftmodel.Situation{raftmodel.EverybodyHasSeen},
	}, 900_181, 11_794_833, 39),
	searched("two commands and heartbeats", raftmodel.Config{
		Nodes: 2, MaxTerm: 1, Campaigning: ids(1), Commands: 2, MaxInflight: 1, Heartbeats: true, Reaches: []raftmodel.Situation{raftmodel.EverybodyHasSeen},
	}, 2_632_702, 43_466_112, 44),
	searched("logs that conflict, without heartbeats", threeLogs(0), 33_322, 464_363, 39),
	searched("logs that conflict, heartbeats to the longer one", threeLogs(2), 31_514, 405_263, 31),
	searched("logs that conflict, heartbeats to the shorter one", threeLogs(1), 2_381, 23_259, 25),
	searched("a snapshot and two crashes", raftmodel.Config{
		Nodes: 3, MaxTerm: 3, MaxEntries: 2, Campaigning: ids(1), Heartbeats: true, Crashes: 2, Crashing: ids(3), Disks: lagging(), Committed: lag,
		Reaches: []raftmodel.Situation{raftmodel.SendingSnapshotSeen, raftmodel.HalfSnapshotSeen, raftmodel.InstalledSeen, raftmodel.ConflictSeen},
	}, 2_350_504, 41_697_233, 47),
	searched("two candidates that ask before", raftmodel.Config{
		Nodes: 3, MaxTerm: 1, Campaigning: ids(1, 2), PreVote: all, LeaderTimeouts: true, Reaches: []raftmodel.Situation{raftmodel.PreCandidateSeen},
	}, 2_858_233, 30_475_653, 35),
	searched("two candidates, check-quorum and a read", raftmodel.Config{
		Nodes: 3, MaxTerm: 1, Campaigning: ids(1, 2), CheckQuorum: all, Reads: 1, Reaches: []raftmodel.Situation{raftmodel.SteppedDownSeen, raftmodel.FailedReadSeen, raftmodel.ForwardedReadSeen},
	}, 937_050, 11_723_747, 31),
	searched("two reads, one forwarded", raftmodel.Config{
		Nodes: 3, MaxTerm: 1, Campaigning: ids(1), Reads: 2, Readers: ids(1, 2), MaxRounds: 2, Reaches: []raftmodel.Situation{raftmodel.ForwardedReadSeen, raftmodel.StaleRoundSeen},
	}, 1_969_112, 28_685_771, 36),
	searched("two reads and heartbeats", raftmodel.Config{
		Nodes: 2, MaxTerm: 1, Campaigning: ids(1), Reads: 2, MaxRounds: 2, Heartbeats: true, Reaches: []raftmodel.Situation{raftmodel.ForwardedReadSeen, raftmodel.StaleRoundSeen},
	}, 118_332, 1_366_977, 33),
	searched("two leaders, a command and a crash", raftmodel.Config{
		Nodes: 3, MaxTerm: 2, MaxEntries: 2, Campaigning: ids(1, 2), Commands: 1, Crashes: 1, Disks: late, Cut: apart,
		Reaches: []raftmodel.Situation{raftmodel.TwoLeadersSeen, raftmodel.ToldNotAppliedSeen},
	}, 426_771, 4_060_983, 44),
	searched("two leaders, a command and a read", raftmodel.Config{
		Nodes: 3, MaxTerm: 2, MaxEntries: 2, Campaigning: ids(1, 2), Commands: 1, Reads: 1, Readers: ids(1), Disks: late, Cut: apart,
		Reaches: []raftmodel.Situation{raftmodel.TwoLeadersSeen, raftmodel.ToldNotAppliedSeen, raftmodel.FailedReadSeen},
	}, 235_208, 2_484_592, 38),
	searched("two leaders, pre-vote, check-quorum and silence", raftmodel.Config{
		Nodes: 3, MaxTerm: 2, MaxEntries: 2, Campaigning: ids(1, 2), PreVote: all, CheckQuorum: all, LeaderTimeouts: true, Disks: late, Cut: apart,
		Reaches: []raftmodel.Situation{raftmodel.TwoLeadersSeen, raftmodel.PreCandidateSeen, raftmodel.SteppedDownSeen},
	}, 514_668, 4_995_582, 46),
}
