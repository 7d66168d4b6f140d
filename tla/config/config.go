package config

import (
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/syntax"
)

// Config is a configuration: a model of a specification. Names that the file
// does not give are nil.
type Config struct {
	File string // the name it was read under, for messages; "" if unknown

	Specification *Name // SPECIFICATION, instead of INIT and NEXT
	Init, Next    *Name

	Invariants        []Name // INVARIANT, INVARIANTS
	Properties        []Name // PROPERTY, PROPERTIES
	Constraints       []Name // CONSTRAINT, CONSTRAINTS
	ActionConstraints []Name // ACTION_CONSTRAINT, ACTION_CONSTRAINTS
	Symmetry          []Name // SYMMETRY: one name at most
	View, Alias       *Name
	Postcondition     *Name // POSTCONDITION, POSTCONDITIONS: the first
	CheckDeadlock     *bool // CHECK_DEADLOCK; nil means TRUE

	FurtherPostconditions []Name // the others, if there are several

	Constants []Constant // CONSTANT, CONSTANTS, in their order

	// Ignored has the keywords that TLC knows and this package ignores: TYPE,
	// TYPE_CONSTRAINT, _PERIODIC, _POSSIBLE, _RL_REWARD.
	Ignored []Name
}

// Reward is the only keyword in Config.Ignored that claims nothing. It guides
// TLC's random walks.
const Reward = "_RL_REWARD"

// Postconditions returns all postconditions, in their order.
func (c *Config) Postconditions() []Name {
	if c.Postcondition == nil {
		return c.FurtherPostconditions
	}
	return append([]Name{*c.Postcondition}, c.FurtherPostconditions...)
}

// Name is a name in a configuration, and its place.
type Name struct {
	Text string
	Pos  syntax.Pos
}

// Constant is c = value, c <- name, c <- [M]name or c = [M]value. Either Value
// or Replacement is set.
type Constant struct {
	Name        Name     // of the constant or definition that gets a value; may be I!c, or an operator in its canonical form
	Args        []*Value // of f(a, b) = value, which gives one value of an operator
	Module      string   // the module that has the name; "" for the root module
	Value       *Value
	Replacement *Name
}

// Value is a value as it is written in a configuration.
type Value struct {
	Pos    syntax.Pos
	Kind   ValueKind
	Number int64    // of a Number, and 1 for TRUE
	Text   string   // of a String or a Model
	Elems  []*Value // of a Set
}

// ValueKind is a kind of Value.
type ValueKind uint8

// Kinds of values.
const (
	Boolean ValueKind = iota
	Number
	String
	Model // a model value: a name that equals only itself
	Set
)

// Error is a mistake in a configuration, and its place.
type Error = syntax.Error

// Datum returns v as a value of the engine. It panics with a *datum.Error if v
// is a set with elements that cannot be compared.
func (v *Value) Datum() datum.Datum {
	switch v.Kind {
	case Boolean:
		return datum.Bool(v.Number == 1)
	case Number:
		return datum.Int(v.Number)
	case String:
		return datum.String(v.Text)
	case Set:
		elems := make([]datum.Datum, len(v.Elems))
		for i, e := range v.Elems {
			elems[i] = e.Datum()
		}
		return datum.Set(elems)
	}
	return datum.Model(v.Text)
}
