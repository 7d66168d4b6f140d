// Package replay passes concrete values between the verifier and compiled code,
// for Tenet's own tests. The verifier replays its counterexamples with it, and is
// tested with it against the steps of the explorer.
package replay

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// Kind says which fields of a Value are set.
type Kind int

// The kinds. Functions, maps and other values that the verifier cannot read are Nil.
const (
	Nil       Kind = iota
	Scalar         // Literal
	Struct         // Parts, each with its Field
	List           // Parts, for an array or a slice
	Pointer        // one part
	Interface      // Type, and one part
	Error          // an error that is not nil
)

// Value is a Go value, including its unexported fields.
type Value struct {
	Kind Kind
	// Literal is an integer, a Boolean or a quoted string.
	Literal string `json:",omitempty"`
	Field   string `json:",omitempty"`
	// Type is a dynamic type with its import path, such as *example.com/a.T.
	Type  string   `json:",omitempty"`
	Parts []*Value `json:",omitempty"`
	// Slices and pointers with the same Object, unless that is "", share memory:
	// they begin at Index. Spare is the capacity beyond the length.
	Object       string `json:",omitempty"`
	Index, Spare int    `json:",omitempty"`
}

// Of returns a copy of v in which nothing is shared. v must have no cycle.
func Of(v reflect.Value) *Value {
	switch kind := v.Kind(); {
	case v.CanInt():
		return &Value{Kind: Scalar, Literal: fmt.Sprint(v.Int())}
	case v.CanUint():
		return &Value{Kind: Scalar, Literal: fmt.Sprint(v.Uint())}
	case kind == reflect.Bool:
		return &Value{Kind: Scalar, Literal: fmt.Sprint(v.Bool())}
	case kind == reflect.String:
		return &Value{Kind: Scalar, Literal: strconv.Quote(v.String())}
	case kind == reflect.Struct:
		s := &Value{Kind: Struct}
		for i := range v.NumField() {
			s.Parts = append(s.Parts, Of(v.Field(i)))
			s.Parts[i].Field = v.Type().Field(i).Name
		}
		return s
	case kind == reflect.Array, kind == reflect.Slice && !v.IsNil():
		list := &Value{Kind: List, Spare: v.Cap() - v.Len()}
		for i := range v.Len() {
			list.Parts = append(list.Parts, Of(v.Index(i)))
		}
		return list
	case kind == reflect.Pointer && !v.IsNil():
		return &Value{Kind: Pointer, Parts: []*Value{Of(v.Elem())}}
	case v.Type() == reflect.TypeFor[error]() && !v.IsNil():
		return &Value{Kind: Error}
	case kind == reflect.Interface && !v.IsNil():
		return &Value{Kind: Interface, Type: typeName(v.Elem().Type()), Parts: []*Value{Of(v.Elem())}}
	}
	return &Value{}
}

func typeName(t reflect.Type) string {
	switch {
	case t.Kind() == reflect.Pointer && t.Name() == "":
		return "*" + typeName(t.Elem())
	case t.PkgPath() == "":
		return t.String()
	}
	return t.PkgPath() + "." + t.Name()
}

func (v *Value) isZero() bool {
	switch v.Kind {
	case Struct:
		return !slices.ContainsFunc(v.Parts, func(part *Value) bool { return !part.isZero() })
	case Scalar:
		return slices.Contains([]string{"0", "false", `""`}, v.Literal)
	default:
		return v.Kind == Nil || v.Kind == List && len(v.Parts) == 0
	}
}

// String returns the value much as Go source, without the fields that are zero or
// empty.
func (v *Value) String() string {
	var texts []string
	for _, part := range v.Parts {
		if v.Kind != Struct {
			texts = append(texts, part.String())
		} else if !part.isZero() {
			texts = append(texts, part.Field+": "+part.String())
		}
	}
	switch parts := strings.Join(texts, ", "); v.Kind {
	case Scalar:
		return v.Literal
	case Struct:
		return "{" + parts + "}"
	case List:
		return "[" + parts + "]"
	case Pointer:
		return "&" + parts
	case Interface:
		name := v.Type[strings.LastIndexAny(v.Type, "/*")+1:]
		if rest, isPointer := strings.CutPrefix(parts, "&"); isPointer {
			return "&" + name + rest
		}
		return name + parts
	case Error:
		return "an error"
	default:
		return "nil"
	}
}
