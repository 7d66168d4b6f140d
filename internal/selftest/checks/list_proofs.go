package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/proof"
)

// This file lists the proofs, and the checks of the provers.

const verifierDir = "internal/verifier"

// testVerifier runs tests of the code verifier, which is a module of its own.
const testVerifier = "go test -C " + verifierDir + " . -vet=off -count=1 -v -timeout 0 "

// proofs returns the proofs of the rules and of the Go code.
func proofs() []check {
	rules := fullTest("proof/rules", "./spec -run 'TestCertificatesAreCurrent|TestSecondOpinion/z3' -deep")
	rules.expect = `(?s)--- PASS: TestCertificatesAreCurrent .*--- PASS: TestSecondOpinion/z3 `
	all := []check{rules.needing("z3").about("spec/...", "tla/smt/...")}

	for _, core := range proof.Proved {
		command := testVerifier + "-run 'TestProofs$' -proofs -core " + core
		one := script("proof/code/"+core, command, "--- PASS: TestProofs/"+core+" ")
		near := []string{core, verifierDir + "/..."}
		protocol, _, _ := strings.Cut(core, "/")
		if protocol != "machine" { // machine is no protocol, and has no spec
			near = append(near, "spec/"+protocol+"/...")
		}
		all = append(all, one.needing("z3").about(near...))
	}

	// The proof of kv assumes a contract of its storage, and one storage is in
	// another module.
	const pebble = "kv/server/internal/pebblestore"
	for _, core := range append(slices.Clone(proof.Proved), pebble) {
		all = append(all, theoremsInRuns(core))
	}
	return allIn(releaseTier, all...)
}

// theoremsInRuns evaluates the theorems of a proof in runs of the compiled code.
func theoremsInRuns(core string) check {
	dir := core
	if isUnder(core, "twopc/coordinator") {
		dir = "twopc/coordinator" // its decisions need running nodes
	}
	command := "go test -tags proof,extended -vet=off -count=1 -v -timeout 30m -run 'TestTheoremsHoldInRuns|TestRunsRefute' ./" + dir
	return script("proof/theorems/"+core, command, `(?m)^--- PASS: TestTheoremsHoldInRuns`).about(core, dir)
}

// smallProofs are those that cvc5 replays in a few minutes.
var smallProofs = []string{
	"paxos", "rsm", "kv", "counter/internal/named", "twopc/coordinator/internal/decision", "machine/internal/queueproof",
}

// checksOfProvers gives the proofs to a second solver, and shows that they can fail.
func (l list) checksOfProvers() []check {
	randomPrograms := fmt.Sprintf("-run AgreeWithCompiledCode -programs %d -steps %d", 2000/l.shorten(20), 100/l.shorten(20))
	all := []check{
		fullTest("prover/paxos", "./spec/paxos/proof").needing("z3"),
		fullTest("prover/weakened", "./spec -run TestGuardsAreNeeded -deep"),
		fullTest("prover/solver", "./tla/smt ./tla/smt/internal/opinion").seeded(l.seed).needing("z3", "cvc5"),
		script("prover/verifier", testVerifier+randomPrograms, testPassed).seeded(l.seed).needing("z3"),
		fullTest("prover/cvc5/rules", "./spec -run TestSecondOpinion/cvc5 -deep").needing("cvc5"),
	}

	const replayed = `cvc5 \d\S* confirmed \d+ of \d+ queries, left \d+ unanswered, and contradicted 0\b`
	for _, core := range proof.Proved {
		every := 1
		if !slices.Contains(smallProofs, core) {
			every = l.shorten(20)
		}
		// If the proofs have run with $TENET_QUERIES set to a directory, Z3 does not run again.
		command := fmt.Sprintf(`go run -C %s . -cvc5 -cvc5-every %d -queries "${TENET_QUERIES:-}" ./%s`, verifierDir, every, core)
		all = append(all, script("prover/cvc5/"+core, command, replayed).needing("z3", "cvc5"))
	}
	return allIn(soakTier, all...)
}
