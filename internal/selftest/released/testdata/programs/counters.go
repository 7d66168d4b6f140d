package main

// This program is a node of the counters by name. It must use only the API of
// 81f45b62.

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"log/slog"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/counter/named/group"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

func main() {
	config := replicated.Flags(flag.CommandLine)
	server := flag.String("server", "", "the `address` of the node that the remote client uses")
	flag.Parse()
	config.Logger = slog.Default()
	config.SegmentBytes = 1 << 20
	ctx := lifetime()
	node, err := tenet.StartCounters(ctx, *config, group.Config{})
	exitOn(err)
	remote, err := group.NewClient(group.ClientConfig{Addresses: []string{*server}})
	exitOn(err)
	for path, c := range map[string]client{"/local": {node}, "/remote": {remote}} {
		handle(path+"/add", c.add)
		handle(path+"/value", c.value)
	}
	go serve()
	exitOn(tenet.Wait(ctx, node))
}

type client struct {
	counters interface {
		AddReplicated(context.Context, group.Key, int64) (int64, error)
		Value(context.Context, group.Key) (int64, error)
	}
}

func key(name string) group.Key { return group.Key{Name: name, Bounded: name == "stock"} }

// add takes "NAME AMOUNT". It waits for a second copy, so that a node of the
// other version has to confirm the update.
func (c client) add(ctx context.Context, request string) (string, error) {
	var name string
	var amount int64
	if _, err := fmt.Sscan(request, &name, &amount); err != nil {
		return "", err
	}
	_, err := c.counters.AddReplicated(ctx, key(name), amount)
	switch {
	case errors.Is(err, group.ErrSoldOut):
		return "sold out", nil
	case errors.Is(err, machine.ErrNotApplied):
		log.Print(err)
		return "not applied", nil
	}
	return "added", err
}

func (c client) value(ctx context.Context, name string) (string, error) {
	value, err := c.counters.Value(ctx, key(name))
	return fmt.Sprint(value), err
}
