package datum

// Unknown returns a value that can only be passed on. It is equal to itself.
// Operations that would need to know more about it panic with an *Error: they
// compare it with another value, look for its elements or points, or print it.
// So the result of a computation that does not panic is the same whatever value
// stands in its place. Only untyped model values are an exception, because a
// comparison with them always has a result: see HasModels.
func Unknown() Datum { return Lambda(lazily(unknowable{}), unknowable{}.at) }

// unknowable is the domain of unknown values.
type unknowable struct{}

func (unknowable) refuse() { panic(errUnknowable) }

var errUnknowable = &Error{Message: "this value is not known"}

func (u unknowable) at(Datum) Datum             { u.refuse(); return Datum{} }
func (u unknowable) contains(Datum) bool        { u.refuse(); return false }
func (u unknowable) count() int64               { u.refuse(); return 0 }
func (u unknowable) each(func(Datum) bool) bool { u.refuse(); return false }
func (u unknowable) inOrder() bool              { return true }
func (u unknowable) hash() uint64               { u.refuse(); return 0 }
func (u unknowable) print([]byte) []byte        { u.refuse(); return nil }

// HasModels reports whether a value contains a model value.
func HasModels(d Datum) bool {
	return d.node == modelNode || d.node != nil && !d.isAtom() && d.node.hasModels()
}
