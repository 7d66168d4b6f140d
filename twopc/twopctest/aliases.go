package twopctest

import (
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/twopcmodel"
	"github.com/tenet-go/tenet/machine"
)

// These names are defined in package twopcmodel, which fuzz targets can import
// without the rest of this package.

// Config describes what is explored: a cluster, its clients, and the faults.
// See [twopcmodel.Config].
type Config = twopcmodel.Config

// Ghost is the state outside of the nodes: the clients, and the applications at
// the participants. See [twopcmodel.Ghost].
type Ghost = twopcmodel.Ghost

// Client is a client that runs one transaction, and what its participants have
// said about the transaction. See [twopcmodel.Client].
type Client = twopcmodel.Client

// Application is the application at a participant. See
// [twopcmodel.Application].
type Application = twopcmodel.Application

// End is what an application was told about the end of a transaction. See
// [twopcmodel.End].
type End = twopcmodel.End

// Telling is the set of outcomes that a client or an application was told. See
// [twopcmodel.Telling].
type Telling = twopcmodel.Telling

// Abstraction returns the refinement map from global states of one coordinator
// and an unreliable network to states of spec/twopc/TwoPhaseCommit.tla. It
// leaves out timers, the work of branches and the effects that wait for the
// disk: they follow from the rest of the state.
func Abstraction() *explore.Abstraction {
	return twopcmodel.Abstraction()
}

// System validates the configuration, and returns the system to explore.
func System(c Config) (*explore.System, error) {
	return twopcmodel.System(c)
}

// Workload returns a configuration for simulations: many clients, whose
// transactions overlap and take from two to all of the participants. With 64
// clients, six participants and two coordinators there is enough work for a
// thousand events and more.
func Workload(clients, participants, coordinators int) Config {
	return twopcmodel.Workload(clients, participants, coordinators)
}

// Timing returns the shortest and the longest time for which a timer runs in
// simulations: the defaults of the protocol.
func Timing(timer machine.Timer) (least, most time.Duration) {
	return twopcmodel.Timing(timer)
}

// The outcomes that may be told. See [twopcmodel.ToldAbort].
const (
	ToldAbort   = twopcmodel.ToldAbort
	ToldCommit  = twopcmodel.ToldCommit
	ToldUnknown = twopcmodel.ToldUnknown
)

// Repeating is added to the IDs of repeated requests to commit.
const Repeating = twopcmodel.Repeating

// The names of the properties that hold eventually: once faults have ended,
// they hold again and again, however the run continues. See
// [twopcmodel.BranchesEnd].
const (
	BranchesEnd     = twopcmodel.BranchesEnd
	TransactionsEnd = twopcmodel.TransactionsEnd
	ClientsAreTold  = twopcmodel.ClientsAreTold
)

// The names of the properties that always hold. See [twopcmodel.Atomicity].
const (
	Atomicity        = twopcmodel.Atomicity
	Unanimity        = twopcmodel.Unanimity
	PromiseIsDurable = twopcmodel.PromiseIsDurable
	DecisionIsKept   = twopcmodel.DecisionIsKept
	CommitIsDurable  = twopcmodel.CommitIsDurable
	Locking          = twopcmodel.Locking
	WorkIsKept       = twopcmodel.WorkIsKept
	AnswersFit       = twopcmodel.AnswersFit
	NamesAreUnique   = twopcmodel.NamesAreUnique
)

// AskEvery is the mean time between requests in simulations of a Workload.
const AskEvery = twopcmodel.AskEvery
