package json

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/tenet-go/tenet/linearizability/format/internal/number"
	"github.com/tenet-go/tenet/linearizability/format/internal/opfield"
	"github.com/tenet-go/tenet/linearizability/format/internal/scan"
	"github.com/tenet-go/tenet/linearizability/history"
)

// Decoder decodes the values of a stream one by one.
type Decoder struct {
	tokens jsontext.Decoder
	in     source
	limits scan.Limits
	// line is where the latest top-level value begins. isNew is true until its first token is read.
	line  int
	isNew bool

	nested        history.Nested  // the arrays that are open
	entries       []history.Entry // of the objects that are open
	text          []byte          // scratch: unescaped strings
	strings, keys scan.Cache

	// inArray is true if the records are in one array.
	inArray, begun, ended bool
	fields                opfield.Fields
}

// NewDecoder returns a decoder of r.
func NewDecoder(r io.Reader, limits scan.Limits) *Decoder {
	d := &Decoder{}
	d.reset(r, limits)
	return d
}

func (d *Decoder) reset(r io.Reader, limits scan.Limits) {
	d.limits = limits.OrDefaults()
	d.in = source{r: r, limit: int64(d.limits.Form), line: 1}
	d.nested.Drop()
	d.entries = d.entries[:0]
	// Comparing the cached keys is cheaper than the check of jsontext.
	d.tokens.Reset(&d.in, jsontext.AllowDuplicateNames(true))
}

// decoders serves Decode, which is called for each cell of a table.
var decoders = sync.Pool{New: func() any { return &Decoder{} }}

// Decode returns the only value of a text.
func Decode(text string) (history.Value, error) {
	d := decoders.Get().(*Decoder)
	defer decoders.Put(d)
	d.reset(strings.NewReader(text), scan.Limits{})
	v, err := d.Decode()
	if err != nil {
		return history.Nil, err
	}
	return v, d.requireEnd("a value")
}

// Decode returns the next value, or io.EOF if there is none. Other errors are
// of type *scan.Error.
func (d *Decoder) Decode() (history.Value, error) {
	d.beginForm()
	v, err := d.value()
	if err != nil {
		return history.Nil, err
	}
	return v, d.endForm()
}

// Line returns the line where the latest top-level value begins, from 1.
func (d *Decoder) Line() int { return d.line }

func (d *Decoder) beginForm() {
	d.in.form = d.tokens.InputOffset()
	d.isNew = true
}

func (d *Decoder) endForm() error {
	if d.tokens.InputOffset()-d.in.form > d.in.limit {
		return d.explain(errTooLong)
	}
	return nil
}

// took is called after a token of the given size. It notes where a top-level value begins.
func (d *Decoder) took(size int) {
	if d.isNew {
		d.isNew = false
		d.in.form = d.tokens.InputOffset() - int64(size)
		d.line, _ = d.in.position(d.in.form)
	}
}

