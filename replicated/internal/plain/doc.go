// Package plain encodes and decodes the state of a replicated.Value.
//
// The format is JSON, with the field names and representations of encoding/json,
// so that an application can move to it from its own JSON snapshots. That
// package itself cannot be used, because it loses data in silence. These are the
// differences:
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
//
// # Outer maps
//
// An outer map is the state itself, or is reached from it through struct fields
// alone. [Prepare] and [Decode] make these maps, so that a map which a new build
// adds is equal on a node that replays the log and on one that restores an older
// snapshot. An outer map is therefore omitted if it is empty, and null if it is nil.
// A zero struct with such maps is null too.
package plain
