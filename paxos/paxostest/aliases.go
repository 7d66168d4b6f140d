package paxostest

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/paxosmodel"
)

// These names are defined in package paxosmodel, which fuzz targets can import
// without the rest of this package.

// Config describes what is explored: a cluster, its clients, and the faults.
// See [paxosmodel.Config].
type Config = paxosmodel.Config

// Ghost is the state outside of the nodes: the clients, and what was said by
// acceptors and proposers. See [paxosmodel.Ghost].
type Ghost = paxosmodel.Ghost

// Client is a client that proposes one value at one proposer. See
// [paxosmodel.Client].
type Client = paxosmodel.Client

// RegisterConfig describes a register, and its clients, of which each node has
// one. See [paxosmodel.RegisterConfig].
type RegisterConfig = paxosmodel.RegisterConfig

// System validates the configuration, and returns the system to explore.
func System(c Config) (*explore.System, error) {
	return paxosmodel.System(c)
}

// Value returns what the k-th client, counted from 0, proposes.
func Value(k int) string {
	return paxosmodel.Value(k)
}

// Moving returns a configuration for simulations: a register on three of five nodes,
// whose clients all ask for other nodes, twice.
func Moving() RegisterConfig {
	return paxosmodel.Moving()
}

// Register returns the system of a register to explore.
func Register(c RegisterConfig) (*explore.System, error) {
	return paxosmodel.Register(c)
}

// The names of the properties that hold eventually: once faults have ended,
// they hold again and again, however the run continues. See
// [paxosmodel.ClientsAreTold].
const (
	ClientsAreTold = paxosmodel.ClientsAreTold
	SilenceEnds    = paxosmodel.SilenceEnds
)

// The properties of registers that move. See [paxosmodel.NodesAgree].
const (
	NodesAgree = paxosmodel.NodesAgree
	LeftLast   = paxosmodel.LeftLast
)

// The properties of registers. See [paxosmodel.Linearizability].
const (
	Linearizability = paxosmodel.Linearizability
	Answered        = paxosmodel.Answered
	Forgotten       = paxosmodel.Forgotten
)

// The names of the properties that always hold. See [paxosmodel.Agreement].
const (
	Agreement        = paxosmodel.Agreement
	Validity         = paxosmodel.Validity
	DecisionIsKept   = paxosmodel.DecisionIsKept
	PromiseIsDurable = paxosmodel.PromiseIsDurable
	OneValueABallot  = paxosmodel.OneValueABallot
	AnswersFit       = paxosmodel.AnswersFit
)
