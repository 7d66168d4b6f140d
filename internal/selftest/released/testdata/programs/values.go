package main

import (
	"context"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/replicated"
)

func init() { roles["values"] = valuesNode }

// An event has the parts that release 7 changes. Echo is only returned, with its last byte
// cut off, which may be a part of a character.
type event struct {
	Name, Echo string
	At         time.Time
}

var events replicated.Typed[event, string]

// calendar is an application of Typed and Value.
type calendar struct{ replicated.Value[[]event] }

func (c *calendar) Apply(_ uint64, command string) string {
	return events.Apply(command, func(e event) (string, error) {
		c.State = append(c.State, event{Name: e.Name, At: e.At})
		return e.Echo[:max(len(e.Echo)-1, 0)], nil
	})
}

var sampleEvents = map[string]event{
	"a time with an offset": {At: time.Date(2027, 1, 10, 12, 0, 0, 0, time.FixedZone("", 3600))},
	"a binary command":      {Name: "caf\xe9"},
	"a binary result":       {Echo: "café"},
}

func valuesNode(ctx context.Context) {
	app := new(calendar)
	node := must(replicated.Start(ctx, app, parseNode()))
	// The response is the result or the error, since both are expected.
	handle("/send", func(ctx context.Context, name string) (string, error) {
		result, err := events.Do(ctx, node, sampleEvents[name])
		if err != nil {
			return err.Error(), nil
		}
		return fmt.Sprintf("%+q", result), nil
	})
	handle("/state", func(ctx context.Context, _ string) (state string, _ error) {
		err := node.Read(ctx, func() {
			for _, e := range app.State {
				state += fmt.Sprintf("%+q %s\n", e.Name, e.At.Format(time.RFC3339))
			}
		})
		return state, err
	})
	handle("/compact", func(context.Context, string) (string, error) { return "", node.Compact() })
	handleStatus(node)
	serve()
	exitOn(node.Wait(ctx))
}
