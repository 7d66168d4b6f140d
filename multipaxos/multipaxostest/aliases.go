package multipaxostest

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/multipaxosmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// These names are defined in package multipaxosmodel, which fuzz targets can
// import without the rest of this package.

// Config describes what is explored: a cluster, its clients, the faults, and
// the bounds. See [multipaxosmodel.Config].
type Config = multipaxosmodel.Config

// Ghost is the state outside of the nodes: the log as applications know it, and
// the clients of Config. See [multipaxosmodel.Ghost].
type Ghost = multipaxosmodel.Ghost

// Situation is the name of a reachability goal. See
// [multipaxosmodel.Situation].
type Situation = multipaxosmodel.Situation

// System validates the configuration, and returns the system to explore.
func System(c Config) (*explore.System, error) {
	return multipaxosmodel.System(c)
}

// Ballot returns a ballot of a round.
func Ballot(round uint64, proposer machine.NodeID) paxos.Ballot {
	return multipaxosmodel.Ballot(round, proposer)
}

// The reachability goals. See [multipaxosmodel.GapSeen].
const (
	GapSeen           = multipaxosmodel.GapSeen
	GapFilledSeen     = multipaxosmodel.GapFilledSeen
	NoOpSeen          = multipaxosmodel.NoOpSeen
	TakenOverSeen     = multipaxosmodel.TakenOverSeen
	OverwritingSeen   = multipaxosmodel.OverwritingSeen
	NotAppliedSeen    = multipaxosmodel.NotAppliedSeen
	TwoLeadersSeen    = multipaxosmodel.TwoLeadersSeen
	ForwardedReadSeen = multipaxosmodel.ForwardedReadSeen
	InstalledSeen     = multipaxosmodel.InstalledSeen
	MoreSeen          = multipaxosmodel.MoreSeen
	SteppedDownSeen   = multipaxosmodel.SteppedDownSeen
	ChangedSeen       = multipaxosmodel.ChangedSeen
	RemovedSeen       = multipaxosmodel.RemovedSeen
	JoinerLeadsSeen   = multipaxosmodel.JoinerLeadsSeen
	SeatedSeen        = multipaxosmodel.SeatedSeen
	StoppedSeen       = multipaxosmodel.StoppedSeen
	LeaseSeen         = multipaxosmodel.LeaseSeen
	InheritedSeen     = multipaxosmodel.InheritedSeen
	ReadInChangeSeen  = multipaxosmodel.ReadInChangeSeen
)

// The names of the properties that always hold, besides those of package
// logtest. See [multipaxosmodel.OneEntryABallot].
const (
	OneEntryABallot  = multipaxosmodel.OneEntryABallot
	CommittedIsFound = multipaxosmodel.CommittedIsFound
	PromiseIsDurable = multipaxosmodel.PromiseIsDurable
	RostersAgree     = multipaxosmodel.RostersAgree
	LogHasMoved      = multipaxosmodel.LogHasMoved
	LeaseIsExclusive = multipaxosmodel.LeaseIsExclusive
)
