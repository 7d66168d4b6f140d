package replicated

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/tenet-go/tenet/internal/codec"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/typedresult"
	"github.com/tenet-go/tenet/internal/undecoded"
	"github.com/tenet-go/tenet/rsm"
)

// Codec converts between values of type T and strings. Encode must be
// deterministic. It has the same methods as kv.Codec.
type Codec[T any] interface {
	Encode(value T) (string, error)
	Decode(s string) (T, error)
}

// Doer is a [Node], a [Client] or a [Term].
type Doer interface {
	Do(ctx context.Context, command string) (string, error)
	DoVersion(ctx context.Context, version uint64, command string) (string, error)
}

// Typed describes an application's commands of type C and their results of type
// R, or its queries and their results. Callers and the application use the same
// value. The zero value encodes both types as JSON. A value arrives as it was sent, or
// the call fails: see [docs/build/values.md].
//
// [docs/build/values.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/values.md
type Typed[C, R any] struct {
	// Commands and Results replace JSON. By default, a command with an unknown
	// field is undecodable, because ignoring the field would change its meaning.
	// Unknown fields of a result are ignored.
	Commands Codec[C]
	Results  Codec[R]
	// Errors are the application's sentinel errors, which errors.Is finds in a
	// caller's [RejectedError]. Their texts identify them, and must differ.
	Errors []error
	// Version, if not nil, returns the application version that a command
	// requires of all members. See [Node.DoVersion].
	Version func(C) uint64
	// Former decodes the commands of earlier builds, so that a field can be removed,
	// renamed or retyped. Apply tries these decoders in order if Commands fails. See
	// [FromJSON].
	Former []Decoder[C]
}

// Decoder decodes a command that an earlier build has encoded. It must be deterministic,
// and must fail for any other encoding. See Typed.Former.
type Decoder[C any] func(encoded string) (C, error)

// FromJSON returns a Decoder for commands of the former type F, which were encoded with
// the default codec. convert returns the command that has the same effect today.
func FromJSON[F, C any](convert func(F) C) Decoder[C] {
	return func(encoded string) (none C, _ error) {
		former, err := codec.Decode[F](encoded, codec.Command)
		if err != nil {
			return none, err
		}
		return convert(former), nil
	}
}

// RejectedError is an error that the application returned as the result of a
// command or query. It matches neither ErrNotApplied nor ErrUnknown.
type RejectedError struct {
	// Message is the text of the error. Replicas do not compare it, so a new build
	// may change it.
	Message string
	// Err is the first of Typed.Errors that the error matched, or nil.
	Err error
}

func (e *RejectedError) Error() string { return e.Message }
func (e *RejectedError) Unwrap() error { return e.Err }

// ErrUndecodable means that the application could not decode a command or
// query, which therefore had no effect. The error also matches ErrNotApplied.
// It fails one call, whereas an [UndecodableError] stops the node.
var ErrUndecodable = errors.New("the application cannot decode the command: check that it has the caller's type and codec, and set Typed.Version for new commands")

// The first byte of a result.
const (
	resultValue       = typedresult.Value
	resultRejected    = typedresult.Rejected
	resultUnencodable = typedresult.Unencodable
)

// Do applies a command at to, and returns its result. An error is either a
// [*RejectedError], or matches one of ErrNotApplied and ErrUnknown.
func (t Typed[C, R]) Do(ctx context.Context, to Doer, command C) (R, error) {
	return t.call(command, func(encoded string) (string, error) {
		if t.Version != nil {
			if version := t.Version(command); version > 0 {
				return to.DoVersion(ctx, version, encoded)
			}
		}
		return to.Do(ctx, encoded)
	})
}

// Query runs a linearizable query. See [Client.Query].
func (t Typed[C, R]) Query(ctx context.Context, client *Client, query C) (R, error) {
	return t.call(query, func(encoded string) (string, error) { return client.Query(ctx, encoded) })
}

func (t Typed[C, R]) call(command C, send func(string) (string, error)) (none R, _ error) {
	encoded, err := t.Encode(command)
	if err != nil {
		return none, err
	}
	return t.decode(send(encoded))
}

// Encode returns the command that Do would send. Use it where a test takes commands as
// strings, as replicatedtest.Simulation does.
func (t Typed[C, R]) Encode(command C) (string, error) {
	encoded, err := t.commands().Encode(command)
	if err != nil {
		return "", fmt.Errorf("replicated: cannot encode the command: %w", outcome.NotApplied(err))
	}
	return encoded, nil
}

// Decode returns what Do would return for a result of Apply.
func (t Typed[C, R]) Decode(result string) (R, error) { return t.decode(result, nil) }

