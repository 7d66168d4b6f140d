package value

// Elements returns the elements of a set in their order, or the values of a
// function in the order of its arguments: the values of a tuple by position,
// and the values of a record by field name. It panics if v is neither a set nor
// a function.
func (v Value) Elements() []Value {
	switch {
	case v.IsZero():
	case v.code[0] == kindSet:
		return v.parts()
	case v.code[0] == kindFunction:
		parts := v.parts()
		for i := range len(parts) / 2 {
			parts[i] = parts[2*i+1]
		}
		return parts[:len(parts)/2]
	}
	panic("value: " + v.String() + " is neither a set nor a function")
}

// Element returns the i-th value of Elements, counted from 0. It panics if
// there is none.
func (v Value) Element(i int) Value {
	if v.IsZero() || v.code[0] != kindSet && v.code[0] != kindFunction {
		panic("value: " + v.String() + " is neither a set nor a function")
	}
	if v.code[0] == kindFunction {
		i = 2*i + 1
	}
	rest := v.code[1:]
	for ; i >= 0 && len(rest) > 0; i-- {
		n, used := uvarint(rest)
		if i == 0 {
			return Value{rest[used : used+n]}
		}
		rest = rest[used+n:]
	}
	panic("value: " + v.String() + " has too few elements")
}

// Union returns the set of the elements of all sets. It panics if one of the
// arguments is not a set.
func Union(sets ...Value) Value {
	var few [8]string
	rest, size := few[:0], 1
	var last Value
	for _, s := range sets {
		if s.IsZero() || s.code[0] != kindSet {
			panic("value: " + s.String() + " is no set")
		}
		if len(s.code) > 1 {
			rest, last = append(rest, s.code[1:]), s
			size += len(s.code) - 1
		}
	}
	switch len(rest) {
	case 0:
		return Set()
	case 1:
		return last
	}
	b := append(make([]byte, 0, size), kindSet)
	for len(rest) > 1 {
		least := part(rest[0])
		for _, r := range rest[1:] {
			if x := part(r); Compare(x, least) < 0 {
				least = x
			}
		}
		b = appendPart(b, least)
		left := rest[:0]
		for _, r := range rest {
			if x := part(r); x.code == least.code {
				r = r[sizeOf(x):]
			}
			if len(r) > 0 {
				left = append(left, r)
			}
		}
		rest = left
	}
	if len(rest) == 1 { // the rest of the last set, whose elements are all greater
		b = append(b, rest[0]...)
	}
	return taken(b)
}

// part returns the first of the encoded parts.
func part(parts string) Value {
	n, used := uvarint(parts)
	return Value{parts[used : used+n]}
}

// Pairs returns the pairs of a function, sorted by key, and reports whether v
// is a function. Tuples and records are functions.
func (v Value) Pairs() ([]Pair, bool) {
	if v.IsZero() || v.code[0] != kindFunction {
		return nil, false
	}
	parts := v.parts()
	pairs := make([]Pair, len(parts)/2)
	for i := range pairs {
		pairs[i] = Pair{parts[2*i], parts[2*i+1]}
	}
	return pairs, true
}

// Fields returns the fields of a record, sorted by name, and reports whether v
// is a record: a function over strings.
func (v Value) Fields() ([]Field, bool) {
	pairs, ok := v.Pairs()
	var fields []Field
	for _, p := range pairs {
		if p.Key.code[0] != kindString {
			return nil, false
		}
		fields = append(fields, Field{p.Key.code[1:], p.Value})
	}
	return fields, ok
}
