package lists

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// RecordAppend calls do and records it as an append. An error leaves the
// outcome unknown, unless it matches processtest.ErrNoEffect.
func RecordAppend(c *history.Client, list, element int64, do func() error) error {
	c.Invoke("append", history.Int(list), history.Int(element))
	err := do()
	switch {
	case err == nil:
		c.OK(history.Nil)
	case errors.Is(err, processtest.ErrNoEffect):
		c.Fail(history.Nil)
	default:
		c.Info()
	}
	return err
}

// RecordRead calls read, which returns a list as JSON, and records it.
func RecordRead(c *history.Client, list int64, read func() (string, error)) error {
	c.Invoke("read", history.Int(list), history.Nil)
	response, err := read()
	var elements []int64
	if err == nil {
		err = json.Unmarshal([]byte(response), &elements)
	}
	if err != nil {
		c.Fail(history.Nil) // a read has no effect
		return err
	}
	values := make([]history.Value, len(elements))
	for i, e := range elements {
		values[i] = history.Int(e)
	}
	c.OK(history.List(values...))
	return nil
}

// Unknown returns the number of operations whose outcome is unknown.
func Unknown(h *history.History) (n int) {
	for i := range h.Operations {
		if h.Operations[i].Status == history.Info {
			n++
		}
	}
	return n
}

// Check reports a violation to c if h is not linearizable, even if ctx has
// ended. If the checker cannot decide, Check returns why. It saves h as
// history.edn unless h is linearizable and the run continues.
func Check(ctx context.Context, c *processtest.Cluster, h *history.History) (undecided string, err error) {
	m, err := model.New("list", model.Options{})
	if err != nil {
		return "", err
	}
	v, err := linearizability.Check(context.WithoutCancel(ctx), m, h, linearizability.Options{Timeout: time.Minute})
	if err != nil || v.Outcome == engine.Valid && ctx.Err() == nil {
		return "", err
	}
	switch {
	case v.Outcome == engine.Undecided:
		undecided = v.Why
		c.Keep()
	case v.Outcome == engine.Invalid && v.Explanation != nil:
		c.Violate("the client history is not linearizable: %s", v.Explanation.Sentence)
	case v.Outcome == engine.Invalid:
		c.Violate("the client history is not linearizable")
	}
	_, err = faultrun.SaveHistory(c, "history.edn", h)
	return undecided, err
}
