package rafttest

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/logmodel"
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
)

// These names are defined in package raftmodel, which fuzz targets can import
// without the rest of this package.

// Committed is a committed entry. See [raftmodel.Committed].
type Committed = raftmodel.Committed

// CommittedLog is the longest log that any node knows to be committed. See
// [raftmodel.CommittedLog].
type CommittedLog = raftmodel.CommittedLog

// Config describes what is explored: a cluster, its clients, the faults, and
// the bounds. See [raftmodel.Config].
type Config = raftmodel.Config

// Ghost is the state outside of the nodes: the history, and the clients of
// Config. See [raftmodel.Ghost].
type Ghost = raftmodel.Ghost

// Telling is the set of outcomes that a client was told of one attempt. See
// [logmodel.Telling].
type Telling = logmodel.Telling

// Read is a read of a client. See [logmodel.Read].
type Read = logmodel.Read

// History has the elections, the committed log, and what the applications have
// applied. See [raftmodel.History].
type History = raftmodel.History

// Election is the election of a leader. See [raftmodel.Election].
type Election = raftmodel.Election

// Situation is the name of a reachability goal. See [raftmodel.Situation].
type Situation = raftmodel.Situation

// Watch is a client model for tests that make their own requests: it has no
// clients, and only remembers the history. See [raftmodel.Watch].
type Watch = raftmodel.Watch

// Abstraction returns the refinement map from global states on an unreliable
// network to states of spec/raft/Raft.tla. It leaves out what follows from the
// rest of the state: timers, the effects other than messages that wait for the
// disk, the index up to which a leader's log is durable, and what applications
// have applied.
func Abstraction(c *Config) *explore.Abstraction {
	return raftmodel.Abstraction(c)
}

// System validates the configuration, and returns the system to explore.
func System(c Config) (*explore.System, error) {
	return raftmodel.System(c)
}

// First returns the nodes from 1 to n.
func First(n int) []machine.NodeID {
	return raftmodel.First(n)
}

// Disk returns records for Config.Disks: the node is in the given term, with
// this vote and these entries.
func Disk(term raft.Term, votedFor machine.NodeID, entries ...raft.Entry) []machine.Record {
	return raftmodel.Disk(term, votedFor, entries...)
}

// SnapshotAt returns a record for Config.Disks that follows those of Disk: the
// node has taken a snapshot, and has kept only the entries after base.
func SnapshotAt(id machine.NodeID, index raft.Index, term raft.Term, base raft.Index) machine.Record {
	return raftmodel.SnapshotAt(id, index, term, base)
}

// CommandEntry returns an entry for Config.Disks and Config.Committed, with the
// data of a command.
func CommandEntry(term raft.Term, command int) raft.Entry {
	return raftmodel.CommandEntry(term, command)
}

// NoOpEntry returns an entry for Config.Disks and Config.Committed: the first
// entry of a leader.
func NoOpEntry(term raft.Term) raft.Entry {
	return raftmodel.NoOpEntry(term)
}

// MembersEntry returns an entry for Config.Disks and Config.Committed: a phase of
// the first change of a cluster.
func MembersEntry(term raft.Term, phase raft.Phase, from, to []replog.Member) raft.Entry {
	return raftmodel.MembersEntry(term, phase, from, to)
}

// NewWatch returns the client model for the given number of nodes. committed
// has the entries that are committed at the beginning.
func NewWatch(nodes int, committed ...raft.Entry) *Watch {
	return raftmodel.NewWatch(nodes, committed...)
}

// Safety returns the properties of nodes and their history, for a Watch. nodes
// are the first voters and witnesses.
func Safety(nodes []machine.NodeID) []explore.Property {
	return raftmodel.Safety(nodes)
}

// SnapshotBytes is the size of snapshots. Chunks have one byte.
const SnapshotBytes = raftmodel.SnapshotBytes

// The outcomes. See [raftmodel.ToldApplied].
const (
	ToldApplied    = raftmodel.ToldApplied
	ToldNotApplied = raftmodel.ToldNotApplied
	ToldUnknown    = raftmodel.ToldUnknown
)

// The names of the properties that hold eventually, once faults have ended. See
// [raftmodel.SomebodyLeads].
const (
	SomebodyLeads    = raftmodel.SomebodyLeads
	EverybodyApplies = raftmodel.EverybodyApplies
)

// The reachability goals. See [raftmodel.ToldNotAppliedSeen].
const (
	ToldNotAppliedSeen  = raftmodel.ToldNotAppliedSeen
	ToldUnknownSeen     = raftmodel.ToldUnknownSeen
	AppliedTwiceSeen    = raftmodel.AppliedTwiceSeen
	TwoLeadersSeen      = raftmodel.TwoLeadersSeen
	ForwardedReadSeen   = raftmodel.ForwardedReadSeen
	FailedReadSeen      = raftmodel.FailedReadSeen
	PreCandidateSeen    = raftmodel.PreCandidateSeen
	SteppedDownSeen     = raftmodel.SteppedDownSeen
	ConflictSeen        = raftmodel.ConflictSeen
	OverwritingSeen     = raftmodel.OverwritingSeen
	OlderTermSeen       = raftmodel.OlderTermSeen
	PipelineSeen        = raftmodel.PipelineSeen
	SendingSnapshotSeen = raftmodel.SendingSnapshotSeen
	HalfSnapshotSeen    = raftmodel.HalfSnapshotSeen
	InstalledSeen       = raftmodel.InstalledSeen
	StaleRoundSeen      = raftmodel.StaleRoundSeen
	EverybodyHasSeen    = raftmodel.EverybodyHasSeen
	TooMuchSeen         = raftmodel.TooMuchSeen
	ChangedSeen         = raftmodel.ChangedSeen
	RemovedSeen         = raftmodel.RemovedSeen
	SuccessorSeen       = raftmodel.SuccessorSeen
	RelianceSeen        = raftmodel.RelianceSeen
	LeaseSeen           = raftmodel.LeaseSeen
	OldLeaseSeen        = raftmodel.OldLeaseSeen
	QuietSeen           = raftmodel.QuietSeen
	RepairedSeen        = raftmodel.RepairedSeen
	InheritedSeen       = raftmodel.InheritedSeen
	ReadInChangeSeen    = raftmodel.ReadInChangeSeen
)

// The names of the properties that always hold. Those of Raft's figure 3 have
// its names. See [raftmodel.ElectionSafety].
const (
	ElectionSafety           = raftmodel.ElectionSafety
	LeaderAppendOnly         = raftmodel.LeaderAppendOnly
	LogMatching              = raftmodel.LogMatching
	LeaderCompleteness       = raftmodel.LeaderCompleteness
	StateMachineSafety       = raftmodel.StateMachineSafety
	CommittedIsDurable       = raftmodel.CommittedIsDurable
	AcknowledgementIsDurable = raftmodel.AcknowledgementIsDurable
	MemoryIsDisk             = raftmodel.MemoryIsDisk
	VoteIsDurable            = raftmodel.VoteIsDurable
	RoundsAreOwn             = raftmodel.RoundsAreOwn
	RemovalIsCommitted       = raftmodel.RemovalIsCommitted
	LeaseIsExclusive         = raftmodel.LeaseIsExclusive
	AnswersAreTrue           = raftmodel.AnswersAreTrue
	ReadSafety               = raftmodel.ReadSafety
)
