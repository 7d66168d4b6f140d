package prooftest

import (
	"reflect"
	"slices"
	"testing"

	"github.com/tenet-go/tenet/internal/proof"
)

// Calls runs the steps of a state machine's proof as compiled code. Such a proof
// has no rules, so the runtime's methods for them are nil.
type Calls struct {
	proof.Runtime
	// Numbers and Strings are the values over which proof.Every ranges.
	Numbers []uint64
	Strings []string
	// Structs has those of struct types.
	Structs []any

	t         *testing.T
	evaluated map[string]bool
}

// Run calls f, and fails the test at a false assertion or assumption.
func (c *Calls) Run(t *testing.T, f func()) {
	if c.evaluated == nil {
		c.evaluated = map[string]bool{}
	}
	c.t = t
	proof.Run(c, f)
}

// Assert implements proof.Runtime.
func (c *Calls) Assert(name string, ok bool) {
	c.evaluated[name] = true
	if !ok {
		c.t.Fatalf("it is false that %s", name)
	}
}

// Assume implements proof.Runtime.
func (c *Calls) Assume(what string, ok bool) {
	c.evaluated[what] = true
	if !ok {
		c.t.Fatalf("the assumption is false that %s", what)
	}
}

// Given implements proof.Runtime.
func (c *Calls) Given(hypothesis func()) { hypothesis() }

// Universe implements proof.Runtime.
func (c *Calls) Universe(t reflect.Type) (all []reflect.Value) {
	if t.Kind() == reflect.Struct {
		for _, s := range c.Structs {
			if reflect.TypeOf(s) == t {
				all = append(all, reflect.ValueOf(s))
			}
		}
		return all
	}
	if t.Kind() == reflect.String {
		for _, s := range c.Strings {
			all = append(all, reflect.ValueOf(s).Convert(t))
		}
		return all
	}
	for _, n := range c.Numbers {
		all = append(all, reflect.ValueOf(n).Convert(t))
	}
	return all
}

// Check fails unless the runs have evaluated each assumption of the proof in the
// current directory, and each assertion of proof.go, which has its claims.
func (c *Calls) Check(t *testing.T) {
	t.Helper()
	assumptions := textsOf(t, "proof*.go", "Assume")
	claims := textsOf(t, "proof.go", "Assert")
	if len(assumptions) == 0 || len(claims) == 0 {
		t.Errorf("found %d assumptions and %d claims, expected some of each", len(assumptions), len(claims))
	}
	for _, name := range slices.Concat(assumptions, claims) {
		if !c.evaluated[name] {
			t.Errorf("no run has evaluated that %s", name)
		}
	}
}
