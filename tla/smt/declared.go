package smt

// Type says which values a constant or variable of an [Induction] has.
type Type struct {
	kind         kind
	name         string
	of, from, to *Type
}

// Sort is the type of things about which nothing is known but whether two of
// them are the same.
func Sort(name string) *Type { return &Type{kind: elements, name: name} }

// Numbers is the type of integers. The solver knows their order, the literals,
// and which number follows which.
func Numbers(name string) *Type { return &Type{kind: numbers, name: name} }

// Set is the type of sets. Formulas may ask for their elements, but not
// quantify over such sets.
func Set(of *Type) *Type { return &Type{kind: sets, of: of} }

// Sets is the type of sets over which formulas quantify. They are elements of a
// sort of their own.
func Sets(name string, of *Type) *Type { return &Type{kind: setElements, name: name, of: of} }

// Function is the type of functions.
func Function(from, to *Type) *Type { return &Type{kind: functions, from: from, to: to} }

// String returns the type as TLA+ would write the set of its values.
func (t *Type) String() string { return t.convert(map[*Type]*valueType{}).String() }

// convert returns the translator's form of the type. known keeps the identity of sorts.
func (t *Type) convert(known map[*Type]*valueType) *valueType {
	if t != nil && known[t] == nil {
		known[t] = &valueType{kind: t.kind, name: t.name, of: t.of.convert(known), from: t.from.convert(known), to: t.to.convert(known)}
	}
	return known[t]
}
