// Package difference shows where two values differ, for the reports of Tenet's
// checkers. A report that prints only the beginnings of two long values would show
// two equal texts.
package difference

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// An excerpt has about this many bytes before and from the first difference.
const (
	before = 40
	after  = 80
)

// Texts quotes two texts. If one is long, it quotes only the parts around their first
// difference, such as
//
//	(170 equal bytes) "xxxx1yyyy" (25 more bytes)
func Texts(a, b string) (quotedA, quotedB string) {
	if max(len(a), len(b)) <= before+after {
		return quote(a), quote(b)
	}
	at := 0
	for at < min(len(a), len(b)) && a[at] == b[at] {
		at++
	}
	begin := runeStart(a, max(at-before, 0))
	return excerpt(a, begin, at+after), excerpt(b, begin, at+after)
}

// quote keeps JSON readable, which would otherwise be full of backslashes.
func quote(text string) string {
	if strings.Contains(text, `"`) {
		return fmt.Sprintf("%#q", text)
	}
	return strconv.Quote(text)
}

func excerpt(text string, begin, end int) string {
	end = runeStart(text, min(end, len(text)))
	quoted := quote(text[begin:end])
	if begin > 0 {
		quoted = fmt.Sprintf("(%d equal bytes) %s", begin, quoted)
	}
	if end < len(text) {
		quoted = fmt.Sprintf("%s (%d more bytes)", quoted, len(text)-end)
	}
	return quoted
}

// runeStart moves an offset back to the start of its character, if the text is UTF-8.
func runeStart(text string, offset int) int {
	for i := offset; i > max(offset-utf8.UTFMax, 0) && i < len(text); i-- {
		if utf8.RuneStart(text[i]) {
			return i
		}
	}
	return offset
}

// Printed is Texts for two values as the verb %v prints them.
func Printed(a, b any) (quotedA, quotedB string) { return Texts(fmt.Sprint(a), fmt.Sprint(b)) }

// Place is where two values differ.
type Place struct {
	// Path leads there, such as .Jobs["mail"].Tries. It is empty for the values
	// themselves.
	Path string
	// A and B describe what the values have there.
	A, B string
}

// Find returns the first place where two values differ by the rules of
// reflect.DeepEqual, or nil if there is none.
func Find(a, b any) *Place {
	if reflect.DeepEqual(a, b) {
		return nil
	}
	return search{}.values("", reflect.ValueOf(a), reflect.ValueOf(b))
}

// search has the pairs of references that it has followed, so that a cycle ends.
type search map[references]bool

type references struct {
	kind   reflect.Type
	a, b   uintptr
	length int // of a slice
}

func (s search) values(path string, a, b reflect.Value) *Place {
	if !a.IsValid() && !b.IsValid() {
		return nil
	}
	if !a.IsValid() || !b.IsValid() || a.Type() != b.Type() {
		return &Place{path, withType(a), withType(b)}
	}
	switch a.Kind() {
	case reflect.Pointer, reflect.Map, reflect.Slice:
		return s.references(path, a, b)
	case reflect.Interface:
		return s.values(path, a.Elem(), b.Elem())
	case reflect.Array:
		return s.elements(path, a, b)
	case reflect.Struct:
		return s.fields(path, a, b)
	case reflect.Func:
		if a.IsNil() && b.IsNil() {
			return nil
		}
		return &Place{path, withType(a), withType(b) + ", and funcs are equal only if both are nil"}
	}
	if a.Equal(b) {
		return nil
	}
	if a.Kind() == reflect.String {
		quotedA, quotedB := Texts(a.String(), b.String())
		return &Place{path, quotedA, quotedB}
	}
	return &Place{path, fmt.Sprint(a), fmt.Sprint(b)}
}

// references compares two pointers, maps or slices.
func (s search) references(path string, a, b reflect.Value) *Place {
	if a.IsNil() != b.IsNil() {
		return &Place{path, withType(a), withType(b)}
	}
	pair := references{kind: a.Type(), a: a.Pointer(), b: b.Pointer()}
	if a.Kind() == reflect.Slice {
		if a.Len() != b.Len() {
			return s.elements(path, a, b)
		}
		pair.length = a.Len()
	}
	if pair.a == pair.b || s[pair] {
		return nil
	}
	s[pair] = true
	switch a.Kind() {
	case reflect.Map:
		return s.entries(path, a, b)
	case reflect.Slice:
		return s.elements(path, a, b)
	}
	return s.values(path, a.Elem(), b.Elem())
}

func (s search) fields(path string, a, b reflect.Value) *Place {
	for i := range a.NumField() {
		if p := s.values(path+"."+a.Type().Field(i).Name, a.Field(i), b.Field(i)); p != nil {
			return p
		}
	}
	return nil
}

func (s search) elements(path string, a, b reflect.Value) *Place {
	for i := range min(a.Len(), b.Len()) {
		if p := s.values(fmt.Sprintf("%s[%d]", path, i), a.Index(i), b.Index(i)); p != nil {
			return p
		}
	}
	if a.Len() != b.Len() {
		return &Place{path, fmt.Sprint("length ", a.Len()), fmt.Sprint("length ", b.Len())}
	}
	return nil
}

func (s search) entries(path string, a, b reflect.Value) *Place {
	// The keys are sorted, so that a test fails in the same way each time.
	keys := append(a.MapKeys(), b.MapKeys()...)
	slices.SortFunc(keys, func(x, y reflect.Value) int { return cmp.Compare(fmt.Sprint(x), fmt.Sprint(y)) })
	for _, key := range keys {
		at := fmt.Sprintf("%s[%#v]", path, key)
		inA, inB := a.MapIndex(key), b.MapIndex(key)
		if !inA.IsValid() || !inB.IsValid() {
			return &Place{at, entry(inA), entry(inB)}
		}
		if p := s.values(at, inA, inB); p != nil {
			return p
		}
	}
	return nil
}

func entry(v reflect.Value) string {
	if !v.IsValid() {
		return "no such key"
	}
	return withType(v)
}

// withType prints a value in Go's syntax, which tells nil from empty.
func withType(v reflect.Value) string {
	if !v.IsValid() {
		return "nil"
	}
	text := fmt.Sprintf("%#v", v)
	if v.CanInt() || v.CanUint() || v.CanFloat() || v.Kind() == reflect.String {
		text = fmt.Sprintf("%v(%s)", v.Type(), text)
	}
	if len(text) > before+after {
		text = text[:runeStart(text, before+after)] + "..."
	}
	return text
}
