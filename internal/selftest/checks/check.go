package main

import (
	"fmt"
	"regexp"
	"strings"
)

// tier says which command is responsible for a check.
type tier string

const (
	// releaseTier has the checks that the README's claims rest on.
	releaseTier tier = "release"
	// soakTier has all other checks.
	soakTier tier = "soak"
)

// fixedSeed is the seed of the tests whose commands name none.
const fixedSeed = 1

// check is one entry of the list.
type check struct {
	// name is the kind of the check, a slash, and its subject.
	name string
	tier tier
	// command is a line of bash for the root of the checkout. The program tenet
	// is in its PATH.
	command string
	// expect is a regular expression that the output must match, so that a
	// command that checks nothing fails.
	expect string
	// needs names entries of the table in needs.go.
	needs []string
	// near has the packages, directories and files that the check is about. The
	// merge gate runs only checks that have some. A directory that ends in /...
	// stands for all below it too.
	near []string
	// alone means that no other check may run at the same time: the command uses
	// all cores, or a busy machine would change its verdict.
	alone bool
}

// kind returns the first part of a check's name.
func kind(name string) string {
	first, _, _ := strings.Cut(name, "/")
	return first
}

// in returns the check with a tier.
func (c check) in(t tier) check {
	c.tier = t
	return c
}

// needing returns the check with further needs.
func (c check) needing(needs ...string) check {
	c.needs = append(needs[:len(needs):len(needs)], c.needs...)
	return c
}

// about returns the check as one that the merge gate runs after a change near
// these paths.
func (c check) about(paths ...string) check {
	c.near = paths
	return c
}

// runningAlone returns the check as one that shares the machine with no other.
func (c check) runningAlone() check {
	c.alone = true
	return c
}

// seeded returns the check with a seed for the tests that its command runs.
func (c check) seeded(seed uint64) check {
	c.command = fmt.Sprintf("TENET_SEED=%d RAPID_SEED=%d %s", seed, seed, c.command)
	return c
}

// quoted returns a text as one word of bash.
func quoted(text string) string {
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

// exactly returns a regular expression that matches only these names, as one word
// of bash.
func exactly(names ...string) string {
	var escaped []string
	for _, name := range names {
		escaped = append(escaped, regexp.QuoteMeta(name))
	}
	if len(escaped) == 1 {
		return quoted("^" + escaped[0] + "$")
	}
	return quoted("^(" + strings.Join(escaped, "|") + ")$")
}
