package group

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/tenet-go/tenet/counter/internal/named"
	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/shortage"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// A request is a named.Call and a timeout, which is 0 for none. A response is a
// value, the set of sentinels that its error matches, and the error's text.

// sentinels are the errors that cross the network. Their order is part of the format.
var sentinels = []error{
	machine.ErrNotApplied, machine.ErrUnknown, context.DeadlineExceeded, admission.ErrOverloaded,
	ErrSoldOut, ErrUnreachable, ErrExpired, ErrLimit, ErrNotMember, shortage.ErrLogFull,
}

func kind(group uint64) string { return fmt.Sprint("counters ", group) }

func encodeRequest(call named.Call, timeout time.Duration) []byte {
	return wire.AppendUint(call.AppendTo(nil), timeout)
}

func decodeRequest(b []byte) (named.Call, time.Duration, error) {
	r := wire.NewReader(b)
	return named.ReadCall(r), time.Duration(r.AtMost("a timeout", math.MaxInt64)), r.End()
}

// handle is the node's rpc.Handler.
func (c *Counters) handle(ctx context.Context, request []byte) ([]byte, error) {
	call, timeout, err := decodeRequest(request)
	if err != nil {
		return encodeResponse(0, outcome.NotApplied(err)), nil
	}
	if timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = c.rt.WithTimeout(ctx, timeout)
		defer cancel()
	}
	return encodeResponse(c.do(ctx, call)), nil
}

func encodeResponse(value int64, err error) []byte {
	b := wire.AppendUint(nil, value)
	if err == nil {
		return b
	}
	var set uint64
	for i, sentinel := range sentinels {
		if errors.Is(err, sentinel) {
			set |= 1 << i
		}
	}
	return wire.AppendString(wire.AppendUint(b, set), err.Error())
}

func decodeResponse(b []byte) (int64, error) {
	r := wire.NewReader(b)
	value := int64(r.Uvarint("a value"))
	var failure error
	if r.More() {
		failure = remoteError{r.Uvarint("a set of errors"), r.String("an error")}
	}
	if err := r.End(); err != nil {
		return 0, outcome.Unknown(err)
	}
	if errors.Is(failure, machine.ErrNotApplied) && !errors.Is(failure, machine.ErrUnknown) {
		return 0, failure
	}
	return value, outcome.Unknown(failure)
}

type remoteError struct {
	set  uint64
	text string
}

func (e remoteError) Error() string { return e.text }

func (e remoteError) Unwrap() (matched []error) {
	for i, sentinel := range sentinels {
		if e.set&(1<<i) != 0 {
			matched = append(matched, sentinel)
		}
	}
	return matched
}
