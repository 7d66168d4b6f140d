package proof

import (
	"reflect"
	"slices"
)

// Types is a closed list of dynamic types. The zero value is empty.
type Types func(reflect.Type) bool

// List returns the types of some values. A pointer is another type than its
// target.
func List(examples ...any) Types {
	return func(t reflect.Type) bool {
		if t != nil && t.Kind() == reflect.Pointer && slices.Contains([]string{"errors", "fmt"}, t.Elem().PkgPath()) {
			t = reflect.TypeFor[PlainError]()
		}
		return slices.ContainsFunc(examples, func(example any) bool { return reflect.TypeOf(example) == t })
	}
}

// PlainError stands in a List for the results of errors.New and fmt.Errorf.
type PlainError struct{}

// Has reports whether the type of v is in the list.
func (list Types) Has(v any) bool { return list != nil && list(reflect.TypeOf(v)) }

// split makes a case of the proof for each type that v may have in the list.
func (list Types) split(v any) {}

// SameError reports whether a == b. The verifier knows the answer if both are
// results of errors.New or fmt.Errorf, such as package variables.
func SameError(a, b error) bool { return a == b } //nolint:errorlint // identity is meant
