package model

import (
	"fmt"

	"github.com/tenet-go/tenet/linearizability/history"
)

// This file has the operations of kv that depend on more than the key's value.
//
// A history need not show every version. The state therefore holds what is known
// about the version, and the first operation that names one fixes it.
// So a refusal is checked only once the version is known. An expected version
// of nil or below 0 is no condition. These histories need the general search.

// Codes of the actions that only kvState.stepConditional understands. Their Op is
// Other. B is the value, and C is the list [expected reported] of two versions,
// either of which may be nil. A is nil, which tells them from appends.
const (
	codePutIfVersion = codeDelete + 1 + iota
	codePutIfRevision
	codePutRefused
	codeGetVersioned
	codeDeleteExisting
)

// conditionalVerbs decode the operations that kvVerbs does not have.
var conditionalVerbs = map[string]func(*kv, *history.Operation) (Action, error){
	"put-if-absent":   (*kv).decodePutIfAbsent,
	"put-if-version":  func(_ *kv, op *history.Operation) (Action, error) { return decodePutIf(op, codePutIfVersion) },
	"put-if-revision": func(_ *kv, op *history.Operation) (Action, error) { return decodePutIf(op, codePutIfRevision) },
	"get-versioned":   (*kv).decodeGetVersioned,
	"delete-existing": (*kv).decodeDeleteExisting,
}

// decodePutIfAbsent decodes a compare-and-set from the value of a missing key.
func (m *kv) decodePutIfAbsent(op *history.Operation) (Action, error) {
	swap := *op
	swap.Input = history.List(m.missing, op.Input)
	return decodeCAS(&swap, m.observe)
}

// decodePutIf decodes a put of [VERSION VALUE]. Its result may be false, or a map
// with the new version.
func decodePutIf(op *history.Operation, code uint8) (Action, error) {
	if op.Status == history.Fail {
		return Action{}, nil
	}
	expected, value, isPair := versionPair(op.Input)
	if !isPair {
		return Action{}, fmt.Errorf("%s takes [version value], got %s", op.F, clip(op.Input))
	}
	if n, _ := expected.Int(); n < 0 { // any version, as in ZooKeeper
		expected = history.Nil
	}
	a := Action{Op: Other, Code: code, Known: op.Status == history.OK, B: value}
	reported := history.Nil
	if a.Known {
		reported, _ = field(op.Output, "version")
	}
	a.C = history.List(expected, reported)
	if a.Known && op.Output == history.Bool(false) {
		a.Code, a.ReadOnly = codePutRefused, true
	}
	return a, nil
}

func (m *kv) decodeGetVersioned(op *history.Operation) (Action, error) {
	if op.Status != history.OK {
		return Action{}, nil
	}
	value, version, isPair := versionPair(op.Output)
	if !isPair && !op.Output.IsNil() {
		return Action{}, fmt.Errorf("%s returns [value version], got %s", op.F, clip(op.Output))
	}
	if value.IsNil() || value == m.missing { // stores report anything as the version of a missing key
		return Action{Op: Read, Known: true, ReadOnly: true, A: value}, nil
	}
	// The read is not ReadOnly, because it may be the first to show the version.
	return Action{Op: Other, Code: codeGetVersioned, Known: true, B: value, C: history.List(version, history.Nil)}, nil
}

// decodeDeleteExisting decodes a delete that returns whether the key existed.
func (m *kv) decodeDeleteExisting(op *history.Operation) (Action, error) {
	switch {
	case op.Status == history.Fail:
		return Action{}, nil
	case op.Status == history.Info:
		return Action{Op: Write, Code: codeDelete, A: m.missing}, nil
	case op.Output == history.Bool(false):
		return Action{Op: Read, Known: true, ReadOnly: true, A: m.missing}, nil
	}
	return Action{Op: Other, Code: codeDeleteExisting, Known: true, B: m.missing}, nil
}

func versionPair(v history.Value) (first, second history.Value, isPair bool) {
	if v.Kind() != history.KindList || v.Len() != 2 {
		return history.Nil, history.Nil, false
	}
	elements := v.Elems()
	return elements[0], elements[1], true
}

// isConditional reports whether an action of kv has one of the codes of this file.
func isConditional(a Action) bool { return a.Op == Other && a.Code >= codePutIfVersion }