// decode converts what an untyped call has returned.
func (t Typed[C, R]) decode(result string, err error) (none R, _ error) {
	if err != nil {
		return none, err
	}
	result = typedresult.Current(result)
	switch tag := result[:min(len(result), 1)]; {
	case tag == resultValue:
		var value R
		if value, err = t.results().Decode(result[1:]); err == nil {
			return value, nil
		}
	case tag == resultRejected:
		if quoted, invalid := strconv.QuotedPrefix(result[1:]); invalid == nil {
			rejected := &RejectedError{Message: result[1+len(quoted):]}
			text, _ := strconv.Unquote(quoted) // QuotedPrefix has checked it
			rejected.Err = t.sentinel(func(e error) bool { return e.Error() == text })
			return none, rejected
		}
	case undecoded.WithoutComplaint(result) == undecoded.Result:
		return none, fmt.Errorf("replicated: %w", outcome.NotApplied(ErrUndecodable))
	case result == resultUnencodable:
		err = errors.New("the application could not encode it")
	case tag == resultUnencodable:
		err = fmt.Errorf("the application could not encode it: %s", result[1:])
	}
	if err == nil {
		err = fmt.Errorf("it begins with %.20q, expected a result of Typed.Apply", result)
	}
	return none, fmt.Errorf("replicated: the command was executed, but its result is unreadable: %w", outcome.Unknown(err))
}

// Apply implements the application's Apply or Query method. It decodes the
// command, calls f, and encodes the result or error. If the command cannot be
// decoded, f is not called, and the caller gets ErrUndecodable. If an earlier
// build has executed that command, the node stops: see [UndecodableError]. For
// that, the application must return the result unchanged.
//
// A replay leaves out a command that could not be decoded at first, even in a build
// that can decode it, because its caller got ErrUndecodable. So change the state only
// within f.
//
// If the application returns the result unchanged, replicas and replays compare
// JSON without the order of its fields, and a rejection only by the first of
// Errors that it matches.
func (t Typed[C, R]) Apply(command string, f func(C) (R, error)) string {
	c, err := t.decodeCommand(command)
	if err != nil {
		return undecoded.Because(err.Error())
	}
	value, err := f(c)
	if err != nil {
		text := ""
		if sentinel := t.matching(err); sentinel != nil {
			text = sentinel.Error()
		}
		return resultRejected + strconv.QuoteToASCII(text) + err.Error()
	}
	return t.encodeResult(value)
}

func (t Typed[C, R]) encodeResult(value R) string {
	results := t.results()
	encoded, err := results.Encode(value)
	_, isDefault := results.(defaultCodec[R])
	switch {
	case err != nil && !isDefault:
		return resultUnencodable // the error's text may differ between builds
	case err != nil:
		return typedresult.Revised(resultOfRelease7(value), resultUnencodable+err.Error())
	case isDefault && codec.IsMarked(encoded):
		return typedresult.Revised(resultOfRelease7(value), resultValue+encoded)
	default:
		return resultValue + encoded
	}
}

// decodeCommand returns the error of the current codec if no decoder accepts the command.
func (t Typed[C, R]) decodeCommand(command string) (C, error) {
	c, err := t.commands().Decode(command)
	if err == nil {
		return c, nil
	}
	for _, decode := range t.Former {
		if converted, failure := decode(command); failure == nil {
			return converted, nil
		}
	}
	return c, err
}

// ApplyBatch implements [rsm.Batcher]. It is like [Typed.Apply] for each
// command, except that an error of f is a result only if it matches one of
// Errors or is a [*RejectedError]. Any other error is a local failure, such as a
// disk error: ApplyBatch returns it, which stops the node.
func (t Typed[C, R]) ApplyBatch(batch []rsm.Call, f func(index uint64, command C) (R, error)) error {
	for i := range batch {
		var failure error
		batch[i].Result = t.Apply(batch[i].Command, func(c C) (value R, _ error) {
			value, failure = f(batch[i].Index, c)
			return value, failure
		})
		if _, rejected := errors.AsType[*RejectedError](failure); failure != nil && !rejected && t.matching(failure) == nil {
			return failure
		}
	}
	return nil
}

// matching returns the first of Errors that err matches, or nil.
func (t Typed[C, R]) matching(err error) error {
	return t.sentinel(func(e error) bool { return errors.Is(err, e) })
}

func (t Typed[C, R]) sentinel(is func(error) bool) error {
	for _, e := range t.Errors {
		if e != nil && is(e) {
			return e
		}
	}
	return nil
}

// keyCodec is kv.JSON, which a user may have chosen to ignore unknown fields.
type keyCodec interface{ IsDefault(private.Key, any) bool }

func isKeyCodec(c any) bool {
	key, ok := c.(keyCodec)
	return ok && key.IsDefault(private.Key{}, c)
}

func (t Typed[C, R]) commands() Codec[C] {
	switch {
	case t.Commands == nil:
		return defaultCodec[C]{codec.Command}
	case isKeyCodec(t.Commands):
		return defaultCodec[C]{codec.LenientCommand}
	default:
		return t.Commands
	}
}

func (t Typed[C, R]) results() Codec[R] {
	if t.Results == nil || isKeyCodec(t.Results) {
		return defaultCodec[R]{codec.Result}
	}
	return t.Results
}

type defaultCodec[T any] struct{ use codec.Use }

func (c defaultCodec[T]) Encode(value T) (string, error) { return codec.Encode(value, c.use) }
func (c defaultCodec[T]) Decode(s string) (T, error)     { return codec.Decode[T](s, c.use) }
