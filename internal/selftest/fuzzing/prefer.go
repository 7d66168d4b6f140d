// Package fuzzing chooses a fuzz target for a user who has not named one. Its
// subdirectories hold the targets that several packages offer.
package fuzzing

import (
	"flag"
	"fmt"
	"regexp"
)

// Prefer makes target the only one that is fuzzed, if the pattern of -fuzz
// matches it. Go refuses to fuzz if a pattern such as "." matches several
// targets. A TestMain calls Prefer before it runs the tests.
func Prefer(target string) {
	flag.Parse()
	pattern := flag.Lookup("test.fuzz").Value
	if !isAmbiguous(pattern.String(), target) {
		return
	}
	_ = pattern.Set("^" + target + "$") // a string flag takes any value

	// The fuzzer's workers run TestMain too.
	if flag.Lookup("test.fuzzworker").Value.String() == "true" {
		return
	}
	fmt.Printf("Fuzzing %s. To list the other targets: go test -list Fuzz. To choose one: -fuzz NAME.\n", target)
}

// isAmbiguous reports whether a pattern matches a target without naming it.
func isAmbiguous(pattern, target string) bool {
	if pattern == "" || pattern == target || pattern == "^"+target+"$" {
		return false
	}
	// Package testing reports a malformed pattern.
	matches, _ := regexp.MatchString(pattern, target)
	return matches
}
