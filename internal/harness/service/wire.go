package service

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/gob"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"sync"

	"github.com/tenet-go/tenet/machine"
)

// This file carries operations and events across the boundary of a real process,
// as lines of text.

// ErrNoResponse matches the error of a request that a real process has not responded to.
var ErrNoResponse = errors.New("no response from the node's process")

// handler runs an operation whose input and output are encoded.
type handler func(ctx context.Context, node any, in string) (out string, _ error)

var ops = map[string]handler{}

// serving returns the handler of an operation. It is not a method, for the same
// reason as Intercept.
func serving[In, Out any](o Op[In, Out]) handler {
	return func(ctx context.Context, node any, text string) (string, error) {
		var in In
		decode(text, &in)
		out, err := o.at(ctx, node, in)
		return encode(out), err
	}
}

type request struct{ Op, In string }

type response struct {
	Out, Error string
	// Matches has the indexes of the sentinels that the error matches.
	Matches []int
}

type remoteError struct {
	text    string
	matches []error
}

func (e *remoteError) Error() string        { return e.text }
func (e *remoteError) Is(target error) bool { return slices.Contains(e.matches, target) }

func (d *Description) sentinels() []error {
	return append([]error{machine.ErrNotApplied, machine.ErrUnknown, context.Canceled, context.DeadlineExceeded}, d.Errors...)
}

// Send passes an operation to ask, which returns the response of Serve.
func (d *Description) Send(op string, in, out any, ask func(request string) (string, error)) error {
	text, err := ask(encode(request{op, encode(in)}))
	if err != nil {
		return err
	}
	var r response
	decode(text, &r)
	if decode(r.Out, out); r.Error == "" {
		return nil
	}
	remote := &remoteError{text: r.Error}
	for _, i := range r.Matches {
		remote.matches = append(remote.matches, d.sentinels()[i])
	}
	return remote
}

// Serve runs a request of Send at a node.
func (d *Description) Serve(ctx context.Context, node Node, text string) string {
	var q request
	decode(text, &q)
	out, err := ops[q.Op](ctx, node, q.In)
	r := response{Out: out}
	if err != nil {
		r.Error = err.Error()
	}
	for i, sentinel := range d.sentinels() {
		if errors.Is(err, sentinel) {
			r.Matches = append(r.Matches, i)
		}
	}
	return encode(r)
}

type report struct {
	From  machine.NodeID
	Type  int
	Event string
}

// EncodeEvent returns an event as text without a line break.
func (d *Description) EncodeEvent(from machine.NodeID, event any) string {
	i := slices.IndexFunc(d.Events, func(e any) bool { return reflect.TypeOf(e) == reflect.TypeOf(event) })
	if i < 0 {
		panic(fmt.Sprintf("the Events of %s lack %T", d.Name, event))
	}
	return encode(report{from, i, encode(event)})
}

// DecodeEvent is the inverse of EncodeEvent.
func (d *Description) DecodeEvent(text string) (from machine.NodeID, event any) {
	var r report
	decode(text, &r)
	v := reflect.New(reflect.TypeOf(d.Events[r.Type]))
	decode(r.Event, v.Interface())
	return r.From, v.Elem().Interface()
}

// encoding serializes the calls of gob's encoder. It locks each type while it first
// compiles it, so two goroutines deadlock if their types refer to each other.
var encoding sync.Mutex

func encode(v any) string {
	encoding.Lock()
	defer encoding.Unlock()
	var b bytes.Buffer
	must(0, gob.NewEncoder(&b).Encode(v))
	return base64.StdEncoding.EncodeToString(b.Bytes())
}

func decode(text string, v any) {
	must(0, gob.NewDecoder(bytes.NewReader(must(base64.StdEncoding.DecodeString(text)))).Decode(v))
}
