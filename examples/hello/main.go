// Command hello is the README's first program, for applications: it counts its
// own runs in a key-value store of one node, in the directory data.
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
	store, err := tenet.StartKV(ctx, tenet.Config{
		ID: 1, Dir: "data", Peers: tenet.Peers{1: "localhost:7401"}, // list 3 or 5 to replicate
	})
	if err != nil {
		log.Fatal(err)
	}
	runs, err := kv.In[int](store, "stats/").Update(ctx, "runs", func(n int) (int, error) {
		return n + 1, nil
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("run", runs.Value)
	if err := store.Shutdown(ctx); err != nil {
		log.Fatal(err)
	}
}
