package replicatedtest

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"testing"

	"github.com/tenet-go/tenet/internal/check/difference"
	"github.com/tenet-go/tenet/internal/harness/services/ledger"
	"github.com/tenet-go/tenet/internal/typedresult"
	"github.com/tenet-go/tenet/internal/undecoded"
)

// The errors of checkEffect.
var (
	errNotDecoded = errors.New("no command could be decoded, so the simulation tests nothing")
	errNoEffect   = errors.New("no command has an effect, so the simulation tests nothing")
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
		if reason, failed := undecoded.Complaint(ledger.Apply(app, index, command)); failed {
			complaint = reason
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
	return fmt.Errorf("%w: the state is the same after each of %d generated commands, such as %#.200q. "+
		"Check that the application can decode them, that it accepts some, and that its snapshot has all its data", errNoEffect, samples, command)
}

// checkUndecodable returns an error if a command that Typed cannot decode changes the state.
// A replay leaves out such a command, so its node would differ from the others.
func (s *Simulation[A]) checkUndecodable(seed uint64) error {
	// An application that unpacks its commands for Typed need not survive such a command.
	defer func() { _ = recover() }()

	sample := s.Command(rand.New(rand.NewPCG(seed, 3)))
	if !typedresult.IsDecoded(ledger.Apply(s.App(), 1, sample)) {
		return nil // without Typed, a result that looks like a complaint is none
	}

	const command = `{"a command that no type has`
	app := s.App()
	initial := s.state(app)
	_, failed := undecoded.Complaint(ledger.Apply(app, 1, command))
	if !failed || s.state(app) == initial {
		return nil
	}
	before, after := difference.Texts(initial, s.state(app))
	return fmt.Errorf("a command that Typed cannot decode changes the state from %s to %s, but a replay leaves out such a command: "+
		"change the state only within the function that you pass to Typed.Apply", before, after)
}

// requireEffect fails the test if the simulation would test nothing, or if a command that must have
// no effect has one. It closes its instances, unless keepsOpen is set.
func (s *Simulation[A]) requireEffect(t testing.TB, seed uint64, keepsOpen bool) {
	t.Helper()
	check := func(s *Simulation[A]) error { return cmp.Or(s.checkEffect(seed), s.checkUndecodable(seed)) }
	var err error
	if keepsOpen {
		err = check(s)
	} else {
		err = s.closing(check)
	}
	if err != nil {
		t.Fatalf("replicatedtest: %v", err)
	}
}

// warn reports a mistake that does not fail the test.
func warn(t testing.TB, err error) {
	t.Helper()
	t.Logf("replicatedtest: warning: %v", err)
	if !testing.Verbose() { // the log of a test that passes is not shown
		fmt.Fprintf(os.Stderr, "%s: replicatedtest: warning: %v\n", t.Name(), err)
	}
}
