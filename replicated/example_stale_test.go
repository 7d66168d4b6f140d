package replicated_test

import (
	"context"
	"fmt"
	"log"
)

// The loop sees each change of this node's state, without polling.
func ExampleNode_WaitForChange() {
	ctx := context.Background()
	app := new(adder)
	node := startInMemory(ctx, app)
	defer func() { _ = node.Close(ctx) }()
	go func() {
		for range 3 {
			_, _ = node.Do(ctx, "5")
		}
	}()

	var total int
	for {
		index, err := node.ReadStale(ctx, func() { total = app.State })
		if err != nil {
			log.Panic(err)
		}
		if total >= 15 {
			break
		}
		err = node.WaitForChange(ctx, index)
		if err != nil {
			log.Panic(err)
		}
	}
	fmt.Println(total)
	// Output: 15
}
