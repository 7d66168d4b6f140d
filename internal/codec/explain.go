package codec

import (
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"reflect"
	"slices"
)

const anotherType = `use another type, or tag the field json:"-" if it may be lost`

// explain rewords an error of json/v2, so that it has the field and a remedy.
func explain(err error, problem string) error {
	if semantic, ok := errors.AsType[*jsonv2.SemanticError](err); ok {
		return withinPointer(semantic.JSONPointer, explainSemantic(semantic, problem))
	}
	if syntactic, ok := errors.AsType[*jsontext.SyntacticError](err); ok {
		return withinPointer(syntactic.JSONPointer, fmt.Errorf("it %s: %w", problem, syntactic.Err))
	}
	return err
}

func explainSemantic(e *jsonv2.SemanticError, problem string) error {
	remedy := anotherType
	switch t := e.GoType; {
	case t == nil:
	case t.Kind() == reflect.Interface:
		remedy = "use a concrete type, such as a string for an error, or a struct with a pointer field for each type"
	case hasMarshaler(t) || hasUnmarshaler(t):
		remedy = "correct the value, or the marshalers of its type"
	}
	if e.Err == nil {
		return fmt.Errorf("a %v %s: %s", e.GoType, problem, remedy)
	}
	return fmt.Errorf("a %v %s: %w: %s", e.GoType, problem, e.Err, remedy)
}

// withinPointer adds the names in a JSON pointer to the path of an error.
func withinPointer(pointer jsontext.Pointer, err error) error {
	for _, name := range slices.Backward(slices.Collect(pointer.Tokens())) {
		err = within(fmt.Sprintf(".%.40s", name), err)
	}
	return err
}
