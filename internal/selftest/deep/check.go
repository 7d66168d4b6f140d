package main

import "time"

// check is one command of the deep tier.
type check struct {
	// name is the kind of the check, a slash, and its subject.
	name string
	// command is a line of bash for the root of the checkout. It gets its seed
	// as $TENET_SEED.
	command string
	// expect is a regular expression that the output must match, so that a
	// command that checks nothing fails.
	expect string
	// longer, if set, is an environment variable with its value, for a second run
	// if the first succeeds but ends before the expected output.
	longer string
	// needs are programs, the constants below, and environment variables as $NAME.
	needs []string
	// inputs are what the command runs or reads, without their dependencies.
	inputs []input
	// coreOnly means that the check starts no node, so that its inputs end at the
	// packages that run nodes.
	coreOnly bool
	// random means that the check is a search: a seed, the fuzzer or the order of
	// threads decides what it tries, so another run can always find something new.
	// Any other check tries the same in every run.
	random bool
	// parameters is anything else that the result depends on.
	parameters string
	// interpret, if set, replaces the verdict by exit code and expect.
	interpret func(c *check, output []byte, err error) (outcome, string)
	// cutoff, if set, is the time after which the command is interrupted.
	cutoff time.Duration
	// once means that the result depends on nothing but the inputs. While it is
	// current, only -only runs the check again.
	once bool
}
