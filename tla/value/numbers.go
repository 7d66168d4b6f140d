package value

// Integer is any type of integers.
type Integer interface {
	~int | ~int64 | ~uint8 | ~uint32 | ~uint64
}

// Number returns an integer. It must be below 2^63.
func Number[N Integer](n N) Value { return Int(int64(n)) }

// Numbers returns the set of some integers.
func Numbers[N Integer](all []N) Value {
	elements := make([]Value, len(all))
	for i, n := range all {
		elements[i] = Number(n)
	}
	return Set(elements...)
}

// RecordOf returns the record of names and values in turn. It panics if a name is
// no string, or a value no Value.
func RecordOf(namesAndValues ...any) Value {
	fields := make([]Field, 0, usualParts)
	for i := 0; i < len(namesAndValues); i += 2 {
		fields = append(fields, Field{Name: namesAndValues[i].(string), Value: namesAndValues[i+1].(Value)})
	}
	return Record(fields...)
}
