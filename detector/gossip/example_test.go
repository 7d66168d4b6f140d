package gossip_test

import (
	"context"
	"fmt"
	"log"

	"github.com/tenet-go/tenet/detector/gossip"
)

// A second member joins through the first.
func Example() {
	ctx := context.Background()

	config := gossip.Config{Name: "a", Listen: "127.0.0.1:0"}
	a, err := gossip.Start(config)
	if err != nil {
		log.Panic(err)
	}

	// A member joins through any running member, usually on another host.
	config.Name = "b"
	config.Seeds = []string{a.Self().Addr}
	b, err := gossip.Start(config)
	if err != nil {
		log.Panic(err)
	}

	// Events reports each member that joins, leaves or fails.
	for event := range a.Events(ctx) {
		if event.Name == "b" {
			fmt.Println(event.Name, event.Change) // b joined
			break
		}
	}
	err = b.Shutdown(ctx)
	if err != nil {
		log.Panic(err)
	}
	err = a.Shutdown(ctx)
	if err != nil {
		log.Panic(err)
	}
	// Output: b joined
}

// A member starts without seeds, and gets them from service discovery later.
func ExampleNode_SetSeeds() {
	ctx := context.Background()
	a, err := gossip.Start(gossip.Config{Name: "a", Listen: "127.0.0.1:0"})
	if err != nil {
		log.Panic(err)
	}
	b, err := gossip.Start(gossip.Config{Name: "b", Listen: "127.0.0.1:0"})
	if err != nil {
		log.Panic(err)
	}

	// Call SetSeeds whenever the list changes.
	err = b.SetSeeds(a.Self().Addr)
	if err != nil {
		log.Panic(err)
	}

	// The member joins in the background. Join waits for the result.
	reached, err := b.Join(ctx)
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(reached, "seed,", len(b.Members()), "members")

	err = b.Shutdown(ctx)
	if err != nil {
		log.Panic(err)
	}
	err = a.Shutdown(ctx)
	if err != nil {
		log.Panic(err)
	}
	// Output: 1 seed, 2 members
}
