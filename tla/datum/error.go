package datum

import "fmt"

// Error reports that an operation has no result, because TLA+ leaves it
// unspecified or because this package cannot compute it. Operations panic with
// it.
type Error struct {
	Message string
	// Limit is true if the result may exist, but this package cannot compute
	// it: a set is too large, or the question is undecidable.
	Limit bool
}

func (e *Error) Error() string { return e.Message }

func fail(format string, args ...any) {
	panic(&Error{Message: fmt.Sprintf(format, args...)})
}

// failLimit is fail for an operation whose result cannot be computed.
func failLimit(format string, args ...any) {
	panic(&Error{Message: fmt.Sprintf(format, args...), Limit: true})
}

// described returns a value as text for an error. It shortens long texts, and
// says so if the value cannot be printed.
func described(d Datum) (text string) {
	defer func() {
		if e := recover(); e != nil {
			if _, ok := e.(*Error); !ok {
				panic(e)
			}
			text = "(a value that cannot be printed)"
		}
	}()
	const most = 1000
	text = string(appendBrief(nil, d))
	if len(text) > most {
		text = text[:most] + "..."
	}
	return text
}

// kindNames has the names of kinds in errors.
var kindNames = map[Kind]string{
	KindNone:     "no value",
	KindBool:     "the Boolean",
	KindInt:      "the integer",
	KindString:   "the string",
	KindModel:    "the model value",
	KindSet:      "the set",
	KindFunction: "the function",
}

// what describes a value with its kind.
func what(d Datum) string {
	kind := kindNames[d.Kind()]
	switch {
	case d.IsZero():
		return kind
	case IsTuple(d):
		kind = "the tuple"
	case isRecord(d):
		kind = "the record"
	}
	return kind + " " + described(d)
}

// failCompare panics if TLA+ does not say whether a and b are equal.
func failCompare(a, b Datum) {
	fail("attempted to compare %s with %s", what(a), what(b))
}

// failUndecided panics if the forms of two sets do not show whether they are
// equal.
func failUndecided(a, b Datum) {
	failLimit("attempted to compare %s with %s, which cannot be decided without enumerating them", what(a), what(b))
}

// failMember panics if TLA+ does not say whether x is an element of a set.
func failMember(x, set Datum) {
	fail("attempted to check if %s is an element of the set %s", what(x), described(set))
}

// needSet panics if d is not a set.
func needSet(d Datum) {
	if d.Kind() != KindSet {
		fail("expected a set, found %s", what(d))
	}
}

// needFunction panics if d is not a function.
func needFunction(d Datum) {
	if d.Kind() != KindFunction {
		fail("expected a function, found %s", what(d))
	}
}
