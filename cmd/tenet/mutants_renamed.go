package main

import (
	_ "embed" // for the table of names
	"regexp"
	"strings"
)

// renamedMutants has a row for each name that a patch had in a release and no
// longer has: the subject, that name, and the current one.
//
//go:embed mutants_renamed.tsv
var renamedMutants string

// matchReleasedNames returns the mutants of a subject that the pattern matches
// only by a former name. It maps each current name to that former one.
func matchReleasedNames(subject string, pattern *regexp.Regexp) map[string]string {
	matches := map[string]string{}
	for line := range strings.Lines(renamedMutants) {
		of, names, _ := strings.Cut(strings.TrimSpace(line), "\t")
		former, current, _ := strings.Cut(names, "\t")
		if of == subject && pattern.MatchString(former) && !pattern.MatchString(current) {
			matches[current] = former
		}
	}
	return matches
}
