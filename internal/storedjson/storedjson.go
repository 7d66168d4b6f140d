// Package storedjson has the rules for a user's values that a service stores as JSON.
package storedjson

import (
	"encoding"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"errors"
	"log/slog"
	"reflect"
	"strings"

	"github.com/tenet-go/tenet/internal/syncmap"
)

// warned has, for each type, the logger that has had its warning.
var warned syncmap.Map

// WarnOfDropped logs a warning if a stored value has a field that T lacks, so that an
// update of it loses data. It warns once for each type and default logger.
//
// It cannot refuse the update: a field that was removed on purpose looks just like one
// that was renamed, or that a newer build has added.
func WarnOfDropped[T any](where string, stored ...string) {
	t, logger := reflect.TypeFor[T](), slog.Default()
	if last, _ := warned.Load(t); last == logger {
		return
	}
	for _, text := range stored {
		if err := unknownField[T](text); err != nil {
			warned.Store(t, logger)
			logger.Warn("an update drops a stored field that the Go type lacks, which loses data if the field was renamed or belongs to a newer build",
				"type", t.String(), "at", where[:min(len(where), 100)], "error", err)
			return
		}
	}
}

// unknownField returns the error for the first field of a value that T lacks, or nil.
func unknownField[T any](text string) error {
	if !strings.Contains(text, "{") {
		return nil
	}
	if err := jsonv2.Unmarshal([]byte(text), new(T), strictOptions); errors.Is(err, jsonv2.ErrUnknownName) {
		return err
	}
	return nil
}

// strictOptions match names as json.Unmarshal does, which reads the stored values. The
// errors of that package do not wrap ErrUnknownName, so they are turned off.
var strictOptions = jsonv2.JoinOptions(
	json.DefaultOptionsV1(),
	json.ReportErrorsWithLegacySemantics(false),
	jsonv2.RejectUnknownMembers(true),
)

// byPointer caches for each type whether Marshal passes a pointer.
var byPointer syncmap.Map

// Marshal is json.Marshal, except that it finds the methods that json.Unmarshal finds.
//
// Unmarshal gets a pointer, so it calls the UnmarshalJSON of a field such as a big.Int.
// json.Marshal of a value misses that field's MarshalJSON, and writes {}. But a pointer
// is not always right: a MarshalJSON without a counterpart may be meant for display, and
// the values that earlier releases stored without it are the ones that decode.
func Marshal[T any](value T) ([]byte, error) {
	t := reflect.TypeFor[T]()
	needsPointer, isKnown := byPointer.Load(t)
	if !isKnown {
		paired, unpaired := pointerMarshalers(t)
		needsPointer = paired && !unpaired
		byPointer.Store(t, needsPointer)
	}
	if needsPointer.(bool) {
		return json.Marshal(new(value))
	}
	return json.Marshal(value)
}

// pointerMarshalers reports whether t has parts whose marshaler needs a pointer to t,
// with an unmarshaler and without one. It stops at pointers, slices and maps, whose
// elements are encoded alike either way.
func pointerMarshalers(t reflect.Type) (paired, unpaired bool) {
	pointer := reflect.PointerTo(t)
	switch {
	case hasNewerMarshaler(pointer) && !hasNewerMarshaler(t) && unmarshals(pointer):
		return true, false
	case marshals(t):
		return false, false
	case marshals(pointer):
		paired = unmarshals(pointer)
		return paired, !paired
	case t.Kind() == reflect.Array:
		return pointerMarshalers(t.Elem())
	case t.Kind() != reflect.Struct:
		return false, false
	}
	for field := range t.Fields() {
		if (field.IsExported() || field.Anonymous) && field.Tag.Get("json") != "-" {
			with, without := pointerMarshalers(field.Type)
			paired, unpaired = paired || with, unpaired || without
		}
	}
	return paired, unpaired
}

func marshals(t reflect.Type) bool {
	return t.Implements(reflect.TypeFor[json.Marshaler]()) || t.Implements(reflect.TypeFor[encoding.TextMarshaler]())
}

// hasNewerMarshaler reports whether t has a method that json.Marshal calls since Go 1.27.
func hasNewerMarshaler(t reflect.Type) bool {
	return t.Implements(reflect.TypeFor[jsonv2.MarshalerTo]()) || t.Implements(reflect.TypeFor[encoding.TextAppender]())
}

func unmarshals(t reflect.Type) bool {
	return t.Implements(reflect.TypeFor[jsonv2.UnmarshalerFrom]()) ||
		t.Implements(reflect.TypeFor[json.Unmarshaler]()) ||
		t.Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
}
