package plain

import (
	"cmp"
	"fmt"
	"hash/maphash"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/internal/reflected"
	"github.com/tenet-go/tenet/machine"
)

// Go reverses the order of a map with two entries in one iteration of eight,
// so 128 runs miss that with a probability of 4 in 100 million. That is too
// slow for every step of a large system.
const (
	thoroughRuns  = 128
	thoroughSteps = 200 // of each kind
	otherRuns     = 3
)

// determinism repeats the steps of a search, and compares their outcomes.
type determinism struct {
	protocol machine.Protocol
	seed     maphash.Seed

	mu     sync.Mutex
	seen   map[uint64]bool // fingerprints of a node and an event
	counts map[stepKind]int
	err    error
}

// stepKind groups steps that probably run the same code.
type stepKind struct {
	event   explore.EventKind
	message reflect.Type
	action  machine.Action
	sends   int
}

// testDeterminism returns a copy of the system that tests each step before a
// search takes it. Once a step has failed the test, no event is enabled.
func testDeterminism(system *explore.System) (*explore.System, *determinism) {
	d := &determinism{protocol: system.Protocol, seed: maphash.MakeSeed(), seen: map[uint64]bool{}, counts: map[stepKind]int{}}
	testStarts := sync.OnceFunc(func() { // once the search has validated the system
		_, starts := system.Initial()
		for _, start := range starts {
			d.test(start.Before, start.Event)
		}
	})
	tested := *system
	tested.Guard = func(n *explore.Node, e explore.Event) bool {
		testStarts()
		return system.Allows(n, e) && d.test(n, e)
	}
	return &tested, d
}

// test reports whether this step and all earlier ones were deterministic.
func (d *determinism) test(n *explore.Node, e explore.Event) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	key := append(n.AppendTo(nil), e.String()...)
	if m := e.Envelope.Message; m != nil {
		key = m.AppendTo(key) // its text may omit fields
	}
	if hash := maphash.Bytes(d.seed, key); d.err == nil && !d.seen[hash] {
		d.seen[hash] = true
		d.err = d.repeat(n, e)
	}
	return d.err == nil
}

func (d *determinism) repeat(n *explore.Node, e explore.Event) error {
	first := n.Step(d.protocol, e)
	kind, runs := kindOf(e, first), otherRuns
	if d.counts[kind]++; d.counts[kind] <= thoroughSteps {
		runs = thoroughRuns
	}
	want := outcome(first)
	for range runs - 1 {
		if again := n.Step(d.protocol, e); !slices.Equal(outcome(again), want) {
			return fmt.Errorf("the protocol is nondeterministic: %q has two outcomes\n  before: %s\n  first:  %s\n  second: %s\n"+
				"Sort the keys of a map before ranging over it, and use no clocks, random numbers, goroutines or mutable global variables",
				e, describeNode(n), describeStep(first), describeStep(again))
		}
	}
	return nil
}

func kindOf(e explore.Event, s *explore.Step) stepKind {
	kind := stepKind{event: e.Kind, message: reflect.TypeOf(e.Envelope.Message)}
	if m, ok := e.Envelope.Message.(message); ok {
		kind.message = reflect.TypeOf(m.value)
	}
	if s != nil {
		kind.action, kind.sends = s.Action, len(s.Sends)
	}
	return kind
}

// outcome encodes what the rest of the system can observe of a step. That
// includes the order of messages only where the network preserves it.
func outcome(s *explore.Step) []string {
	switch {
	case s == nil:
		return nil
	case s.Err != nil:
		return []string{"error"}
	}
	var parts []string
	for _, m := range slices.SortedStableFunc(slices.Values(s.Sends), func(a, b explore.Envelope) int { return cmp.Compare(a.To, b.To) }) {
		parts = append(parts, string(m.Message.AppendTo(fmt.Appendf(nil, "send %d ", m.To))))
	}
	if s.Before.Network != explore.Ordered {
		slices.Sort(parts)
	}
	for _, r := range slices.SortedStableFunc(slices.Values(s.Replies), func(a, b machine.Reply) int { return cmp.Compare(a.ID, b.ID) }) {
		parts = append(parts, string(r.Result.AppendTo(fmt.Appendf(nil, "reply %d ", r.ID))))
	}
	for _, a := range s.Applies {
		parts = append(parts, string(a.Command.AppendTo([]byte("apply "))))
	}
	return append(parts, string(s.After.AppendTo(nil)))
}

func describeNode(n *explore.Node) string {
	if !n.Up() {
		return "down"
	}
	return fmt.Sprintf("{%s}, timers %v", strings.Join(reflected.Describe(n.Innermost()), ", "), n.Timers)
}

func describeStep(s *explore.Step) string {
	switch {
	case s == nil:
		return "no change"
	case s.Err != nil:
		return s.Err.Error()
	}
	parts := []string{describeNode(s.After)}
	for _, m := range s.Sends {
		parts = append(parts, fmt.Sprintf("sends %v to %d", m.Message, m.To))
	}
	for _, r := range s.Replies {
		parts = append(parts, fmt.Sprintf("replies %v", r.Result))
	}
	for _, a := range s.Applies {
		parts = append(parts, fmt.Sprintf("applies %v", a.Command))
	}
	return strings.Join(parts, ", ")
}
