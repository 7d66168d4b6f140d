package replicatedtest

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"testing"

	"github.com/tenet-go/tenet/internal/harness/services/ledger"
	"github.com/tenet-go/tenet/internal/undecoded"
)

// The errors of checkEffect.
var (
	errNotDecoded = errors.New("no command could be decoded, so the simulation tests nothing")
	errNoEffect   = errors.New("the state never changes, so the simulation tests little")
)

// checkEffect returns an error if the commands never reach the application's logic.
// Runs pass then, because replicas that do nothing are equal.
func (s *Simulation[A]) checkEffect(seed uint64) error {
	// A panic is for the runs to report, with the steps that lead to it.
	defer func() { _ = recover() }()

	const samples = 1000
	r := rand.New(rand.NewPCG(seed, 3))
	app := s.App()
	initial := s.state(app)
	var command, complaint string
	var decoded, changed bool
	for index := uint64(1); index <= samples; index++ {
		command = s.Command(r)
		mark := undecoded.Now()
		if mark.Failed(ledger.Apply(app, index, command)) {
			complaint = mark.Reason(command)
		} else {
			decoded = true
		}
		changed = changed || s.state(app) != initial
		if decoded && changed {
			return nil
		}
	}
	if !decoded {
		return fmt.Errorf("%w: Typed.Apply rejects all of %d generated commands, such as %#.200q: %s. Encode them with Typed.Encode",
			errNotDecoded, samples, command, complaint)
	}
	return fmt.Errorf("%w: it is the same after each of %d generated commands, such as %#.200q. Check that the application can decode them",
		errNoEffect, samples, command)
}

// warn reports a mistake that does not fail the test.
func warn(t testing.TB, err error) {
	t.Helper()
	t.Logf("replicatedtest: warning: %v", err)
	if !testing.Verbose() { // the log of a test that passes is not shown
		fmt.Fprintf(os.Stderr, "%s: replicatedtest: warning: %v\n", t.Name(), err)
	}
}
