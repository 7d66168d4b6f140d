package rules

import (
	"fmt"
	"io/fs"
	"reflect"
	"strings"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/tla/value"
)

// Tie connects the code of a protocol to a module of rules.
type Tie struct {
	// Module is the path of the .tla file in Files.
	Files  fs.FS
	Module string
	// Next names the next-state relation. The default is "Next".
	Next string
	// Bind maps a system to the rules. It returns nil if the system uses a
	// feature that the rules do not have.
	Bind func(*explore.System) *Binding
}

// Binding maps one system to the rules. Its functions must be pure.
type Binding struct {
	// Constants has a TLA+ expression for each constant, such as "0..1000" or
	// "{Q \in SUBSET Node : 2 * Cardinality(Q) > Cardinality(Node)}". The
	// expression "None" for the constant None makes it a model value. The
	// constants must satisfy the module's ASSUMEs.
	Constants map[string]string
	// Infinite skips each ASSUME that the engine cannot evaluate, as when it
	// ranges over an infinite constant. These must hold by construction.
	Infinite bool
	// Start leads from Init to the initial state, in which all nodes have
	// started from empty storage. It is usually empty.
	Start []Application
	// Apply returns the rule applications that a step amounts to, in order, and
	// none for a stuttering step.
	Apply func(*explore.Step) []Application
	// Project returns the state of a node. The field x must equal x[self] in
	// the rules, where self is the node's ID, unless Views has an entry for x.
	// Fields that a node lacks, for example while it is down, are not compared.
	Project func(*explore.Node) Fields
	// Views has the TLA+ expressions that fields must equal. They may use self,
	// and code for the record of the node's fields, as in
	// "{e \in log[self] : e[1] > code.compacted}". A field that only serves
	// other views has the view "code.compacted".
	Views map[string]string
}

// Fields is the state of a node, by name. [Value] converts the values.
type Fields map[string]any

// Application is a rule with its arguments.
type Application struct {
	Rule string
	Args []value.Value
}

// Do returns the application of a rule. [Value] converts the arguments.
func Do(rule string, args ...any) Application { return Application{rule, values(args)} }

// String returns the application as TLA+ text.
func (a Application) String() string {
	args := make([]string, len(a.Args))
	for i, v := range a.Args {
		args[i] = v.String()
	}
	return a.Rule + "(" + strings.Join(args, ", ") + ")"
}

// Tuple returns a TLA+ tuple. [Value] converts the elements.
func Tuple(elems ...any) value.Value { return value.Tuple(values(elems)...) }

// Value converts an integer, a Boolean, a string or a value.Value to TLA+, and
// a slice of them to a set. It panics on other types.
func Value(x any) value.Value {
	switch x := x.(type) {
	case value.Value:
		return x
	case []value.Value:
		return value.Set(x...)
	}
	switch v := reflect.ValueOf(x); {
	case v.CanInt():
		return value.Int(v.Int())
	case v.CanUint():
		return value.Number(v.Uint())
	case v.Kind() == reflect.Bool:
		return value.Bool(v.Bool())
	case v.Kind() == reflect.String:
		return value.String(v.String())
	case v.Kind() == reflect.Slice:
		elems := make([]value.Value, v.Len())
		for i := range elems {
			elems[i] = Value(v.Index(i).Interface())
		}
		return value.Set(elems...)
	}
	panic(fmt.Sprintf("rules: a %T has no TLA+ value: pass a value.Value", x))
}

func values(all []any) []value.Value {
	converted := make([]value.Value, len(all))
	for i, x := range all {
		converted[i] = Value(x)
	}
	return converted
}
