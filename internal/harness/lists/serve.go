package lists

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
)

// Count is the number of lists. They are numbered from 1.
const Count = 4

// The verbs of requests.
const (
	Read   = "read"
	Append = "append"
	forget = "forget" // makes the list empty
)

// Request returns a request: a verb, the number of a list, and a number such as
// the element to append.
func Request(verb string, which int, number int64) string {
	return fmt.Sprintf("%s %d %d", verb, which, number)
}

// Parse is the inverse of Request.
func Parse(request string) (verb string, which int, number int64, err error) {
	if _, err := fmt.Sscan(request, &verb, &which, &number); err != nil || which < 1 || which > Count {
		return "", 0, 0, fmt.Errorf("%w: %q is not a request", processtest.ErrNoEffect, request)
	}
	return verb, which, number, nil
}

// List is a list at one node. Once an update has returned nil, no earlier
// update at that node may take effect.
type List interface {
	Read(ctx context.Context) ([]int64, error)
	Update(ctx context.Context, f func(old []int64) ([]int64, error)) error
}

// Serve serves a request of the workload. An error of the list that does not
// match unknown means that the request has no effect.
func Serve(ctx context.Context, l List, verb string, element int64, unknown error) (string, error) {
	var list []int64
	var err error
	switch verb {
	case Read:
		list, err = l.Read(ctx)
	case Append:
		err = l.Update(ctx, func(old []int64) ([]int64, error) { return append(old, element), nil })
	case forget:
		err = l.Update(ctx, func([]int64) ([]int64, error) { return nil, nil })
	default:
		err = fmt.Errorf("unknown verb %q", verb)
	}
	if err != nil {
		if !errors.Is(err, unknown) {
			err = faultrun.NoEffect(err)
		}
		return "", err
	}
	b, err := json.Marshal(list)
	return string(b), err
}
