package format

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"

	"github.com/tenet-go/tenet/linearizability/format/edn"
	"github.com/tenet-go/tenet/linearizability/format/internal/json"
	"github.com/tenet-go/tenet/linearizability/format/internal/opfield"
	"github.com/tenet-go/tenet/linearizability/format/internal/scan"
	"github.com/tenet-go/tenet/linearizability/history"
)

// EventReader reads the events of a history one by one.
type EventReader interface {
	// Read returns the next event, or io.EOF after the last.
	Read() (history.Event, error)
}

// Reader reads the events of a history from a stream. It is an EventReader.
type Reader struct {
	name    string
	info    Info
	decoder eventDecoder
	src     *source
	model   *string       // set by the decoder if the input suggests a model
	event   history.Event // scratch, so that reading allocates nothing
	err     error

	mu    sync.Mutex // guards audit, so that Notes may be called during Read
	audit *audit
}

// eventDecoder is what a format of events implements. Errors other than io.EOF
// are of type *scan.Error.
type eventDecoder interface {
	DecodeEvent(e *history.Event) error
}

// NewReader returns a Reader of r. The name is used in errors. Format detection
// reads as little as possible, so r may be a pipe that is still being written.
// When ctx ends, reading stops with its cause, but a blocked Read of r is not
// interrupted.
//
// Formats with one record per operation have no events, and [OrderTime] needs
// the whole input: use [Read] for these.
func NewReader(ctx context.Context, r io.Reader, name string, opts Options) (*Reader, error) {
	if opts.Mapping != nil {
		return nil, fail(name, 0, "--mapping needs the whole input and cannot be used on a stream; tenet history convert writes events that need none")
	}
	src := &source{ctx: ctx, r: r, progress: opts.Progress}
	format, text, err := open(src, name, &opts)
	if err != nil {
		return nil, err
	}
	if opts.Order == OrderTime {
		return nil, fail(name, 0, "--order time needs the whole input and cannot be used on a stream")
	}
	if err := opts.check(format, name); err != nil {
		return nil, err
	}
	return newReader(src, text, format, name, &opts)
}

func newReader(src *source, text io.Reader, format Format, name string, opts *Options) (*Reader, error) {
	reader := &Reader{name: name, info: Info{Format: format}, src: src}
	limits := opts.limits()
	switch format {
	case JepsenEDN:
		reader.decoder = edn.NewDecoder(text, limits)
	case KVLog:
		reader.decoder = edn.NewDecoder(text, limits)
		reader.info.Model = "kv"
	case JepsenJSON:
		reader.decoder = json.NewDecoder(text, limits)
	case JepsenLog:
		reader.decoder = newLogDecoder(text, limits)
	case ViolinLog:
		violin := newViolinDecoder(text, limits)
		reader.decoder, reader.model = violin, &violin.object
	default:
		return nil, fail(name, 0, fmt.Sprintf("the format %s holds whole operations, expected a format of events", format))
	}
	reader.audit = newAudit(name, format, reader.decoder, opts)
	return reader, nil
}

// Read returns the next event, or io.EOF after the last. Invalid input is an
// error of type *history.Error.
func (r *Reader) Read() (history.Event, error) {
	if r.err == nil {
		r.err = r.decoder.DecodeEvent(&r.event)
		r.mu.Lock()
		r.err = r.audit.next(&r.event, r.err)
		r.mu.Unlock()
	}
	if r.err != nil {
		return history.Event{}, r.failure()
	}
	r.info.Events++
	return r.event, nil
}

// failure returns the reason why there are no more events: io.EOF, the end of
// the context, or a flaw.
func (r *Reader) failure() error {
	var flaw *scan.Error
	if !errors.As(r.err, &flaw) {
		return r.err
	}
	return explain(r.name, r.err)
}

// Notes returns [Info.Notes] for the input so far. It is safe to call while
// another goroutine calls Read.
func (r *Reader) Notes() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	info := r.audit.notes()
	if !r.audit.shared {
		info.note(r.audit.clients.legend())
	}
	return info.Notes
}

// Assumptions returns what the reader has dropped so far. Like Notes, it
// is safe to call during Read.
func (r *Reader) Assumptions() []history.Assumption {
	r.mu.Lock()
	defer r.mu.Unlock()
	info := r.audit.notes()
	return info.assumptions()
}

// Info returns the information about the input so far.
func (r *Reader) Info() Info {
	info := r.info
	info.Bytes, info.Anonymous, info.Notes = r.src.bytes, r.audit.anonymous, r.Notes()
	if r.model != nil {
		info.Model = *r.model
	}
	return info
}

// Read reads a whole history. The name is used in errors. Invalid input, such
// as a completion without an invocation, is an error of type *history.Error.
// When ctx ends, reading stops with its cause, but a blocked Read of r is not
// interrupted.
func Read(ctx context.Context, r io.Reader, name string, opts Options) (*history.History, Info, error) {
	opts.clients, opts.used = &clients{}, usedLines{}
	opts.Mapping.applySettings(&opts)
	h, info, unsorted, err := read(ctx, r, name, &opts)
	if err == nil && unsorted {
		err = sortByTime(h, &info, &opts)
	}
	if err != nil {
		return nil, info, err
	}
	finish(h, &info, &opts)
	return h, info, nil
}

