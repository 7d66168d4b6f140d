package format

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sort"
	"strings"

	"github.com/tenet-go/tenet/linearizability/format/internal/scan"
	"github.com/tenet-go/tenet/linearizability/history"
)

// readDbcopJSON reads the JSON of DBCop since 2026: a list of sessions, or an
// object that has this list under "data". A session is a list of transactions
// {"events": [...], "committed": true}. Events are {"Read": {"variable": 0,
// "version": 1}} and {"Write": {...}}, or ["r", 0, 1] and ["w", 0, 1]. The
// version is null if the read found the initial value. Transactions that were
// not committed have the status Fail.
func readDbcopJSON(ctx context.Context, r io.Reader, name string, opts *Options) (*history.History, error) {
	lines := &lineIndex{r: r}
	d := dbcopJSON{ctx: ctx, in: json.NewDecoder(lines), lines: lines, out: newMicroHistory(name, opts), names: newMicroNames()}
	if err := d.read(); err != nil {
		return nil, d.explain(err)
	}
	return d.out.done(), nil
}

// lineIndex stores the positions of line ends.
type lineIndex struct {
	r    io.Reader
	at   int64
	ends []int64
	// exhausted is set when the decoder has asked for more than the input has.
	exhausted bool
}

func (l *lineIndex) Read(p []byte) (int, error) {
	n, err := l.r.Read(p)
	for i, c := range p[:n] {
		if c == '\n' {
			l.ends = append(l.ends, l.at+int64(i))
		}
	}
	l.at += int64(n)
	l.exhausted = n == 0 && errors.Is(err, io.EOF)
	return n, err
}

// line returns the line that contains the byte at the given position, from 1.
func (l *lineIndex) line(at int64) int {
	return 1 + sort.Search(len(l.ends), func(i int) bool { return l.ends[i] >= at })
}

type dbcopJSON struct {
	ctx   context.Context
	in    *json.Decoder
	lines *lineIndex
	out   *microHistory
	names *microNames
}

// expected is an error that says what was expected.
type expected string

func (e expected) Error() string { return "expected " + string(e) }

func (d *dbcopJSON) explain(err error) error {
	var syntax *json.SyntaxError
	var kind *json.UnmarshalTypeError
	var flaw expected
	line := d.lines.line(d.in.InputOffset())
	switch {
	case errors.As(err, &flaw):
		return fail(d.out.history.Name, line, flaw.Error())
	case d.isTruncation(err):
		return fail(d.out.history.Name, line, "expected the end of the list of sessions, found the end of the input")
	case errors.As(err, &syntax):
		return fail(d.out.history.Name, d.lines.line(syntax.Offset), "expected JSON: "+syntax.Error())
	case errors.As(err, &kind):
		return fail(d.out.history.Name, line, fmt.Sprintf("expected a transaction {\"events\": [...], \"committed\": true}, found a %s for %s", kind.Value, kind.Field))
	}
	return readError(d.out.history.Name, err)
}

// isTruncation reports whether err means that the input ends too early. The type
// of that error depends on the version of Go: after Decoder.More, Go 1.27 returns
// a SyntaxError.
func (d *dbcopJSON) isTruncation(err error) bool {
	if _, ok := errors.AsType[*json.SyntaxError](err); ok {
		return d.lines.exhausted
	}
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
}

func (d *dbcopJSON) read() error {
	token, err := d.in.Token()
	if err != nil {
		return err
	}
	found := token == json.Delim('[')
	if found {
		err = d.sessions()
	} else if token == json.Delim('{') {
		found, err = d.wrapped()
	}
	if err != nil {
		return err
	}
	if !found {
		return expected(`a list of sessions, or an object that has it under "data"`)
	}
	if _, err = d.in.Token(); !errors.Is(err, io.EOF) {
		if err != nil {
			return err
		}
		return expected("the end of the input after the sessions")
	}
	return nil
}

// wrapped reads the rest of an object and reports whether it contained sessions.
func (d *dbcopJSON) wrapped() (found bool, err error) {
	for d.in.More() {
		key, err := d.in.Token()
		if err != nil {
			return found, err
		}
		if key != "data" {
			d.out.history.Assume(0, "ignored field %.40q", key)
			var skipped json.RawMessage
			if err := d.in.Decode(&skipped); err != nil {
				return found, err
			}
			continue
		}
		if err := d.begin("a list of sessions"); err != nil {
			return found, err
		}
		if err := d.sessions(); err != nil {
			return found, err
		}
		found = true
	}
	_, err = d.in.Token()
	return found, err
}

