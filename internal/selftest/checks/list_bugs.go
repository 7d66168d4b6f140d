package main

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/mutants"
)

// This file lists the injected bugs, which test the other checks.

// sampleSize is the number of saved bugs that a release injects.
const sampleSize = 100

// allCaught is the summary of tenet mutants if each bug is caught or justified.
// Its exit code is 0 also if a bug survives because a check could not run.
const allCaught = `(?m)^[1-9]\d* mutants: \d+ caught, \d+ justified, 0 unjustified`

// savedBug is a patch of a subject, by its name in tenet mutants.
type savedBug struct{ subject, name string }

// injectedBugs returns a sample of the saved bugs for a release, and all bugs for
// the soak.
func (l list) injectedBugs() (all []check, err error) {
	var saved []savedBug
	for _, s := range mutants.Subjects() {
		ofCode, ofSpec, err := s.Patches(l.root)
		if err != nil {
			return nil, err
		}
		for _, p := range slices.Concat(ofCode, ofSpec) {
			saved = append(saved, savedBug{s.Name, strings.TrimSpace(p.Scenario + " " + p.Name)})
		}

		all = append(all, injecting("mutants/"+s.Name, s.Name, "--group scenario,spec").in(soakTier))
		if len(s.Packages) > 0 {
			all = append(all, l.syntaxMutants(s.Name))
		}
	}

	// The proof of a package must reject each bug, and accept each refactoring.
	for _, core := range proof.Proved {
		one := script("mutants/proof/"+core, testVerifier+"-run '^TestInjectedBugs$' -bugs "+core, "--- PASS: TestInjectedBugs/"+core+"/")
		all = append(all, one.needing("z3").in(soakTier))
	}
	return append(all, l.sampleOf(saved)...), nil
}

// sampleOf returns checks that inject the bugs that the seed draws, one check for
// each subject.
func (l list) sampleOf(saved []savedBug) (all []check) {
	draw := rand.New(rand.NewPCG(l.seed, 0))
	drawn := map[string][]string{}
	for _, i := range draw.Perm(len(saved))[:sampleSize] {
		bug := saved[i]
		drawn[bug.subject] = append(drawn[bug.subject], bug.name)
	}

	for _, s := range mutants.Subjects() {
		names := drawn[s.Name]
		if names == nil {
			continue
		}
		one := injecting("sample/"+s.Name, s.Name, "--group scenario,spec --only "+exactly(names...))
		one.expect = fmt.Sprintf(`(?m)^%d mutants: \d+ caught, \d+ justified, 0 unjustified`, len(names))
		all = append(all, one)
	}
	return allIn(releaseTier, all...)
}

// injecting returns a check that runs tenet mutants. It runs alone, because a test
// that times out counts as having caught its bug.
func injecting(name, subject, flags string) check {
	return script(name, "tenet mutants "+subject+" --first "+flags, allCaught).runningAlone()
}

// syntaxMutants injects mechanical changes of a subject's syntax tree.
func (l list) syntaxMutants(subject string) check {
	name := "mutants/syntax/" + subject
	if !l.full {
		// The sample is chosen by name, so that its survivors can have justifications.
		return injecting(name, subject, "--group syntax --sample 15 --by-name").in(soakTier)
	}

	// Of all mutants, a quarter may survive. Survivors make the command exit with 1.
	const onlySurvivors = `.problems // [] | all(test("no check catches it"))`
	const fewSurvivors = `4 * (.problems | length) <= (.mutants | length)`
	command := fmt.Sprintf(`{ tenet mutants %s --first --group syntax --json || [ $? -eq 1 ]; } | jq '(.mutants | length > 0) and (%s) and %s'`,
		subject, onlySurvivors, fewSurvivors)
	return script(name, command, `(?m)^true$`).needing("jq").runningAlone().in(soakTier)
}
