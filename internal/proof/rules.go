package proof

import "reflect"

// Rules names the TLA+ rules that a package follows. The package declares one
// variable of this type, with constant fields.
//
// Formulas are TLA+ expressions about the rules' current state. In them, $1, $2
// and so on stand for Go values: integers, Booleans and strings for themselves,
// structs for records, arrays for tuples, slices for sequences, and a
// func(T) bool for the set on which it is true.
type Rules struct {
	// Config is the configuration of the rules' proof below spec/, such as
	// "paxos/Proof.cfg". The module has the same name.
	Config string
	// Constants fixes constants of the module, one "Name = expression" on each
	// line. The others have any values that the module's assumptions allow.
	Constants string
	// Definitions are TLA+ definitions for use in formulas.
	Definitions string
}

// Holds reports whether a formula is true.
func Holds(formula string, args ...any) bool { return Eval[bool](formula, args...) }

// Eval returns the value of a formula, which must fit T.
func Eval[T Integer | ~bool | ~string](formula string, args ...any) (result T) {
	running.Eval(reflect.ValueOf(&result).Elem(), formula, args)
	return result
}

// Rule takes a step of the rules, such as "Vote($1, $2, $3)". It asserts that
// the call is a disjunct of Next, and that the rule's guards hold.
func Rule(call string, args ...any) { running.Rule(call, args) }

// Use assumes invariants of the rules in their current state. Each must be
// listed in Rules.Config, so that the proof of the rules covers it.
func Use(invariants ...string) {
	for _, name := range invariants {
		running.Assume("invariant "+name+" of the rules", Holds(name))
	}
}

// Atom is a positive number that stands for a Go value in the rules.
type Atom int

// Name returns the atom of x, which consists of integers, Booleans and strings.
// Different values of one type have different atoms.
func Name[T comparable](x T) Atom { return running.Name(x) }

// Step is an enabled step of the rules. Only the verifier can make one.
type Step struct {
	// Rule is the name of the rule.
	Rule string
}

// AnyStep returns any enabled disjunct of Next, with any arguments. The verifier
// proves one case for each rule.
func AnyStep() Step { panic(symbolicOnly) }

// Has reports whether the rule has a parameter of that name.
func (Step) Has(parameter string) bool { panic(symbolicOnly) }

// Holds is like the function Holds, with the rule's parameters in scope.
func (Step) Holds(formula string, args ...any) bool { panic(symbolicOnly) }

// Take takes the step.
func (Step) Take() { panic(symbolicOnly) }
