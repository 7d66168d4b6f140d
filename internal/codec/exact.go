package codec

import (
	"encoding/base64"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"math"
	"reflect"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// After its mark, the exact form is what encoding/json writes, with these differences:
//
//   - A string that is not UTF-8, or that begins with "base64:", is "base64:" and its
//     bytes in base64.
//   - NaN and the infinities are the strings "NaN", "+Inf" and "-Inf".
//   - In an interface, an integer beyond ±2^53 is read as an int64, or else as a uint64.
//     So a float of that size has an exponent.
//   - A time that JSON cannot hold is a string with its exact form: see times.go.
//   - A marshaler that needs a pointer is also called for an element of a map.
var exactOptions = jsonv2.JoinOptions(
	jsonOptions,
	json.CallMethodsWithLegacySemantics(false),
	json.ReportErrorsWithLegacySemantics(false),
	jsonv2.WithMarshalers(jsonv2.MarshalToFunc(marshalExact)),
	jsonv2.WithUnmarshalers(jsonv2.UnmarshalFromFunc(unmarshalExact)),
)

const binaryPrefix = "base64:"

// maxSafeInteger is the greatest integer up to which a float64 holds all of them.
const maxSafeInteger = 1 << 53

// marshalExact gets a pointer to each part of a value. errors.ErrUnsupported leaves the
// part to package json.
func marshalExact(e *jsontext.Encoder, pointer any) error {
	if t, isTime := pointer.(*time.Time); isTime && !fitsJSON(*t) {
		zone := "utc"
		if offset := offsetOf(*t); offset != 0 {
			zone = strconv.Itoa(offset)
		}
		return e.WriteToken(jsontext.String(exactTime(*t, zone)))
	}
	v := reflect.ValueOf(pointer).Elem()
	switch {
	case hasMarshaler(v.Type()) || hasUnmarshaler(v.Type()):
		return errors.ErrUnsupported
	case v.Kind() == reflect.String:
		return marshalString(e, v.String())
	case hasNoStoredField(v.Type()):
		return e.WriteValue(jsontext.Value("{}"))
	case v.CanFloat():
		return marshalFloat(e, v.Float(), v.Type().Bits())
	default:
		return errors.ErrUnsupported
	}
}

// hasNoStoredField reports whether json/v2 would refuse a struct that encoding/json writes as {}.
// Its value may well be zero, and the comparison has the better error if it is not.
func hasNoStoredField(t reflect.Type) bool {
	return t.Kind() == reflect.Struct && t != timeType && t.NumField() > 0 && len(planOf(t).fields) == 0
}

func marshalString(e *jsontext.Encoder, s string) error {
	if !utf8.ValidString(s) || strings.HasPrefix(s, binaryPrefix) {
		s = binaryPrefix + base64.StdEncoding.EncodeToString([]byte(s))
	}
	return e.WriteToken(jsontext.String(s))
}

func marshalFloat(e *jsontext.Encoder, f float64, bits int) error {
	if math.Abs(f) > maxSafeInteger && !math.IsInf(f, 0) {
		return e.WriteValue(strconv.AppendFloat(nil, f, 'e', -1, bits))
	}
	return e.WriteValue(appendFloat(nil, f, bits))
}

// unmarshalExact is the inverse of marshalExact.
func unmarshalExact(d *jsontext.Decoder, pointer any) error {
	v := reflect.ValueOf(pointer).Elem()
	next := d.PeekKind()
	if v.Kind() == reflect.Interface && v.NumMethod() == 0 && next == jsontext.KindNumber {
		return readToken(d, v, setNumber)
	}
	switch {
	case next == jsontext.KindBeginObject && hasNoStoredField(v.Type()) && !hasUnmarshaler(v.Type()):
		return d.SkipValue()
	case next != jsontext.KindString:
		return errors.ErrUnsupported
	case v.Type() == timeType:
		return readToken(d, v, setTime)
	case hasMarshaler(v.Type()) || hasUnmarshaler(v.Type()):
		return errors.ErrUnsupported
	case v.Kind() == reflect.String:
		return readToken(d, v, setString)
	case v.CanFloat():
		return readToken(d, v, setFloat)
	default:
		return errors.ErrUnsupported
	}
}

// readToken passes the next string or number to set.
func readToken(d *jsontext.Decoder, v reflect.Value, set func(v reflect.Value, text string) error) error {
	token, err := d.ReadToken()
	if err != nil {
		return err
	}
	return set(v, token.String())
}

// setNumber stores a number in an interface.
func setNumber(v reflect.Value, text string) error {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil && (n > maxSafeInteger || n < -maxSafeInteger) {
		v.Set(reflect.ValueOf(n))
		return nil
	}
	if n, err := strconv.ParseUint(text, 10, 64); err == nil && n > math.MaxInt64 {
		v.Set(reflect.ValueOf(n))
		return nil
	}
	f, err := strconv.ParseFloat(text, 64)
	v.Set(reflect.ValueOf(f))
	return err
}

func setTime(v reflect.Value, text string) error {
	t := v.Addr().Interface().(*time.Time)
	rest, isExact := strings.CutPrefix(text, exactTimePrefix)
	if !isExact {
		return t.UnmarshalText([]byte(text))
	}
	parsed, ok := parseExactTime(rest)
	if !ok || strings.HasSuffix(rest, "local") { // only a state can have the machine's zone
		return fmt.Errorf("%.60q is no time", text)
	}
	*t = parsed
	return nil
}

func setString(v reflect.Value, text string) error {
	encoded, isBinary := strings.CutPrefix(text, binaryPrefix)
	if !isBinary {
		v.SetString(text)
		return nil
	}
	decoded, err := base64.StdEncoding.DecodeString(encoded)
	v.SetString(string(decoded))
	return err
}

func setFloat(v reflect.Value, text string) error {
	f, ok := parseFloat(`"`+text+`"`, v.Type().Bits())
	if !ok {
		return fmt.Errorf("%.40q is no number", text)
	}
	v.SetFloat(f)
	return nil
}
