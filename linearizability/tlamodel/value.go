package tlamodel

import (
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/tla/datum"
)

// nilName is the constant or definition that stands for a history's nil.
const nilName = "Nil"

// catch turns a panic of package datum into an error. It must be deferred.
func catch(err *error) {
	switch reason := recover().(type) {
	case nil:
	case *datum.Error:
		*err = reason
	default:
		panic(reason)
	}
}

// convert returns a history's value in TLA+. Like package datum, it panics with
// a *datum.Error.
func (m *objectModel) convert(v history.Value) datum.Datum {
	switch v.Kind() {
	case history.KindNil:
		if m.null.IsZero() {
			panic(&datum.Error{Message: fmt.Sprintf("an argument or result is nil or missing, but %s has no Nil: record the value, or declare CONSTANT Nil and use it for nil", m.file)})
		}
		return m.null
	case history.KindBool:
		b, _ := v.Bool()
		return datum.Bool(b)
	case history.KindInt:
		n, _ := v.Int()
		return datum.Int(n)
	case history.KindString, history.KindKeyword, history.KindSymbol:
		text, _ := v.Text()
		if m.models[text] && text != nilName {
			return datum.Model(text)
		}
		return datum.String(text)
	case history.KindList:
		return datum.Tuple(m.convertAll(v.Elems()))
	case history.KindSet:
		return datum.Set(m.convertAll(v.Elems()))
	case history.KindMap:
		var keys, values []datum.Datum
		for _, e := range v.Entries() {
			keys, values = append(keys, m.convert(e.Key)), append(values, m.convert(e.Value))
		}
		return datum.Pairs(keys, values)
	}
	panic(&datum.Error{Message: fmt.Sprintf("%.60s has no TLA+ value: record it as a 64-bit integer or a string", v)})
}

func (m *objectModel) convertAll(values []history.Value) []datum.Datum {
	all := make([]datum.Datum, len(values))
	for i, v := range values {
		all[i] = m.convert(v)
	}
	return all
}

// arguments divides an operation's input among the parameters of its action.
func (a *action) arguments(input history.Value) ([]history.Value, error) {
	switch n := len(a.params); {
	case n == 0:
		return nil, nil
	case n == 1:
		return []history.Value{input}, nil
	case input.Len() == n && input.Kind() == history.KindList:
		return input.Elems(), nil
	case input.Len() == n && input.Kind() == history.KindMap:
		named := map[string]history.Value{}
		for _, e := range input.Entries() {
			name, _ := e.Key.Text()
			named[fold(name)] = e.Value
		}
		var args []history.Value
		for _, p := range a.params {
			if v, ok := named[fold(p)]; ok {
				args = append(args, v)
				delete(named, fold(p))
			}
		}
		if len(args) == n {
			return args, nil
		}
	}
	return nil, fmt.Errorf("%s takes the arguments %v, got %.60s: expected a list of them or a map with these keys; a parameter for the result must be last and named result",
		a.name, a.params, input)
}

// acknowledges reports whether the output of op carries no information: Jepsen
// repeats the input, and other clients record true or ok.
func acknowledges(op *history.Operation) bool {
	text, _ := op.Output.Text()
	return op.Output.IsNil() || op.Output == op.Input || op.Output == history.Bool(true) || strings.EqualFold(text, "ok")
}

// appendKey appends a canonical, self-delimiting encoding of d. Unlike
// datum.Equal, it lets values of different types be compared.
func appendKey(b []byte, d datum.Datum) []byte {
	return history.String(string(datum.ToValue(d).AppendTo(nil))).AppendBinary(b)
}
