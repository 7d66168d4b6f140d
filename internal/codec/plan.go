package codec

import (
	"encoding"
	"math/big"
	"net/netip"
	"reflect"
	"regexp"
	"strings"

	"github.com/tenet-go/tenet/internal/syncmap"
)

// plan is what Encode and Decode know about a type before they see a value. It is immutable.
type plan struct {
	goType    reflect.Type
	key, elem *plan
	// fields are those of a struct that JSON may store, and the times that its marshalers may.
	fields []plannedField
	isTime bool
	// readsItself means that the type has an unmarshaler, and isCustom that it has that
	// or a marshaler.
	readsItself, isCustom bool
	// isPlanned is false while the planner visits the parts.
	isPlanned bool

	// The remaining fields cover all parts of the type.

	// isRegular means that JSON can lose only what its encoder reports as an error, and
	// the zone of a time. Such a value needs no comparison.
	isRegular bool
	hasTimes  bool
	// isRecursive means that a value may have a cycle.
	isRecursive bool
	// hasDisplayMarshaler means that a marshaler has no unmarshaler.
	hasDisplayMarshaler bool
}

type plannedField struct {
	index int
	plan  *plan
}

// of returns the field of an addressable struct, also if it is unexported.
func (f plannedField) of(v reflect.Value) reflect.Value {
	field := v.Field(f.index)
	if field.CanSet() {
		return field
	}
	return reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Elem()
}

// plans caches the plan of each type.
var plans syncmap.Map

func planOf(t reflect.Type) *plan {
	if known, ok := plans.Load(t); ok {
		return known.(*plan)
	}
	parts := planner{}
	p := parts.add(t)
	// A recursive type has parts that refer to each other, so one pass is not enough.
	for changed := true; changed; {
		changed = false
		for _, part := range parts {
			changed = part.inherit() || changed
		}
	}
	plans.Store(t, p)
	return p
}

// planner has the plans of a type and its parts.
type planner map[reflect.Type]*plan

// add returns a plan whose flags describe only the type itself.
func (all planner) add(t reflect.Type) *plan {
	if p, known := all[t]; known {
		p.isRecursive = p.isRecursive || !p.isPlanned
		return p
	}
	p := &plan{goType: t, isTime: isTime(t), hasTimes: isTime(t)}
	all[t] = p // before its parts, which may refer to it
	defer func() { p.isPlanned = true }()

	if t == timeType || isExactLibraryType(t) {
		p.isRegular = true
		return p
	}
	p.readsItself = hasUnmarshaler(t)
	p.hasDisplayMarshaler = hasMarshaler(t) && !p.readsItself
	p.isCustom = hasMarshaler(t) || p.readsItself
	p.isRegular = !p.isCustom && hasRegularKind(t)

	switch t.Kind() {
	case reflect.Map:
		p.key = all.add(t.Key())
		p.elem = all.add(t.Elem())
	case reflect.Pointer, reflect.Slice, reflect.Array:
		p.elem = all.add(t.Elem())
	case reflect.Struct:
		for f := range t.Fields() {
			if isStored(f) || p.isCustom && !f.IsExported() && isTime(f.Type) {
				p.fields = append(p.fields, plannedField{index: f.Index[0], plan: all.add(f.Type)})
			}
		}
	}
	return p
}

// inherit adds the flags of the direct parts, and reports whether that has changed one.
func (p *plan) inherit() (changed bool) {
	parts := []*plan{p.key, p.elem}
	for _, f := range p.fields {
		parts = append(parts, f.plan)
	}
	before := *p
	for _, part := range parts {
		if part == nil {
			continue
		}
		p.isRegular = p.isRegular && part.isRegular
		p.hasTimes = p.hasTimes || part.hasTimes
		p.isRecursive = p.isRecursive || part.isRecursive
		p.hasDisplayMarshaler = p.hasDisplayMarshaler || part.hasDisplayMarshaler
	}
	return p.isRegular != before.isRegular || p.hasTimes != before.hasTimes ||
		p.isRecursive != before.isRecursive || p.hasDisplayMarshaler != before.hasDisplayMarshaler
}

// showsTimes reports whether a value may have times, and can be searched for them. Package json
// refuses a cycle, but a type's own marshalers may hide one, such as a pointer to a parent.
func (p *plan) showsTimes() bool { return p.hasTimes && (!p.isCustom || !p.isRecursive) }

// isExactLibraryType reports whether the marshalers of a common type keep all its values.
func isExactLibraryType(t reflect.Type) bool {
	isUUID := t.Name() == "UUID" && (t.PkgPath() == "uuid" || t.PkgPath() == "github.com/google/uuid")
	// A big.Int without the pointer is missing, since JSON skips its marshaler in a map.
	return isUUID || t == reflect.TypeFor[netip.Addr]() || t == reflect.TypeFor[*big.Int]()
}

// hasMarshaler reports whether JSON may call a method to write the type.
func hasMarshaler(t reflect.Type) bool {
	pointer := reflect.PointerTo(t)
	return writesJSON(pointer) || writesText(pointer)
}

func hasUnmarshaler(t reflect.Type) bool {
	pointer := reflect.PointerTo(t)
	return readsJSON(pointer) || pointer.Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
}

// hasRegularKind is plan.isRegular without the type's methods and parts.
func hasRegularKind(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Slice, reflect.Array:
		return true
	case reflect.Pointer:
		return !canBeNil(t.Elem()) // JSON has only one null
	case reflect.Map:
		key, isScalar := scalarKind(t.Key())
		return isScalar && key != floatKind && key != boolKind
	case reflect.Struct:
		return hasRegularFields(t, map[string]bool{})
	default:
		_, isScalar := scalarKind(t)
		return isScalar
	}
}

// simpleTag matches the json tags whose effects are known to lose nothing.
var simpleTag = regexp.MustCompile(`^[\w-]*(,omitempty|,omitzero)*$`)

// hasRegularFields reports whether JSON stores each field under a name of its own. names
// has those of the struct that embeds t, in lower case, since the decoder ignores the case.
func hasRegularFields(t reflect.Type, names map[string]bool) bool {
	for f := range t.Fields() {
		if isDropped(f) {
			continue
		}
		tag := f.Tag.Get("json")
		if !isStored(f) || !simpleTag.MatchString(tag) || decidesItsZero(f.Type) {
			return false
		}
		name, _, _ := strings.Cut(tag, ",")
		if f.Anonymous && name == "" {
			if f.Type.Kind() != reflect.Struct || hasMarshaler(f.Type) || !hasRegularFields(f.Type, names) {
				return false
			}
			continue
		}
		if name == "" {
			name = f.Name
		}
		name = strings.ToLower(name)
		if names[name] {
			return false
		}
		names[name] = true
	}
	return true
}

// decidesItsZero reports whether omitzero may omit a value that is not zero.
func decidesItsZero(t reflect.Type) bool {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t != timeType && reflect.PointerTo(t).Implements(reflect.TypeFor[interface{ IsZero() bool }]())
}

// isDropped reports whether the user has agreed that a field is not stored.
func isDropped(f reflect.StructField) bool { return f.Name == "_" || f.Tag.Get("json") == "-" }

// isStored reports whether JSON looks at a field. That includes an embedded struct of an
// unexported type, whose own fields may be exported.
func isStored(f reflect.StructField) bool {
	if isDropped(f) {
		return false
	}
	return f.IsExported() || f.Anonymous && f.Type.Kind() == reflect.Struct && f.Type != timeType
}
