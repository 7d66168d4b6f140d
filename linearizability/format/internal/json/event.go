package json

import (
	"cmp"
	"io"

	"github.com/tenet-go/tenet/linearizability/format/internal/opfield"
	"github.com/tenet-go/tenet/linearizability/history"
)

// Fields returns the decoder's field mapping.
func (d *Decoder) Fields() *opfield.Fields { return &d.fields }

// DecodeEntries returns the entries of the next object of a stream or of a top-level
// array, in the order of the input, and the line where it begins. They are valid until
// the next call. If the value is no object, it returns that as other, and no entries.
// It returns io.EOF after the last value.
func (d *Decoder) DecodeEntries() (entries []history.Entry, other history.Value, line int, err error) {
	if err := d.nextRecord(); err != nil {
		return nil, history.Nil, 0, err
	}
	if d.tokens.PeekKind() != '{' {
		other, err = d.Decode()
		return nil, other, d.line, err
	}
	if d.entries = d.entries[:0]; d.entries == nil {
		d.entries = []history.Entry{} // an empty object has entries too
	}
	if err := d.object(); err != nil {
		return nil, history.Nil, 0, err
	}
	return d.entries, history.Nil, d.line, d.endForm()
}

// DecodeRecord is like DecodeEntries, but returns an object as a Value too.
func (d *Decoder) DecodeRecord() (history.Value, int, error) {
	entries, other, line, err := d.DecodeEntries()
	if entries != nil {
		return history.Map(entries...), line, err
	}
	return other, line, err
}

// nextRecord moves to the next record, and opens and closes the array around them.
func (d *Decoder) nextRecord() error {
	if d.ended {
		return io.EOF
	}
	d.beginForm()
	if !d.begun && d.tokens.PeekKind() == '[' {
		d.inArray = true
		if err := d.bracket(); err != nil {
			return err
		}
		d.beginForm()
	}
	d.begun = true
	if !d.inArray || d.tokens.PeekKind() != ']' {
		return nil
	}
	if err := d.bracket(); err != nil {
		return err
	}
	d.ended = true
	return cmp.Or(d.requireEnd("the closing ]"), io.EOF)
}

// DecodeEvent sets *e to the next operation. An operation is an object with the
// fields index, time, type, process, f, value and key. Only type is required,
// and other fields are left in [Decoder.Fields]. The objects may follow one another
// or be in one array. Line is the line where the object begins.
//
// It returns io.EOF after the last operation. Other errors are of type
// *scan.Error.
func (d *Decoder) DecodeEvent(e *history.Event) error {
	entries, other, line, err := d.DecodeEntries()
	if err != nil {
		return err
	}
	if entries == nil {
		return d.errorf(`expected an operation such as {"type":"invoke","f":"read","process":0}, found %s`, opfield.Short(other))
	}
	*e = history.Event{Line: line}
	fields := &d.fields
	fields.Seen = opfield.Other
	fields.Extra, fields.ExtraValues = fields.Extra[:0], fields.ExtraValues[:0]
	for _, entry := range entries {
		name, _ := entry.Key.Text()
		field := fields.Of([]byte(name))
		if field == opfield.Other {
			fields.Extra = append(fields.Extra, entry.Key)
			fields.ExtraValues = append(fields.ExtraValues, entry.Value)
			continue
		}
		if fields.Seen&field != 0 {
			return d.errorf("expected different keys in an operation, found %q twice", name)
		}
		fields.Seen |= field
		if wrong := d.setField(e, field, entry.Value); wrong != "" {
			return d.errorf("%s as %q", wrong, name)
		}
	}
	if fields.Seen&opfield.Type == 0 {
		return d.errorf(`expected the key "type" ("invoke", "ok", "fail" or "info") before the closing }`)
	}
	opfield.Finish(e, fields.Seen)
	return nil
}

// setField stores v as the given field of e.
func (d *Decoder) setField(e *history.Event, field opfield.Field, v history.Value) (wrong string) {
	switch field {
	case opfield.Type:
		name, _ := v.Text()
		var isType bool
		if e.Type, isType = opfield.TypeOf([]byte(name)); !isType {
			return `expected "invoke", "ok", "fail" or "info", not the ` + v.Kind().String() + " " + opfield.Short(v)
		}
	case opfield.Value:
		e.Value = v
	case opfield.Final:
		e.Final = v == history.Bool(true)
	case opfield.Key:
		e.Key = v
	case opfield.F:
		if e.F, _ = v.Text(); v.Kind() != history.KindString && !v.IsNil() {
			return "expected a string, not the " + v.Kind().String() + " " + opfield.Short(v)
		}
	case opfield.Process:
		return setProcess(e, v)
	case opfield.Time:
		e.Time = history.NoTime
		if !v.IsNil() {
			e.Time, wrong = d.fields.Clock.Time(v)
		}
	case opfield.Index:
		if !v.IsNil() {
			e.Index, wrong = opfield.Number(v)
			e.HasIndex = true
		}
	}
	return wrong
}

func setProcess(e *history.Event, v history.Value) (wrong string) {
	switch v.Kind() {
	case history.KindInt:
		e.Process, e.HasProcess = v.Int()
	case history.KindNil:
	case history.KindString:
		name, _ := v.Text()
		opfield.Named(e, name)
	default:
		return `expected an integer, or a name such as "nemesis", not the ` + v.Kind().String() + " " + opfield.Short(v)
	}
	return ""
}
