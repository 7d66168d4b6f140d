// Package sample selects how many cases a test tries, for Tenet's own tests. By
// default, a test with many cases of one kind runs a quarter of them, and a
// slow test is skipped. A test file with the build tag "extended" is not even
// compiled. With TENET_FULL and that tag, everything runs:
//
//	TENET_FULL=1 go test -tags extended ./...
//
// The checks full/ of internal/selftest/checks do that for each package whose
// tests import this one. So does tenet mutants for the tests that it runs.
package sample

import (
	"flag"
	"fmt"
	"os"
	"strconv"
)

const (
	// Variable is the environment variable that asks for all cases if it is not
	// empty.
	Variable = "TENET_FULL"
	// SeedVariable is the environment variable that [Seed] reads.
	SeedVariable = "TENET_SEED"
)

// Full reports whether tests try all cases.
func Full() bool { return os.Getenv(Variable) != "" }

// Of returns how many of n cases a test tries: all, or a quarter, rounded up.
func Of[N ~int | ~int64 | ~uint64](n N) N {
	if Full() {
		return n
	}
	return (n + 3) / 4
}

// Few is like [Of] for tests with thousands of cases: it returns all of n, or a
// twelfth, rounded up.
func Few[N ~int | ~int64 | ~uint64](n N) N {
	if Full() {
		return n
	}
	return (n + 11) / 12
}

// Has reports whether a test tries the case with this index, of a list whose cases
// are not random: all, or every fourth.
func Has(index int) bool { return Full() || index%4 == 0 }

// Test is the part of testing.TB that this package uses. Programs import it
// too, and must not link package testing.
type Test interface {
	Helper()
	Skip(args ...any)
	Fatal(args ...any)
	Cleanup(func())
}

// Deep skips the test unless [Variable] asks for all cases.
func Deep(t Test) {
	t.Helper()
	if !Full() {
		t.Skip("it is slow: run " + Variable + "=1 go test -tags extended")
	}
}

// Rapid gives rapid a quarter of its default number of checks until the test
// ends. A number that the user chose stays. The number is a flag of the
// process, so the test must not have called Parallel.
func Rapid(t Test) {
	t.Helper()
	const standard = 100
	checks := flag.Lookup("rapid.checks")
	if checks == nil || checks.Value.String() != strconv.Itoa(standard) {
		return
	}
	set := func(n int) {
		if err := checks.Value.Set(strconv.Itoa(n)); err != nil {
			t.Fatal(err)
		}
	}
	set(Of(standard))
	t.Cleanup(func() { set(standard) })
}

// Seed returns the seed of a random test: TENET_SEED, or 1.
func Seed(t Test) uint64 {
	t.Helper()
	text := os.Getenv(SeedVariable)
	if text == "" {
		return 1
	}
	seed, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		t.Fatal(fmt.Sprintf("%s=%q is not a seed: expected an unsigned integer", SeedVariable, text))
	}
	return seed
}
