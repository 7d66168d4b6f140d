package value

import "strconv"

// kindUnknown is the kind of values that are not known.
const kindUnknown = '?'

// Unknown returns the unknown value with this number. It stands for any value
// of TLA+, and for the same one wherever it occurs. As an element of a set, it
// stands for any number of further elements. Unknown values are for package
// step, which can check a step in which not everything is known. No other
// package of the engine accepts them.
func Unknown(number int) Value { return Value{string(kindUnknown) + strconv.Itoa(number)} }

// IsUnknown reports whether v was made by Unknown.
func (v Value) IsUnknown() bool { return !v.IsZero() && v.code[0] == kindUnknown }

// IsSet reports whether v is a set.
func (v Value) IsSet() bool { return !v.IsZero() && v.code[0] == kindSet }

// IsTuple reports whether v is a tuple: a function over 1..n.
func (v Value) IsTuple() bool {
	if v.IsZero() || v.code[0] != kindFunction {
		return false
	}
	rest := v.code[1:]
	for i := int64(1); len(rest) > 0; i++ {
		key := part(rest)
		if key != Int(i) {
			return false
		}
		rest = rest[sizeOf(key):]
		rest = rest[sizeOf(part(rest)):]
	}
	return true
}
