package counter_test

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/counter"
)

// Two replicas count while they are partitioned.
func Example() {
	a := counter.New(counter.Replica{Node: 1, Incarnation: 3})
	b := counter.New(counter.Replica{Node: 2, Incarnation: 1})
	for _, err := range []error{a.Add(5), a.Add(-2), b.Add(10)} {
		if err != nil {
			fmt.Println(err)
		}
	}
	toB := a.Delta().AppendTo(nil) // bytes for the network

	delta, err := counter.DecodeDelta(toB)
	if err != nil {
		fmt.Println(err)
	}
	if err := b.Merge(delta); err != nil {
		fmt.Println(err)
	}
	if err := a.Merge(b.Delta()); err != nil {
		fmt.Println(err)
	}
	fmt.Println(a.Value())
	fmt.Println(b.Value())
	// Output:
	// 13 <nil>
	// 13 <nil>
}

// After a long absence, a digest shows what a replica has missed.
func ExampleCounter_Missing() {
	a, away := counter.New(counter.Replica{Node: 1}), counter.New(counter.Replica{Node: 2})
	for range 1000 {
		if err := a.Add(1); err != nil {
			fmt.Println(err)
		}
		a.Delta() // is lost
	}
	missing := a.Missing(away.Digest())
	fmt.Println(missing)
	if err := away.Merge(missing); err != nil {
		fmt.Println(err)
	}
	fmt.Println(a.Missing(away.Digest()).Empty())
	// Output:
	// delta of counter [1: 1000, version 1000]
	// true
}

// Ten seats, which two replicas sell without coordination.
func ExampleBounded() {
	a := counter.New(counter.Replica{Node: 1}, counter.Bounded())
	b := counter.New(counter.Replica{Node: 2}, counter.Bounded())
	fmt.Println(a.Add(10), a.Give(b.Replica(), 4), b.Merge(a.Delta()))

	sold := 0
	for _, replica := range []*counter.Counter{a, b} {
		for !errors.Is(replica.Add(-1), counter.ErrRights) {
			sold++
		}
	}
	fmt.Println(sold, "seats are sold")
	// Output:
	// <nil> <nil> <nil>
	// 10 seats are sold
}

// A process ends, and the next one of the same node takes over what it has
// counted.
func ExampleCounter_Retire() {
	first, other := counter.New(counter.Replica{Node: 1, Incarnation: 1}), counter.New(counter.Replica{Node: 2})
	second := counter.Replica{Node: 1, Incarnation: 2}
	fmt.Println(first.Add(7), first.Retire(second), other.Merge(first.Delta()))

	next := counter.New(second)
	fmt.Println(next.Merge(other.Missing(next.Digest())))
	fmt.Println(next.Missing(counter.Digest{}))
	// Output:
	// <nil> <nil> <nil>
	// <nil>
	// delta of counter [1.2: 7, version 1, with those of [1.1]]
}

// A process saves its state, and continues from it with the rights that it had.
func ExampleRestore() {
	seats := counter.New(counter.Replica{Node: 1}, counter.Bounded())
	fmt.Println(seats.Add(10))
	file := seats.Missing(counter.Digest{}).AppendTo(nil) // is written before anything is sent

	state, err := counter.DecodeDelta(file)
	if err != nil {
		fmt.Println(err)
	}
	again, err := counter.Restore(counter.Replica{Node: 1}, state, counter.Bounded())
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(again.Rights())
	// Output:
	// <nil>
	// 10
}
