package codec

import (
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"fmt"
	"reflect"
	"strings"
	"time"
	"unsafe"
)

// Use is the purpose of a value.
type Use uint8

const (
	// Stored is for a key or a register. Decode ignores unknown fields.
	Stored Use = iota
	// Result is for the result of a command or a query. Decode ignores unknown fields.
	Result
	// Command is for a command or a query. Decode fails for an unknown field, since
	// ignoring it would change the command's meaning.
	Command
	// LenientCommand is Command, but Decode ignores unknown fields.
	LenientCommand
)

func (u Use) isCommand() bool { return u == Command || u == LenientCommand }

// The marks of the forms that release 7 cannot read.
const (
	markPrefix = "%tenet-"
	zonedMark  = markPrefix + "zoned%"
	exactMark  = markPrefix + "exact%"
)

// IsMarked reports whether an encoding has a form that release 7 cannot read.
func IsMarked(text string) bool {
	return strings.HasPrefix(text, markPrefix) && (strings.HasPrefix(text, zonedMark) || strings.HasPrefix(text, exactMark))
}

// Unmarked returns what release 7 would have written in place of an encoding. It returns
// false if that would be another value.
func Unmarked(text string) (_ string, ok bool) {
	return strings.TrimPrefix(text, zonedMark), !strings.HasPrefix(text, exactMark)
}

// form is one way to write a value.
type form uint8

const (
	// byPointer is encoding/json, with the marshalers that need a pointer.
	byPointer form = iota
	// byValue is encoding/json without those, unless the value has a pointer to them.
	byValue
	exact
)

var (
	// jsonOptions are those of encoding/json, except that invalid UTF-8 is an error.
	jsonOptions = jsonv2.JoinOptions(json.DefaultOptionsV1(), jsontext.AllowInvalidUTF8(false))
	// quickOptions decode all that encoding/json does, without its first pass over the input.
	quickOptions       = jsonv2.JoinOptions(json.DefaultOptionsV1(), json.ReportErrorsWithLegacySemantics(false))
	quickStrictOptions = jsonv2.JoinOptions(quickOptions, jsonv2.RejectUnknownMembers(true))
)

// Encode returns an encoding from which Decode gets the value back, or else an error that
// names the part which would be lost. docs/build/values.md lists the harmless differences.
func Encode[T any](value T, use Use) (string, error) {
	text, _, err := encode(reflect.ValueOf(&value).Elem(), use)
	return text, err
}

// encode is Encode for an addressable value. It also returns the form that it has chosen.
func encode(v reflect.Value, use Use) (text string, _ form, err error) {
	p := planOf(v.Type())
	// Keys and registers have always been written without such a marshaler.
	if use == Stored && p.hasDisplayMarshaler {
		if text, err := p.write(v, byValue, use); err == nil {
			return text, byValue, nil
		}
	}
	if text, err := p.write(v, byPointer, use); err == nil {
		return text, byPointer, nil
	}
	text, err = p.write(v, exact, use)
	if err != nil {
		return "", exact, within(v.Type().String(), err)
	}
	return text, exact, nil
}

// write returns a value in one form, if that keeps it.
func (p *plan) write(v reflect.Value, f form, use Use) (string, error) {
	text, err := marshalAs(f, v)
	if err != nil {
		return "", err
	}
	if f == exact {
		return exactMark + text, p.verify(v, exactMark+text, use)
	}

	hasOffset := false
	fits := true
	p.readTimes(v, func(t time.Time) {
		offset := offsetOf(t)
		hasOffset = hasOffset || offset != 0
		fits = fits && offset%60 == 0 // the encoder has checked the rest
	})
	if hasOffset && use.isCommand() {
		text = zonedMark + text
	}
	if p.isRegular && fits {
		return text, nil
	}
	return text, p.verify(v, text, use)
}

// marshalAs returns the JSON of an addressable value, without a mark.
func marshalAs(f form, v reflect.Value) (string, error) {
	var text []byte
	var err error
	switch f {
	case byPointer:
		text, err = jsonv2.Marshal(v.Addr().Interface(), jsonOptions)
	case byValue:
		text, err = jsonv2.Marshal(v.Interface(), jsonOptions)
	default:
		text, err = jsonv2.Marshal(v.Addr().Interface(), exactOptions)
		err = explain(err, "cannot be written")
	}
	// Nothing else refers to the bytes, so a copy would only cost time.
	return unsafe.String(unsafe.SliceData(text), len(text)), err
}

// verify decodes a text, and fails unless that gives the value.
func (p *plan) verify(v reflect.Value, text string, use Use) error {
	read := reflect.New(v.Type()).Elem()
	if err := p.read(read, text, use); err != nil {
		return explain(err, "cannot be read back")
	}
	return compare(v, read)
}

// Decode returns the value of an encoding. It reads any JSON as release 7 has, except
// that only a command can have a time in the machine's zone.
func Decode[T any](text string, use Use) (value T, _ error) {
	v := reflect.ValueOf(&value).Elem()
	err := planOf(v.Type()).read(v, text, use)
	if err != nil && strings.HasPrefix(text, exactMark) {
		// The wording of json/v2 differs between processes, and replicas must agree.
		err = within(v.Type().String(), explain(err, "cannot be read"))
	}
	return value, err
}

// read decodes a text into a zero value.
func (p *plan) read(v reflect.Value, text string, use Use) error {
	content, isExact := strings.CutPrefix(text, exactMark)
	content, isZoned := strings.CutPrefix(content, zonedMark)
	var err error
	if isExact {
		err = jsonv2.Unmarshal([]byte(content), v.Addr().Interface(), exactOptions, jsonv2.RejectUnknownMembers(use == Command))
	} else {
		err = p.readJSON(v, content, use == Command)
	}
	// A command without a mark may be a stored one, whose effect must not change.
	if isExact || isZoned || !use.isCommand() {
		p.fixZones(v)
	}
	return err
}

func (p *plan) readJSON(v reflect.Value, text string, isStrict bool) error {
	if p.isRegular {
		options := quickOptions
		if isStrict {
			options = quickStrictOptions
		}
		if jsonv2.Unmarshal([]byte(text), v.Addr().Interface(), options) == nil {
			return nil
		}
		v.SetZero() // the second attempt is for the errors of encoding/json
	}
	return jsonv2.Unmarshal([]byte(text), v.Addr().Interface(), json.DefaultOptionsV1(), jsonv2.RejectUnknownMembers(isStrict))
}

// Check returns an error if no value of a type can be written.
func Check[T any]() error {
	t := reflect.TypeFor[T]()
	if err := planOf(t).check(); err != nil {
		return within(t.String(), err)
	}
	return nil
}

func (p *plan) check() error {
	if hasMarshaler(p.goType) {
		return nil
	}
	switch p.goType.Kind() {
	case reflect.Chan, reflect.Func, reflect.Complex64, reflect.Complex128, reflect.UnsafePointer:
		return fmt.Errorf("a %v cannot be written: %s", p.goType, anotherType)
	}
	for _, planned := range p.fields {
		f := p.goType.Field(planned.index)
		if strings.Contains(f.Tag.Get("json"), ",omitzero") {
			continue
		}
		if err := planned.plan.check(); err != nil {
			return within("."+f.Name, err)
		}
	}
	return nil
}
