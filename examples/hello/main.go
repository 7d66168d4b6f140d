// Command hello is the README's first program, for applications: three nodes
// replicate a key, and it survives the loss of one. Their data directories are
// in the current directory.
package main

import (
	"context"
	"fmt"
	"log"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/kv"
)

func main() {
	ctx := context.Background()
	peers := tenet.Peers{1: "localhost:7401", 2: "localhost:7402", 3: "localhost:7403"}
	var nodes []*tenet.KV
	for id := range peers { // in production, each node has its own machine
		node, err := tenet.StartKV(ctx, tenet.Config{ID: id, Dir: fmt.Sprint("data-", id), Peers: peers})
		check(err)
		nodes = append(nodes, node)
	}

	_, err := kv.In[string](nodes[0], "greetings/").Put(ctx, "en", "hello")
	check(err)
	check(nodes[0].Shutdown(ctx)) // the other two are a majority

	greeting, err := kv.In[string](nodes[1], "greetings/").Get(ctx, "en")
	check(err)
	fmt.Println(greeting.Value) // hello
	check(nodes[1].Shutdown(ctx))
	check(nodes[2].Shutdown(ctx))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
