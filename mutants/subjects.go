package mutants

import (
	"github.com/tenet-go/tenet/internal/protocols"
	"github.com/tenet-go/tenet/mutants/estimate"
	"github.com/tenet-go/tenet/mutants/matrix"
	"github.com/tenet-go/tenet/mutants/rsm"
	"github.com/tenet-go/tenet/mutants/tla"
	"github.com/tenet-go/tenet/mutants/transaction"
)

// Subjects returns everything into which tenet mutants plants bugs: the
// protocols, and the code below and above them.
func Subjects() []*matrix.Subject {
	var all []*matrix.Subject
	for _, p := range protocols.All() {
		all = append(all, matrix.Of(p))
	}
	return append(all, rsm.Subject(), estimate.Subject(), ring(), gossip(), host(), simulator(), histories(),
		&matrix.Subject{Name: "transactions", Code: transaction.Patches, Rungs: func(string) []matrix.Rung { return transaction.Rungs() }},
		&matrix.Subject{Name: "tla", Code: tla.Patches, Rungs: func(string) []matrix.Rung { return tla.Rungs() }})
}
