package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/counter"
	single "github.com/tenet-go/tenet/counter/group"
	named "github.com/tenet-go/tenet/counter/named/group"
	"github.com/tenet-go/tenet/machine"
)

func init() {
	roles["counter"] = counterNode
	roles["counters"] = countersNode
	roles["counters-client"] = countersClient
}

// handleCounter serves a counter. Only an update with an unknown outcome is an error.
func handleCounter(path string, add func(context.Context, int64) error, value func(context.Context) (int64, error)) {
	handle(path+"/add", func(ctx context.Context, amount string) (string, error) {
		err := add(ctx, must(strconv.ParseInt(amount, 10, 64)))
		switch {
		case errors.Is(err, named.ErrSoldOut), errors.Is(err, counter.ErrRights):
			return "sold out", nil
		case errors.Is(err, tenet.ErrNotApplied):
			return fmt.Sprint("not applied: ", err), nil
		}
		return "added", err
	})
	handle(path+"/value", func(ctx context.Context, _ string) (string, error) {
		n, err := value(ctx)
		return fmt.Sprint(n), err
	})
}

func counterNode(ctx context.Context) {
	config := parseNode()
	node := must(tenet.StartCounter(ctx, config, single.Config{Bounded: true}))
	next := config.ID%machine.NodeID(len(config.Peers)) + 1
	add := func(ctx context.Context, amount int64) error {
		if err := node.Add(ctx, amount); err != nil {
			return err
		}
		if amount > 0 {
			// The next node sells a part. An error does not change the value.
			_ = node.Give(ctx, next, 1)
		}
		return nil
	}
	handleCounter("/stock", add, node.Value)
	handleHealth(node.Health)
	serve()
	exitOn(tenet.Wait(ctx, node))
}

func countersNode(ctx context.Context) {
	node := must(tenet.StartCounters(ctx, parseNode(), named.Config{}))
	handleNamed(node)
	handleHealth(node.Health)
	serve()
	exitOn(tenet.Wait(ctx, node))
}

func countersClient(ctx context.Context) {
	addresses, config := parseClient()
	handleNamed(must(named.NewClient(named.ClientConfig{Addresses: addresses, TLS: config.TLS})))
	serve()
	<-ctx.Done()
}

type namedCounters interface {
	AddReplicated(context.Context, named.Key, int64) (int64, error)
	Value(context.Context, named.Key) (int64, error)
}

func handleNamed(counters namedCounters) {
	for _, key := range []named.Key{{Name: "views"}, {Name: "stock", Bounded: true}} {
		// AddReplicated needs a confirmation of another node, which may run the other build.
		add := func(ctx context.Context, amount int64) error {
			_, err := counters.AddReplicated(ctx, key, amount)
			return err
		}
		value := func(ctx context.Context) (int64, error) { return counters.Value(ctx, key) }
		handleCounter("/"+key.Name, add, value)
	}
}
