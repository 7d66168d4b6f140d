package record

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"unicode/utf8"

	"github.com/tenet-go/tenet/tla/value"
)

// Variable is a variable of the specification, or a part of one.
type Variable struct {
	name string
	path []any
}

// Var names a variable. The path selects a part of it: Var("term", n) is
// term[n], and Var("log", n, 3, "term") is log[n][3].term.
func Var(name string, path ...any) Variable { return Variable{name, path} }

// Is returns the claim that the variable has the value x after the event.
func (v Variable) Is(x any) Change { return Change{v, x} }

// Change is the value of a Variable after an event, for [Recorder.Record].
type Change struct {
	variable Variable
	value    any
}

// body is the part of an event's line that does not depend on the clock.
type body struct {
	Action string       `json:"action"`
	Args   []any        `json:"args,omitempty"`
	State  []changeJSON `json:"state,omitempty"`
}

type changeJSON struct {
	Var string `json:"var"`
	At  []any  `json:"at,omitempty"`
	Is  any    `json:"is"`
}

func encodeBody(action string, args []any) ([]byte, error) {
	if action == "" {
		return nil, errors.New("the action has no name")
	}
	b := body{Action: action}
	for i, arg := range args {
		change, ok := arg.(Change)
		if !ok {
			x, err := toJSON(arg)
			if err != nil {
				return nil, fmt.Errorf("argument %d: %w", i+1, err)
			}
			b.Args = append(b.Args, x...)
			continue
		}
		x, err := toJSON(append([]any{change.value}, change.variable.path...)...)
		if err != nil {
			return nil, fmt.Errorf("variable %s: %w", change.variable.name, err)
		}
		b.State = append(b.State, changeJSON{change.variable.name, x[1:], x[0]})
	}
	return json.Marshal(b)
}

// toJSON converts Go values to TLA+ values, in a form that encoding/json writes.
func toJSON(all ...any) ([]any, error) {
	converted := make([]any, len(all))
	for i, x := range all {
		if v, ok := x.(Variable); ok {
			return nil, fmt.Errorf("the variable %s has no value: call Is", v.name)
		}
		v, err := value.Of(x)
		if err != nil {
			return nil, err
		}
		text := v.String()
		if !utf8.ValidString(text) {
			return nil, errors.New("a string is not valid UTF-8: record it as []byte")
		}
		if n, err := strconv.ParseInt(text, 10, 64); err == nil {
			converted[i] = n
		} else if s, err := strconv.Unquote(text); err == nil && value.String(s) == v && utf8.ValidString(s) {
			converted[i] = s
		} else {
			converted[i] = map[string]string{"#tla": text}
		}
	}
	return converted, nil
}
