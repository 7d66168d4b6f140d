package main

import (
	"strings"
	"time"

	"github.com/tenet-go/tenet/mutants/matrix"
)

// schedule says when a check is due.
type schedule int

const (
	// deterministic checks try the same in every run. They are due when an input
	// changes, or anything that an input depends on.
	deterministic schedule = iota
	// inTurn checks are due when one of their own inputs changes. What those depend
	// on matters too, but changes too often. So these checks also take turns in the
	// spare time of the gate.
	inTurn
	// search checks are never due. A seed, the fuzzer or the order of threads decides
	// what they try, so another run can always find something new.
	search
)

// check is a command with a recorded result.
type check struct {
	// name is the kind of the check, a slash, and its subject.
	name     string
	schedule schedule
	// command is a line of bash for the root of the checkout. It gets its seed
	// as $TENET_SEED.
	command string
	// expect is a regular expression that the output must match, so that a
	// command that checks nothing fails.
	expect string
	// interpret, if set, replaces the verdict by exit code and expect.
	interpret func(c *check, output []byte, err error) (outcome, string)
	// longer, if set, is an environment variable with its value, for a second run
	// if the first succeeds but ends before the expected output.
	longer string
	// batch, if set, runs and judges the check instead, together with its
	// neighbors. member is the name by which the batch knows the check.
	batch  *batch
	member string
	// needs are programs, the constants of needs.go, and environment variables as
	// $NAME.
	needs []string
	// cutoff, if set, is the time after which the command is interrupted.
	cutoff time.Duration

	// inputs are what the command runs or reads, without their dependencies.
	inputs []input
	// coreOnly means that the check starts no node, so that its inputs end at the
	// packages that run nodes.
	coreOnly bool
	// parameters is anything else that the result depends on.
	parameters string
	// watched are no inputs, but a change to them moves the check forward in the
	// queue.
	watched []input
	// hint is the test that has last caught an injected bug, and its file is an
	// input. While there is none, the suspects are inputs instead.
	hint     matrix.Hint
	suspects []input

	// once means that the result depends on nothing but the inputs. While it is
	// current, only -only runs the check again.
	once bool
	// isProof means that the gate fails while the check is due.
	isProof bool
}

// inGate reports whether .ci/run runs the check whenever it is due.
func (c *check) inGate() bool { return strings.HasPrefix(c.name, "gate/") }

// kind returns the first part of the name. For a check of the gate, it returns the
// second, which is its section of .ci/run.
func (c *check) kind() string {
	kind, _, _ := strings.Cut(strings.TrimPrefix(c.name, "gate/"), "/")
	return kind
}

// scheduled gives checks a schedule.
func scheduled(s schedule, checks ...check) []check {
	for i := range checks {
		checks[i].schedule = s
	}
	return checks
}
