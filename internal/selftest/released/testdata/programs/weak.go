package main

import (
	"context"
	"strings"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/kv"
	causal "github.com/tenet-go/tenet/kv/causal/group"
	eventual "github.com/tenet-go/tenet/kv/eventual/group"
)

func init() {
	roles["causal"] = causalNode
	roles["eventual"] = eventualNode
}

func causalNode(ctx context.Context) {
	node := must(tenet.StartCausal(ctx, parseNode(), causal.Config{}))
	handleWeak("/causal", node)
	handleHealth(node.Health)
	serve()
	exitOn(tenet.Wait(ctx, node))
}

func eventualNode(ctx context.Context) {
	node := must(tenet.StartEventual(ctx, parseNode(), eventual.Config{}))
	handleWeak("/eventual", node)
	handleHealth(node.Health)
	serve()
	exitOn(tenet.Wait(ctx, node))
}

// handleWeak serves keys that are their own values.
func handleWeak(path string, store kv.Weak) {
	// A write without a context replaces nothing, so a doubled one leaves two values.
	handle(path+"/put", func(ctx context.Context, key string) (string, error) {
		return "", store.Write(ctx, kv.Write{Key: key, Value: key})
	})
	handle(path+"/get", func(ctx context.Context, key string) (string, error) {
		siblings, err := store.Read(ctx, key)
		return strings.Join(siblings.Values, " "), err
	})
	handle(path+"/keys", func(ctx context.Context, _ string) (string, error) {
		keys, err := store.Keys(ctx, "")
		return strings.Join(keys, " "), err
	})
}
