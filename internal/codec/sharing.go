package codec

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"unsafe"
)

// target identifies what a pointer or a map refers to.
type target struct {
	address uintptr
	// elem tells a struct from its first field. It is nil for a map.
	elem reflect.Type
}

// visit is what the encoder knows about a target.
type visit struct {
	offset int
	// open means that the target is still being written.
	open bool
	// omitted means that the target is an empty outer map, which has no offset.
	omitted bool
}

var (
	errCycle = errors.New("the value contains itself: refer to the other part by a key or an index")
	// errOmittedIsShared never leaves EncodeState.
	errOmittedIsShared = errors.New("an omitted map is shared")
)

func targetOf(s *shape, v reflect.Value) target {
	if s.kind == mapKind {
		return target{address: v.Pointer()}
	}
	return target{address: v.Pointer(), elem: s.elem.goType}
}

// shared writes a pointer or a map that is not nil, or a reference to its first occurrence.
func (e *encoder) shared(s *shape, v reflect.Value) error {
	// Values without a size may all have the same address, and cannot change.
	if s.kind == pointerKind && s.elem.goType.Size() == 0 {
		return e.pointee(s, v)
	}
	t := targetOf(s, v)
	first, isKnown := e.visits[t]
	switch {
	case first.open:
		return errCycle
	case first.omitted:
		return errOmittedIsShared
	case isKnown && !e.forDigest:
		e.out = strconv.AppendInt(append(e.out, '&'), int64(first.offset), 10)
		return nil
	}

	offset := len(e.out)
	e.visits[t] = visit{offset: offset, open: true}
	var err error
	if s.kind == mapKind {
		err = e.entries(s, v)
	} else {
		e.noteRegion(region{start: v.UnsafePointer(), size: t.elem.Size(), goType: s.goType})
		err = e.pointee(s, v)
	}
	e.visits[t] = visit{offset: offset}
	return err
}

// omitOuterMap reports whether an outer map needs no encoding, because DecodeState makes it.
func (e *encoder) omitOuterMap(s *shape, v reflect.Value) bool {
	if e.forDigest || e.keepsEmptyMaps || v.IsNil() || v.Len() > 0 {
		return false
	}
	t := targetOf(s, v)
	if _, isKnown := e.visits[t]; isKnown {
		return false
	}
	e.visits[t] = visit{omitted: true}
	return true
}

// region is the memory of the state itself, of a slice's elements, or of a pointer's target.
type region struct {
	start   unsafe.Pointer
	size    uintptr
	goType  reflect.Type
	isState bool
}

func regionOfSlice(v reflect.Value) region {
	return region{start: v.UnsafePointer(), size: uintptr(v.Len()) * v.Type().Elem().Size(), goType: v.Type()}
}

func (r region) begin() uintptr { return uintptr(r.start) }
func (r region) end() uintptr   { return r.begin() + r.size }

func (r region) isPointer() bool { return r.goType.Kind() == reflect.Pointer }

func (e *encoder) noteRegion(r region) {
	if !e.forDigest && r.size > 0 {
		e.regions = append(e.regions, r)
	}
}

// checkRegions fails if a pointer points to a field or an element of another part. After
// a restore it would point to a copy. Slices may overlap each other. It sorts the regions.
func checkRegions(regions []region) error {
	slices.SortFunc(regions, func(a, b region) int { return cmp.Compare(a.begin(), b.begin()) })
	var outer region // the one that reaches furthest so far
	for _, r := range regions {
		overlaps := r.begin() < outer.end()
		if overlaps && (r.isPointer() || outer.isPointer()) {
			return fmt.Errorf("a %v and a %v overlap in memory, because a pointer points to a field or an element: "+
				"store a key or an index instead of that pointer", outer.goType, r.goType)
		}
		if r.end() > outer.end() {
			outer = r
		}
	}
	return nil
}

// reference reads the offset after a "&", and sets v to the pointer or map there.
func (d *decoder) reference(s *shape, v reflect.Value) error {
	text := d.token()
	offset, err := strconv.Atoi(text)
	first, isKnown := d.targets[offset]
	if err != nil || !isKnown || first.Kind() != v.Kind() || !first.CanConvert(s.goType) {
		return fmt.Errorf("the snapshot refers to offset %.20q, where it has no %v: %s", text, s.goType, retypeRemedy)
	}
	v.Set(first.Convert(s.goType))
	return nil
}
