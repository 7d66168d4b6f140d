package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/proof"
)

// These match what the verifier prints after it has replayed a proof. The lines
// about its progress have counts too, but no version of cvc5.
var (
	cvc5Counts = regexp.MustCompile(`cvc5 \d\S* confirmed \d+ of \d+ queries, left \d+ unanswered, and contradicted \d+`)
	cvc5Sample = regexp.MustCompile(`this is a sample: 1 query in \d+`)
)

// smallProofs are those that cvc5 replays in a few minutes.
var smallProofs = []string{"paxos", "rsm", "kv", "counter/internal/named", "twopc/coordinator/internal/decision", "machine/internal/queueproof"}

// cvc5Replays has cvc5 answer the queries of each code proof. The short form of
// a large proof takes a sample. If the proofs have run with $TENET_QUERIES set
// to a directory, Z3 does not run again.
func (c *catalog) cvc5Replays() (all []check) {
	for _, core := range proof.Proved {
		every := 1
		if !slices.Contains(smallProofs, core) {
			every = c.shorten(20)
		}
		all = append(all, check{
			name:    "proof/code-cvc5/" + core,
			command: fmt.Sprintf(`go run -C %s . -cvc5 -cvc5-every %d -queries "${TENET_QUERIES:-}" ./%s`, verifierDir, every, core),
			expect:  cvc5Counts.String(), interpret: cvc5Verdict,
			needs: []string{"z3", "cvc5"}, inputs: codeProofInputs(core), once: true,
			// The default limit of a first run is too short for the largest proofs.
			cutoff: 24 * time.Hour / time.Duration(c.shorten(12)),
		})
	}
	return all
}

// cvc5Verdict notes the counts, so that the results show the unanswered
// queries. A sample is only a partial result.
func cvc5Verdict(c *check, output []byte, err error) (outcome, string) {
	verdict, why := plainVerdict(c, output, err)
	note := strings.TrimSpace(why + " " + string(cvc5Counts.Find(output)))
	if sample := cvc5Sample.Find(output); verdict == pass && sample != nil {
		return partial, note + "; " + string(sample)
	}
	return verdict, note
}

// weakenedInvariants shows that TLC's checks of induction can fail.
func weakenedInvariants() check {
	one := goTest("tlc/weakened", "./spec -run TestTLCRefutesWeakenedInvariants -deep", needsTLC)
	// The other tests of the package depend on everything.
	one.inputs = []input{source("spec/inductive_test.go"), code("spec")}
	return one
}