// finish completes a history whose operations are in order.
func finish(h *history.History, info *Info, opts *Options) {
	if opts.statements {
		info.Model = modelOfStatements(h)
	}
	keepTerms(h, info.Format, opts)
	opts.Mapping.finish(h, info)
	info.note(opts.Mapping.unusedNote(opts.used))
	h.SameClient, h.Anonymous = opts.clients.first, info.Anonymous
	h.StartsEmpty = info.Format.StartsEmpty()
	h.Missing = info.Format.Missing()
	h.Readings = opts.Readings
	info.share(h)
	info.note(opts.clients.legend()) // it is no assumption
}

// read reads one input. If unsorted is true, the caller must call sortByTime.
func read(ctx context.Context, r io.Reader, name string, opts *Options) (h *history.History, info Info, unsorted bool, err error) {
	src := &source{ctx: ctx, r: r, progress: opts.Progress}
	format, text, err := open(src, name, opts)
	if opts.survey != nil {
		opts.survey.read(text, format, name, opts, err)
		return &history.History{Name: name}, Info{Format: format}, false, nil
	}
	if err == nil && opts.Mapping.describesRecords() {
		if format = recordFormat(format); format == "" {
			err = fail(name, 0, "the fields of this format are fixed: expected a mapping with only settings and [readings]")
		}
	}
	if err == nil {
		err = opts.check(format, name)
	}
	if err != nil {
		return nil, Info{}, false, err
	}
	if format.hasRecords() {
		h, info, unsorted, err = readCalls(text, format, name, opts)
		info.Bytes = src.bytes
		return h, info, unsorted, err
	}
	if w, isWhole := wholes[format]; isWhole {
		h, err = w.read(ctx, text, name, opts)
		return h, w.info(format, src.bytes), false, err
	}
	reader, err := newReader(src, text, format, name, opts)
	if err != nil {
		return nil, Info{}, false, err
	}
	h, err = build(reader, opts)
	if info = reader.Info(); reader.audit.fields != nil {
		opts.clock = reader.audit.fields.Clock.Kind()
		opts.timeScale = reader.audit.fields.Clock.Scale()
	}
	if err == nil && h.Untimed {
		info.note("the input has completions but no invocations, so only the order within each process is known")
	}
	return h, info, opts.Order == OrderTime, err
}

// recordFormat returns the format of records that has the syntax of f, or "".
func recordFormat(f Format) Format {
	switch f {
	case JepsenJSON, EtcdJSON, DbcopJSON:
		return CallsJSON
	case JepsenEDN, KVLog:
		return CallsEDN
	case JepsenLog:
		return CallsLog
	}
	if f.hasRecords() {
		return f
	}
	return ""
}

// build makes a history from all events of r. If there are no invocations at
// all, each completion is a whole operation and the history is untimed.
func build(r *Reader, opts *Options) (*history.History, error) {
	b := history.Builder{Name: r.name}
	line := 0
	var unmatched error // about the first event of a client, if it is a completion
	for {
		e, err := r.Read()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, err
		}
		if line == 0 {
			line = e.Line
		}
		switch {
		case e.External:
		case e.Type == history.EventInvoke && unmatched != nil:
			return nil, unmatched
		case e.Type != history.EventInvoke && (unmatched != nil || b.Len() == 0):
			if unmatched == nil {
				unmatched = (&history.Builder{Name: r.name}).Add(e)
			}
			call := e
			if call.Type = history.EventInvoke; call.F == "" && opfield.IsTransaction(e.Value) {
				call.F = "txn"
			}
			if call.F == "" {
				return nil, unmatched
			}
			if err := b.Add(call); err != nil {
				return nil, err
			}
		}
		if err := b.Add(e); err != nil {
			return nil, err
		}
		if opts.MaxOperations > 0 && b.Len() > opts.MaxOperations {
			return nil, tooMany(r.name, e.Line, opts)
		}
	}
	h := b.History()
	h.Untimed = unmatched != nil
	if h.Ignored > 0 && len(h.Operations) == 0 {
		return nil, fail(r.name, line, fmt.Sprintf("expected operations of clients: all %d events are of a nemesis or another non-client process", h.Ignored))
	}
	return h, nil
}

// Open reads the history in the file with the given path, or from standard
// input if the path is -. The path may also be a directory: a run of Jepsen or
// Maelstrom, a report of etcd's robustness tests, or the output of DBCop.
func Open(ctx context.Context, path string, opts Options) (*history.History, Info, error) {
	if path == "-" {
		return Read(ctx, os.Stdin, "stdin", opts)
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, Info{}, err
	}
	defer file.Close() //nolint:errcheck // it was only read
	stat, err := file.Stat()
	if err != nil {
		return nil, Info{}, err
	}
	if stat.IsDir() {
		return openDirectory(ctx, path, &opts)
	}
	opts.size = stat.Size()
	return Read(ctx, file, path, opts)
}
