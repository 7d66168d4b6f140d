// Package proof states the safety proof of Paxos in Go, for Tenet's own tests.
// The proof covers any acceptors, quorums, values and number of ballots.
//
// It uses the API of [github.com/tenet-go/tenet/tla/smt], which "tenet spec
// prove" does not require. The tests run a solver, and check that it finds a
// counterexample when a rule is wrong:
//
//	TENET_FULL=1 go test -tags extended ./spec/paxos/proof -v
//
// Deprecated: This package exists only to test Tenet itself. To prove your own
// spec, use [github.com/tenet-go/tenet/tla/smt].
package proof

import (
	"io/fs"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/smt"
)

// Paxos returns what is to be proven of Paxos. The files are those of package
// [github.com/tenet-go/tenet/spec].
func Paxos(files fs.FS) (*smt.Induction, error) {
	in, err := induction(files, "PaxosProof")
	if err != nil {
		return nil, err
	}
	in.Invariant = []string{"TypeOK", "Inductive"}
	in.Implies = []string{"Agreement"}
	return in, nil
}

// Register returns what is to be proven of a register.
func Register(files fs.FS) (*smt.Induction, error) {
	in, err := induction(files, "RegisterProof")
	if err != nil {
		return nil, err
	}
	in.Next = "NextOfRegister"
	in.Invariant = []string{"TypeOK", "InductiveOfRegister"}
	in.Implies = []string{"NothingIsLost"}
	return in, nil
}

// induction loads a module, and returns what all proofs have in common.
func induction(files fs.FS, module string) (*smt.Induction, error) {
	spec, err := tla.LoadModule(files, "paxos/"+module+".tla", "abstract")
	if err != nil {
		return nil, err
	}
	var (
		acceptor = smt.Sort("Acceptor")
		quorum   = smt.Sets("Quorum", acceptor)
		value    = smt.Numbers("Value")
		ballot   = smt.Numbers("Ballot")
	)
	return &smt.Induction{
		Spec: spec,
		Types: map[string]*smt.Type{
			"Acceptors":     smt.Set(acceptor),
			"Phase1Quorums": smt.Set(quorum),
			"Phase2Quorums": smt.Set(quorum),
			"Values":        smt.Set(value),
			"Last":          ballot,
			"Later":         smt.Function(value, smt.Set(value)),
			"promised":      smt.Function(acceptor, ballot),
			"proposed":      smt.Function(ballot, value),
			"voted":         smt.Function(acceptor, smt.Set(ballot)),
		},
		Possible: []string{"ChosenTwice"},
	}, nil
}