func describeConditional(a Action) string {
	expected, reported, _ := versionPair(a.C)
	switch a.Code {
	case codeDeleteExisting:
		return "delete of an existing key"
	case codeGetVersioned:
		return fmt.Sprintf("read -> %s at version %s", a.B, expected)
	case codePutRefused:
		return fmt.Sprintf("refused write at version %s", expected)
	}
	text := "write " + a.B.String()
	if !expected.IsNil() {
		text += " if the version is " + expected.String()
	}
	if !reported.IsNil() {
		text += " -> version " + reported.String()
	}
	return text
}

// asRegister returns what a conditional action reads or writes, apart from versions.
func asRegister(a Action) Action {
	switch a.Code {
	case codeGetVersioned:
		return Action{Op: Read, Known: true, ReadOnly: true, A: a.B}
	case codePutRefused:
		return Action{}
	}
	return Action{Op: Write, Known: a.Known, A: a.B}
}

// keyVersion is what the operations so far show about the version of a key. The
// zero value means that they show nothing.
type keyVersion struct {
	// last is the latest version that is known. If replaced is true, the key has
	// been written since.
	last     history.Value
	replaced bool
	// counted is true if each write adds 1 to the version.
	counted bool
	// deleted is true if the write that replaced the version was a delete.
	deleted bool
}

// mayBe reports whether the current version may be v.
func (k keyVersion) mayBe(v history.Value) bool {
	n, isInt := v.Int()
	before, wasInt := k.last.Int()
	switch {
	case k.last.IsNil():
		return true
	case !k.replaced:
		return v == k.last
	case k.deleted && (isInt && n <= 0 || v == emptyText): // the version of a missing key
		return true
	case isInt && wasInt:
		return n > before
	}
	return v != k.last
}

// afterWrite returns the version after a put, an append or a swap.
func (k keyVersion) afterWrite(sameValue bool) keyVersion {
	n, isInt := k.last.Int()
	switch {
	case k.last.IsNil(), k.deleted: // a new key may start again at any version
		return keyVersion{}
	case isInt && k.counted && !k.replaced:
		return keyVersion{last: history.Int(n + 1), counted: true}
	case sameValue && !k.replaced: // some stores skip such a write
		return keyVersion{}
	case !isInt && k.replaced: // a hash of the value, such as an ETag, may return
		return keyVersion{}
	}
	return keyVersion{last: k.last, replaced: true}
}

func (k keyVersion) afterDelete() keyVersion {
	if k.last.IsNil() {
		return k
	}
	return keyVersion{last: k.last, replaced: true, deleted: true}
}

func (k keyVersion) appendKey(b []byte) []byte {
	flags := byte(0)
	for i, flag := range []bool{k.replaced, k.counted, k.deleted} {
		if flag {
			flags |= 1 << i
		}
	}
	return k.last.AppendBinary(append(b, flags))
}

func (k keyVersion) String() string {
	switch {
	case k.last.IsNil():
		return ""
	case k.replaced:
		return " after version " + k.last.String()
	}
	return " at version " + k.last.String()
}

func (s *kvState) stepConditional(a Action) (State, bool) {
	expected, reported, _ := versionPair(a.C)
	switch a.Code {
	case codeDeleteExisting:
		return s.write(a.B, s.version.afterDelete()), !s.holds(a.B)
	case codePutRefused:
		return s, s.version.replaced || s.version.last != expected || expected.IsNil()
	case codeGetVersioned:
		return s.stepGetVersioned(a.B, expected)
	}
	version := s.version
	if !expected.IsNil() {
		if !version.mayBe(expected) {
			return s, !a.Known
		}
		version = keyVersion{last: expected, counted: a.Code == codePutIfVersion}
	}
	version = version.afterWrite(s.holds(a.B))
	if !reported.IsNil() {
		if !version.mayBe(reported) {
			return s, false
		}
		version = keyVersion{last: reported, counted: a.Code == codePutIfVersion}
	}
	return s.write(a.B, version), true
}

func (s *kvState) stepGetVersioned(value, version history.Value) (State, bool) {
	if version.IsNil() {
		return s, s.holds(value)
	}
	next := s.write(value, keyVersion{last: version, counted: s.version.counted})
	return next, s.holds(value) && s.version.mayBe(version)
}
