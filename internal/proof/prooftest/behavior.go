package prooftest

import (
	"testing"

	"github.com/tenet-go/tenet/internal/proof"
)

// Behavior is a run of the rules, for a proof whose theorems the test calls itself.
type Behavior struct {
	monitor *Monitor
	state   state
}

// Behaviors returns a function that begins a behavior in the initial state of the
// rules. constants is as in Options.
func (c *Coverage) Behaviors(t *testing.T, rules proof.Rules, constants map[string]string) func() *Behavior {
	t.Helper()
	m, err := NewMonitor(Options{Rules: rules, Constants: constants})
	if err != nil {
		t.Fatal(err)
	}
	initial, err := m.engine.initial()
	if err != nil {
		t.Fatal(err)
	}
	c.monitors = append(c.monitors, m)
	return func() *Behavior { return &Behavior{m, state{rules: initial}} }
}

// Continue calls theorems, whose rules extend the behavior. It returns the first
// assertion, assumption or guard that is false.
func (b *Behavior) Continue(theorems func()) (err error) {
	b.state, err = b.monitor.run(b.state, func(cluster) { theorems() })
	return err
}
