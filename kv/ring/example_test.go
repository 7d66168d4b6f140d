package ring_test

import (
	"fmt"
	"log"

	"github.com/tenet-go/tenet/kv/ring"
)

// Six nodes in three zones keep each key three times, once in each zone.
func Example() {
	r, err := ring.New(ring.Config{Nodes: []ring.Node{
		{ID: 1, Zone: "east"}, {ID: 2, Zone: "east"},
		{ID: 3, Zone: "west"}, {ID: 4, Zone: "west"},
		{ID: 5, Zone: "north"}, {ID: 6, Zone: "north"},
	}})
	if err != nil {
		log.Fatal(err)
	}
	p := r.Partition("carts/17")
	fmt.Println("partition", p, "of", r.Partitions())
	fmt.Println("owners", r.Owners(p))
	fmt.Println("fallbacks", r.Fallbacks(p))
	// Output:
	// partition 177 of 256
	// owners [2 5 4]
	// fallbacks [6 3 1]
}