// requireEnd returns an error if the input goes on.
func (d *Decoder) requireEnd(after string) error {
	_, err := d.tokens.ReadToken()
	if err == nil {
		return d.errorf("expected the end of the input after %s", after)
	}
	if err = d.explain(err); errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// explain turns an error of jsontext into io.EOF or a *scan.Error.
func (d *Decoder) explain(err error) error {
	syntax, isSyntax := errors.AsType[*jsontext.SyntacticError](err)
	switch {
	case d.in.err != nil:
		line, _ := d.in.position(d.in.read)
		cause := d.in.err
		if errors.Is(cause, io.EOF) {
			cause = errors.New(cause.Error()) // must not be taken for the end of the input
		}
		return &scan.Error{Line: line, Msg: "reading: " + cause.Error(), Err: cause}
	case errors.Is(err, errTooLong):
		return &scan.Error{Line: max(d.line, 1), Msg: fmt.Sprintf("expected a form of at most %d bytes, but the one that begins here is longer", d.in.limit)}
	case errors.Is(err, io.ErrUnexpectedEOF):
		line, column := d.in.position(d.in.read)
		if d.isNew || line == d.line {
			return &scan.Error{Line: line, Column: column, Msg: "the input ends, expected the rest of a JSON value"}
		}
		return &scan.Error{Line: line, Column: column, Msg: fmt.Sprintf("the input ends within the form that begins in line %d, expected its rest", d.line)}
	case isSyntax:
		line, column := d.in.position(syntax.ByteOffset)
		return &scan.Error{Line: line, Column: column, Msg: fmt.Sprintf("expected JSON: %v", syntax.Err)}
	}
	return err
}

// errorf returns an error at the end of the latest token.
func (d *Decoder) errorf(format string, args ...any) error {
	line, column := d.in.position(d.tokens.InputOffset() - 1)
	return &scan.Error{Line: line, Column: column, Msg: fmt.Sprintf(format, args...)}
}

// bracket takes the token that begins or ends an array or an object.
func (d *Decoder) bracket() error {
	if _, err := d.tokens.ReadToken(); err != nil {
		return d.explain(err)
	}
	d.took(1)
	depth := d.tokens.StackDepth()
	if d.inArray {
		depth--
	}
	if depth > d.limits.Depth {
		return d.errorf("expected values nested at most %d deep", d.limits.Depth)
	}
	return nil
}

// scalar takes a string, a number or a literal. Its bytes are valid until the next token.
func (d *Decoder) scalar() ([]byte, error) {
	raw, err := d.tokens.ReadValue()
	if err != nil {
		return nil, d.explain(err)
	}
	d.took(len(raw))
	return raw, nil
}

// unquote returns the text of a string that jsontext has accepted.
func (d *Decoder) unquote(raw []byte) []byte {
	if bytes.IndexByte(raw, '\\') < 0 {
		return raw[1 : len(raw)-1]
	}
	d.text, _ = jsontext.AppendUnquote(d.text[:0], raw)
	return d.text
}

func (d *Decoder) value() (history.Value, error) {
	switch d.tokens.PeekKind() {
	case '[':
		if err := d.openArray(); err != nil {
			return history.Nil, err
		}
		return d.nested.Take(), nil
	case '{':
		mark := len(d.entries)
		if err := d.object(); err != nil {
			return history.Nil, err
		}
		v := history.Map(d.entries[mark:]...)
		d.entries = d.entries[:mark]
		return v, nil
	}

	raw, err := d.scalar()
	if err != nil {
		return history.Nil, err
	}
	switch raw[0] {
	case '"':
		return d.stringValue(d.unquote(raw)), nil
	case 'n':
		return history.Nil, nil
	case 't', 'f':
		return history.Bool(raw[0] == 't'), nil
	}
	return d.numberValue(raw)
}

func (d *Decoder) stringValue(text []byte) history.Value {
	v, isCached := d.strings.Get(text)
	if !isCached {
		v = history.String(string(text))
		kept, _ := v.Text()
		d.strings.Put(kept, v)
	}
	return v
}

func (d *Decoder) numberValue(raw []byte) (history.Value, error) {
	if n, isSmall := number.Small(raw); isSmall {
		return history.Int(n), nil
	}
	digits, negative := bytes.CutPrefix(raw, []byte("-"))
	whole := number.Digits(digits)
	if whole == len(digits) {
		return number.Integer(digits, negative), nil
	}
	v, _, wrong := number.Float(digits, whole, negative)
	if wrong != "" {
		return history.Nil, d.errorf("%s, found %q", wrong, scan.Brief(raw))
	}
	return v, nil
}

// openArray takes an array and leaves it open in d.nested. Arrays inside it do not
// become Values.
func (d *Decoder) openArray() error {
	if err := d.bracket(); err != nil {
		return err
	}
	d.nested.Begin()
	for {
		switch d.tokens.PeekKind() {
		case ']':
			return d.bracket()
		case '[':
			if err := d.openArray(); err != nil {
				return err
			}
			d.nested.End()
		default:
			v, err := d.value()
			if err != nil {
				return err
			}
			d.nested.Add(v)
		}
	}
}

// object takes an object, and appends its entries to d.entries.
func (d *Decoder) object() error {
	if err := d.bracket(); err != nil {
		return err
	}
	mark := len(d.entries)
	for d.tokens.PeekKind() != '}' {
		raw, err := d.scalar()
		if err != nil {
			return err
		}
		key := d.keyValue(d.unquote(raw))
		v, err := d.value()
		if err != nil {
			return err
		}
		d.entries = append(d.entries, history.Entry{Key: key, Value: v})
	}
	if err := d.bracket(); err != nil {
		return err
	}
	if key, isRepeated := repeatedKey(d.entries[mark:]); isRepeated {
		return d.errorf("expected different keys in an object, found %s twice", opfield.Short(key))
	}
	return nil
}

func repeatedKey(entries []history.Entry) (key history.Value, isRepeated bool) {
	const few = 16 // for which a map costs more than all comparisons
	if len(entries) <= few {
		for i, e := range entries {
			if slices.ContainsFunc(entries[:i], func(earlier history.Entry) bool { return earlier.Key == e.Key }) {
				return e.Key, true
			}
		}
		return history.Nil, false
	}
	seen := make(map[history.Value]bool, len(entries))
	for _, e := range entries {
		if seen[e.Key] {
			return e.Key, true
		}
		seen[e.Key] = true
	}
	return history.Nil, false
}

// keyValue returns the value for a key of an object.
func (d *Decoder) keyValue(key []byte) history.Value {
	if v, isCached := d.keys.Get(key); isCached {
		return v
	}
	text := string(key)
	v := history.String(text)
	if n, isInt := opfield.Decimal(text); isInt {
		v = history.Int(n)
	}
	d.keys.Put(text, v)
	return v
}
