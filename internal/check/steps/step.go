package steps

import (
	"fmt"
	"slices"
)

// Kind is what a step does. Simpler kinds come first.
type Kind uint8

// The kinds of steps.
const (
	Settle Kind = iota
	Serve
	Request
	RequestAt
	Elect
	Exchange
	Advance
	AwaitResult
	Fire
	Tick
	Heal
	Isolate
	FallBehind
	Partition
	Delay
	Redeliver
	Stall
	Restart
	CrashBeforeSync

	// Decode returns none of the following kinds.

	Wait
	Stop
	BreakLink
	Jam
	Load
	SlowDown
	SplitBrain
	Burst
	Backlog
)

// kinds describes each kind. The weights add up to AllCodes. They are part of the
// encoding: changing one changes the meaning of saved inputs.
var kinds = [...]struct {
	name   string
	weight int
	do     func(*run, Step)
}{
	Settle:          {"deliver until quiet", 3, (*run).settle},
	Serve:           {"send a request, and deliver until quiet", 5, (*run).serve},
	Request:         {"send a request", 7, (*run).request},
	RequestAt:       {"send a request to any node", 3, (*run).requestAt},
	Elect:           {"elect a node", 12, (*run).elect},
	Exchange:        {"let the leader talk to one node", 5, (*run).exchange},
	Advance:         {"let a few events happen", 3, (*run).advance},
	AwaitResult:     {"deliver until the next result", 3, (*run).awaitResult},
	Fire:            {"fire a timer", 4, (*run).fire},
	Tick:            {"advance the clocks", 2, (*run).tick},
	Heal:            {"heal the network and the disks", 3, (*run).repair},
	Isolate:         {"isolate a node", 2, (*run).isolate},
	FallBehind:      {"let a node fall behind", 2, (*run).fallBehind},
	Partition:       {"move a node across the partition", 1, (*run).partition},
	Delay:           {"hold back the messages in flight", 1, (*run).delay},
	Redeliver:       {"deliver old messages", 3, (*run).redeliver},
	Stall:           {"stall a disk", 1, (*run).stall},
	Restart:         {"crash and restart a node", 2, (*run).restart},
	CrashBeforeSync: {"crash a node before its next sync", 2, (*run).crashBeforeSync},
	Wait:            {"let timeouts pass", 4, (*run).wait},
	Stop:            {"crash a node, and leave it down", 2, (*run).stop},
	BreakLink:       {"break a link", 2, (*run).breakLink},
	Jam:             {"stall a disk, and leave it stalled", 1, (*run).jam},
	Load:            {"serve several requests", 3, (*run).load},
	SlowDown:        {"let single messages arrive late from now on", 1, (*run).slowDown},
	SplitBrain:      {"split the network, and ask both sides", 3, (*run).splitBrain},
	Burst:           {"send several requests at once", 3, (*run).burst},
	Backlog:         {"let a node catch up while its backlog arrives", 2, (*run).backlog},
}

func (k Kind) String() string { return kinds[k].name }

// The numbers of values of the parts of a step. The codes from Codes to AllCodes
// are those that Decode does not use.
const (
	Codes    = 64
	AllCodes = 85
	Nodes    = 12
	Variants = 16
)

// KindOf returns the kind for a number below AllCodes. Useful kinds have more numbers.
func KindOf(code int) Kind { return byCode[code] }

var byCode = func() (all [AllCodes]Kind) {
	var list []Kind
	for k := range kinds {
		list = append(list, slices.Repeat([]Kind{Kind(k)}, kinds[k].weight)...)
	}
	// Generators prefer the lowest and highest numbers, so spread the kinds.
	const stride = 25
	for code := range Codes {
		all[code] = list[code*stride%Codes]
	}
	copy(all[Codes:], list[Codes:])
	return all
}()

// Step is one step of a run.
type Step struct {
	Kind Kind
	// Node selects a node, counted from the leader. Some kinds skip the leader, or
	// use Node as a second variant.
	Node int
	// Variant selects a request, a timer, a message or an amount.
	Variant int
}

// GoString is how rapid prints a step.
func (s Step) GoString() string {
	return fmt.Sprintf("%v (node choice %d, variant %d)", s.Kind, s.Node, s.Variant)
}
