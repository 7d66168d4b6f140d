package model

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/display"
)

// ErrUnknownFunction is wrapped by the error of a built-in model's Decode for a
// function that the model does not have.
var ErrUnknownFunction = errors.New("unknown function")

// verbs maps the names that systems use for a model's functions to their meaning.
type verbs map[string]Op

// find returns the meaning of the function f. Names may be written in camel
// case or with underscores.
func (t verbs) find(f, expected string) (Op, error) {
	if op, ok := t[f]; ok {
		return op, nil
	}
	if op, ok := t[normalize(f)]; ok {
		return op, nil
	}
	return Skip, fmt.Errorf("%w %q: expected %s", ErrUnknownFunction, f, expected)
}

// normalize turns compareAndSet, compare_and_set and :compare-and-set into
// compare-and-set.
func normalize(f string) string {
	b := make([]byte, 0, len(f)+4)
	for i := range len(f) {
		switch c := f[i]; {
		case c == ':' && i == 0:
		case c == '_' || c == ' ':
			b = append(b, '-')
		case c >= 'A' && c <= 'Z':
			if i > 0 && f[i-1] >= 'a' && f[i-1] <= 'z' {
				b = append(b, '-')
			}
			b = append(b, c+'a'-'A')
		default:
			b = append(b, c)
		}
	}
	return string(b)
}

// pairNames are the names that systems use for the two parts of a compare-and-set.
var pairNames = [...][2]string{{"old", "new"}, {"from", "to"}, {"expected", "new"}, {"expected", "value"}, {"expected", "desired"}}

// pair returns the two parts of a compare-and-set's argument.
func pair(f string, v history.Value) (from, to history.Value, err error) {
	e := v.Elems()
	if v.Kind() == history.KindList && len(e) == 2 {
		return e[0], e[1], nil
	}
	for _, names := range pairNames {
		from, hasFrom := field(v, names[0])
		if to, hasTo := field(v, names[1]); hasFrom && hasTo && v.Len() == 2 {
			return from, to, nil
		}
	}
	if v.Kind() == history.KindList && len(e) == 3 {
		return from, to, fmt.Errorf("%s takes [old new], got %s: if its first part is a key, the operations are on independent objects (--independent)", f, clip(v))
	}
	return from, to, fmt.Errorf("%s takes [old new], got %s", f, clip(v))
}

// field returns the value of a map for a key that is a keyword or a string.
func field(v history.Value, name string) (history.Value, bool) {
	if v.Kind() != history.KindMap {
		return history.Nil, false
	}
	if found, ok := v.Lookup(history.Keyword(name)); ok {
		return found, true
	}
	return v.Lookup(history.String(name))
}

// amount returns an integer argument, or fallback for nil.
func amount(f string, v history.Value, fallback int64) (int64, error) {
	if v.IsNil() {
		return fallback, nil
	}
	n, ok := v.Int()
	if !ok {
		return 0, fmt.Errorf("%s takes an integer, got %s", f, clip(v))
	}
	return n, nil
}

// clip returns a value as text for a message, cut to a readable length.
func clip(v history.Value) string { return display.Abbreviate(v.String(), 100) }
