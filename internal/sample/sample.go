// Package sample keeps go test ./... within its time. Tests that try many cases of
// one kind, such as random histories or planted bugs, try a quarter of them, unless
// the environment asks for all:
//
//	TENET_FULL=1 go test -count=1 ./...
//
// tenet mutants asks for all.
package sample

import "os"

// Variable is the environment variable that asks for all cases if it is not empty.
const Variable = "TENET_FULL"

// Full reports whether tests try all cases.
func Full() bool { return os.Getenv(Variable) != "" }

// Of returns how many of n cases a test tries: all, or a quarter, rounded up.
func Of[N ~int | ~int64 | ~uint64](n N) N {
	if Full() {
		return n
	}
	return (n + 3) / 4
}

// Has reports whether a test tries the case with this index, of a list whose cases
// are not random: all, or every fourth.
func Has(index int) bool { return Full() || index%4 == 0 }
