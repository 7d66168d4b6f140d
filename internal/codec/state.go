package codec

import (
	"errors"
	"reflect"
)

// The format of a state is JSON, with the field names and representations of encoding/json,
// so that an application can move to it from its own JSON snapshots. That package
// cannot write it, because a state must be restored without even a harmless difference.
// These are the differences from JSON:
//
//   - A type with a part that cannot be stored is an error: see shape.go.
//   - Fields are sorted by name, and omitted if they are zero. So a build that
//     reorders fields, or adds one, writes the same bytes.
//   - Names are matched exactly. An unknown field is an error, unless it is null,
//     [] or {}. A pointer to a zero struct is written "{ }", because it is data.
//   - A byte of a string that is not UTF-8 is one of the lone surrogates \udc80
//     to \udcff, as in Python's PEP 383.
//   - NaN and the infinities are the strings "NaN", "+Inf" and "-Inf".
//   - A map key that is a struct, an array or a bool is its encoding, as a string.
//   - A pointer or map that was written before is "&" and the offset of its first
//     occurrence. That is not JSON on purpose: another decoder must fail, because
//     it would lose the sharing.
//   - A nil slice or map is nil, which is not JSON either, if its unmarshaler would make
//     another value of what its marshaler writes.
//   - A time that is not in UTC, or not in the years 0 to 9999, has a form of its own:
//     see times.go. So has a slice that shares its array: see arrays.go.
//
// An outer map is the state itself, or is reached from it through struct fields
// alone. PrepareState and DecodeState make these maps, so that a map which a new build
// adds is equal on a node that replays the log and on one that restores an older
// snapshot. An outer map is therefore omitted if it is empty, and null if it is nil.
// A zero struct with such maps is null too.

// Limits restrict the forms in a snapshot. The zero value allows all of them.
type Limits struct {
	// ForRelease7 allows only the forms that release 7 reads.
	ForRelease7 bool
	// CopiesSlices writes slices that share an array as separate ones. Whether append
	// shares an array depends on its capacity, so only then do all replicas write the
	// same bytes.
	CopiesSlices bool
}

func (l Limits) keepsArrays() bool { return !l.ForRelease7 && !l.CopiesSlices }

func (l Limits) maxDepth() int {
	if l.ForRelease7 {
		return maxJSONDepth
	}
	return maxStateDepth
}

// EncodeState returns the snapshot of a state.
func EncodeState[T any](state *T, limits Limits) ([]byte, error) {
	v := reflect.ValueOf(state).Elem()
	// What is shared shows only once the state was visited. That is too rare to plan for
	// in one pass, so each finding starts another one.
	e := &encoder{Limits: limits}
	out, err := e.state(v)
	if errors.Is(err, errOmittedIsShared) {
		// A reference needs a first occurrence.
		e = &encoder{Limits: limits, keepsEmptyMaps: true}
		out, err = e.state(v)
	}
	if err != nil {
		return nil, err
	}
	arrays := sharedArrays(e.regions)
	// A slice of a part fails under any limits, so that a test finds it, and so does a node that
	// can still be rolled back. The second pass finds its path.
	if len(arrays) == 0 || !limits.keepsArrays() && !arrays[0].isPart {
		return out, nil
	}
	e = &encoder{Limits: limits, keepsEmptyMaps: e.keepsEmptyMaps, arrays: arrays}
	return e.state(v)
}

// Digest is EncodeState without what a harmless change of the application can alter:
// whether an empty field is nil, which values are shared, and the zones of times.
func Digest[T any](state *T) ([]byte, error) {
	return (&encoder{forDigest: true}).state(reflect.ValueOf(state).Elem())
}
