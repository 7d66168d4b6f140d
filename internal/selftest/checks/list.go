package main

import (
	"fmt"
	"slices"
)

// list makes the checks of a checkout. Its methods are in the files list_*.go.
type list struct {
	*source
	// seed is the seed of the random checks.
	seed uint64
	// full selects the full length of the long runs.
	full bool
}

// checks returns all checks. Their order is that of the release check, and that of
// the merge gate for checks that are equally near to a change.
func (l list) checks() ([]check, error) {
	specs, err := l.specChecks()
	if err != nil {
		return nil, err
	}
	bugs, err := l.injectedBugs()
	if err != nil {
		return nil, err
	}
	seeds, err := l.repeatedSeeds()
	if err != nil {
		return nil, err
	}

	return slices.Concat(
		readmeCommands(),
		l.moduleTests(),
		repositoryChecks(),
		l.extendedTests(),
		upgrades(),
		proofs(),
		servers(),
		modelsOfCode(),
		specs,
		l.races(),
		l.fullTests(),
		l.simulations(),
		seeds,
		l.corpora(),
		l.longTests(),
		l.fuzzTargets(),
		l.checksOfProvers(),
		l.benchmarks(),
		etcdClients(),
		otherSystems(),
		bugs,
	), nil
}

// shorten returns the divisor that makes a long run short: n, or 1 for the full
// length.
func (l list) shorten(n int) int {
	if l.full {
		return 1
	}
	return n
}

const (
	// testPassed is what go test -v prints for a test that was not skipped.
	testPassed = `(?m)^--- PASS`
	// packagePassed is what go test prints for a package whose tests have passed.
	// It does not match "[no tests to run]".
	packagePassed = `(?m)^ok +\t\S+\t[\d.]+s$`
)

// goTestFlags leave out go vet, which the lint runs. Here it would analyze all
// dependencies again for each kind of build: plain, race and fuzz.
const goTestFlags = "-tags extended -vet=off -count=1"

// fullTest returns a check that runs tests with all their cases, and with no limit
// but the runner's. format and args give the packages and the further flags.
func fullTest(name, format string, args ...any) check {
	return check{
		name:    name,
		command: "TENET_FULL=1 go test " + goTestFlags + " -v -timeout 0 " + fmt.Sprintf(format, args...),
		expect:  testPassed,
	}
}

// script returns a check that runs any command.
func script(name, command, expect string) check {
	return check{name: name, command: command, expect: expect}
}

// allIn gives checks a tier.
func allIn(t tier, checks ...check) []check {
	for i := range checks {
		checks[i].tier = t
	}
	return checks
}

// releaseIf returns the tier of a check that a release runs only under a condition.
func releaseIf(condition bool) tier {
	if condition {
		return releaseTier
	}
	return soakTier
}
