package history

import "fmt"

// Independent moves a key from the value of each operation to Operation.Key, so
// that the operations act on independent objects. A value is a pair [key
// value], as jepsen.independent writes it; [key old new] for [key [old new]];
// or a map {:key key, :value value} or {:key key, :old old, :new new}. A
// completion may repeat the key or have the value nil or true.
//
// A pair cannot be distinguished from a two-element argument, such as that of a
// compare-and-set, so the caller must know that the values have keys; see
// [NamesKeys]. It is an error of type *Error if an operation has no key in its
// value, or if operations that differ in their Key would get the same one. h is
// then unchanged.
func Independent(h *History) error {
	replaced := map[Value]Value{} // the Key that each key in a value replaces
	for i := range h.Operations {
		op := &h.Operations[i]
		key, _, ok := keyed(op.Input)
		if !op.Key.IsNil() {
			if other, seen := replaced[key]; !ok || seen && other != op.Key {
				return &Error{Name: h.Name, Line: int(op.CallLine), Msg: hasKey(op.F, op.Key)}
			}
			replaced[key] = op.Key
		}
		if !ok {
			return &Error{Name: h.Name, Line: int(op.CallLine), Msg: unkeyed(op.F, op.Input)}
		}
		if again, _, ok := keyed(op.Output); needsKey(op) && (!ok || again != key) {
			return &Error{Name: h.Name, Line: int(op.ReturnLine), Msg: fmt.Sprintf("%s returned %s: expected a pair with the key %s of its invocation", op.F, op.Output, key)}
		}
	}
	for i := range h.Operations {
		op := &h.Operations[i]
		op.Key, op.Input, _ = keyed(op.Input)
		if key, value, ok := keyed(op.Output); ok && key == op.Key {
			op.Output = value
		}
	}
	return nil
}

// needsKey reports whether a result must repeat the key. An update may return just
// a boolean or an integer.
func needsKey(op *Operation) bool {
	isBare := op.Output.Kind() == KindBool || op.Output.Kind() == KindInt
	return op.Status == OK && op.Output != Nil && (!isBare || op.F == "read" || op.F == "get")
}

func hasKey(f string, key Value) string {
	return fmt.Sprintf("%s already has the key %s: expected the key in a field or in the value (--independent), not in both", f, key)
}

func unkeyed(f string, v Value) string {
	return fmt.Sprintf("%s of %s: expected a pair [key value] of an independent object, or [key old new] or {:key key, :value value}", f, v)
}

// NamesKeys reports whether the values of h certainly contain keys, so that
// [Independent] can be applied without the user's request. That is the case if
// every value has the shape of a keyed one, and a compare-and-set has three
// parts, or a read is invoked with [key nil] and all results repeat their key.
func NamesKeys(h *History) bool {
	cas, read, repeated := false, false, true
	for i := range h.Operations {
		op := &h.Operations[i]
		key, rest, ok := keyed(op.Input)
		if !ok || !op.Key.IsNil() {
			return false
		}
		cas = cas || (op.F == "cas" || op.F == "compare-and-set") && op.Input.Kind() == KindList && op.Input.Len() == 3
		read = read || (op.F == "read" || op.F == "get") && op.Input.Kind() == KindList && rest.IsNil()
		if again, _, ok := keyed(op.Output); needsKey(op) && (!ok || again != key) {
			repeated = false
		}
	}
	return cas || read && repeated
}

// keyed divides a value into its key and the rest.
func keyed(v Value) (key, rest Value, ok bool) {
	switch elems := v.Elems(); {
	case v.Kind() == KindList && len(elems) == 2:
		return elems[0], elems[1], true
	case v.Kind() == KindList && len(elems) == 3:
		return elems[0], List(elems[1], elems[2]), true
	case v.Kind() != KindMap:
		return Nil, Nil, false
	}
	var others []Entry
	for _, e := range v.Entries() {
		switch name, _ := e.Key.Text(); name {
		case "key":
			key, ok = e.Value, true
		case "value":
			rest = e.Value
		default:
			others = append(others, e)
		}
	}
	if len(others) > 0 {
		rest = Map(others...)
	}
	return key, rest, ok
}

// Independent moves the key of one event, like the function Independent. The
// name is that of the input, for the error.
func (e *Event) Independent(name string) error {
	key, value, ok := keyed(e.Value)
	switch {
	case !e.Key.IsNil() && e.Key != key && (ok || e.Type == EventInvoke):
		return &Error{Name: name, Line: e.Line, Msg: hasKey(e.F, e.Key)}
	case ok:
		e.Key, e.Value = key, value
	case e.Type == EventInvoke:
		return &Error{Name: name, Line: e.Line, Msg: unkeyed(e.F, e.Value)}
	}
	return nil
}