func (d *dbcopJSON) begin(what string) error {
	token, err := d.in.Token()
	if err == nil && token != json.Delim('[') {
		err = expected(fmt.Sprintf("%s, found %v", what, token))
	}
	return err
}

// sessions reads the rest of a list of sessions.
func (d *dbcopJSON) sessions() error {
	for session := int64(0); d.in.More(); session++ {
		if err := d.begin("a session, which is a list of transactions"); err != nil {
			return err
		}
		for d.in.More() {
			if err := d.transaction(session); err != nil {
				return err
			}
		}
		if _, err := d.in.Token(); err != nil {
			return err
		}
	}
	_, err := d.in.Token()
	return err
}

func (d *dbcopJSON) transaction(session int64) error {
	if d.ctx.Err() != nil {
		return context.Cause(d.ctx)
	}
	var t struct {
		Events    *[]json.RawMessage
		Committed *bool
	}
	var text json.RawMessage
	if err := d.in.Decode(&text); err != nil {
		return err
	}
	if err := d.unmarshal(text, &t); err != nil {
		return err
	}
	if t.Events == nil || t.Committed == nil {
		return expected(`a transaction {"events": [...], "committed": true}`)
	}
	micros := make([]micro, len(*t.Events))
	for i, event := range *t.Events {
		var err error
		if micros[i], err = d.event(event); err != nil {
			return err
		}
	}
	status := history.Fail
	if *t.Committed {
		status = history.OK
	}
	return d.out.addNamed(d.names, session, micros, status, d.lines.line(d.in.InputOffset()))
}

// unmarshal is json.Unmarshal, but lists the first field that it drops.
func (d *dbcopJSON) unmarshal(text []byte, v any) error {
	strict := json.NewDecoder(bytes.NewReader(text))
	strict.DisallowUnknownFields()
	unknown := strict.Decode(v)
	if unknown == nil {
		return nil
	}
	d.out.history.Assume(0, "ignored %.60s", strings.TrimPrefix(unknown.Error(), "json: unknown "))
	return json.Unmarshal(text, v)
}

// event reads one event in either form.
func (d *dbcopJSON) event(text json.RawMessage) (m micro, err error) {
	wrong := expected(fmt.Sprintf(`an event {"Read": {"variable": 0, "version": 1}}, {"Write": {...}}, ["r", 0, 1] or ["w", 0, 1], found %s`, scan.Brief(text)))
	type fields struct{ Variable, Version json.RawMessage }
	var named struct{ Read, Write *fields }
	var list []json.RawMessage
	var f *fields
	switch {
	case json.Unmarshal(text, &list) == nil && len(list) == 3:
		f = &fields{list[1], list[2]}
		m.Write = string(list[0]) == `"w"`
		if !m.Write && string(list[0]) != `"r"` {
			return m, wrong
		}
	case d.unmarshal(text, &named) != nil || (named.Read == nil) == (named.Write == nil):
		return m, wrong
	case named.Read != nil:
		f = named.Read
	default:
		f, m.Write = named.Write, true
	}
	var ok bool
	if m.Key, ok = d.variable(f.Variable); !ok {
		return m, wrong
	}
	if m.Nothing = string(f.Version) == "null" || len(f.Version) == 0; m.Nothing {
		if m.Write {
			return m, wrong
		}
		if len(f.Version) == 0 {
			d.out.history.Assume(0, "a read without a version found the initial value")
		}
		return m, nil
	}
	if m.Value, ok = natural(f.Version); !ok {
		return m, wrong
	}
	return m, nil
}

// variable returns the number of a key. In the file the key is an integer or a
// string.
func (d *dbcopJSON) variable(text json.RawMessage) (int64, bool) {
	if n, ok := natural(text); ok {
		return d.names.number(history.Int(n)), true
	}
	var name string
	if len(text) == 0 || text[0] != '"' || json.Unmarshal(text, &name) != nil {
		return 0, false
	}
	return d.names.number(history.String(name)), true
}
