package main

import (
	"cmp"
	"hash/maphash"
	"maps"
	"slices"
	"strconv"

	"github.com/anishathalye/porcupine"
)

// The models specify the same objects as those in Porcupine's tests, with the
// same types of states.

type verb uint8

const (
	get verb = iota
	put
	add
	swap
	getSome
)

type request struct {
	verb      verb
	key, text string
	from, to  int
	elements  []int
}

type response struct {
	number          int
	text            string
	elements        []int
	failed, unknown bool
}

func (r *request) String() string {
	return [...]string{"get", "put", "add", "swap", "get some"}[r.verb]
}

func (r *response) String() string { return cmp.Or(r.text, strconv.Itoa(r.number)) }

var seed = maphash.MakeSeed()

const unset = -1

var register = porcupine.Model{
	Init: func() any { return unset },
	Step: func(state, input, output any) (bool, any) {
		in, out := input.(*request), output.(*response)
		switch {
		case in.verb == put:
			return true, in.to
		case in.verb == get:
			return out.unknown || out.number == state.(int), state
		case in.from == state.(int):
			return !out.failed, in.to
		}
		return out.unknown || out.failed, state
	},
	Hash: func(state any) uint64 { return uint64(state.(int)) },
}

// textAfter returns the value of a key after a put or an append.
func (r *request) textAfter(old string) string {
	if r.verb == add {
		return old + r.text
	}
	return r.text
}

var partitionedKV = porcupine.Model{
	PartitionEvent: func(events []porcupine.Event) [][]porcupine.Event {
		keyOf, byKey := map[int]string{}, map[string][]porcupine.Event{}
		for _, e := range events {
			if in, ok := e.Value.(*request); ok {
				keyOf[e.Id] = in.key
			}
			key := keyOf[e.Id]
			byKey[key] = append(byKey[key], e)
		}
		return slices.Collect(maps.Values(byKey))
	},
	Init: func() any { return "" },
	Step: func(state, input, output any) (bool, any) {
		if in := input.(*request); in.verb != get {
			return true, in.textAfter(state.(string))
		}
		return output.(*response).text == state.(string), state
	},
	Hash: func(state any) uint64 { return maphash.String(seed, state.(string)) },
}

var wholeKV = porcupine.Model{
	Init: func() any { return map[string]string{} },
	Step: func(state, input, output any) (bool, any) {
		store, in := state.(map[string]string), input.(*request)
		if in.verb == get {
			return output.(*response).text == store[in.key], state
		}
		store = maps.Clone(store)
		store[in.key] = in.textAfter(store[in.key])
		return true, store
	},
	Equal: func(a, b any) bool { return maps.Equal(a.(map[string]string), b.(map[string]string)) },
	Hash: func(state any) (sum uint64) {
		for key, text := range state.(map[string]string) {
			sum += maphash.Comparable(seed, [2]string{key, text})
		}
		return sum
	},
}

// set keeps its elements in a sorted slice.
var set = porcupine.Model{
	Init: func() any { return []int{} },
	Step: func(state, input, output any) (bool, any) {
		if in := input.(*request); in.verb == add {
			union := slices.Concat(state.([]int), in.elements)
			slices.Sort(union)
			return true, slices.Compact(union)
		}
		return slices.Equal(state.([]int), output.(*response).elements), state
	},
	Equal: func(a, b any) bool { return slices.Equal(a.([]int), b.([]int)) },
	Hash: func(state any) (sum uint64) {
		for _, e := range state.([]int) {
			sum = 31*sum + uint64(e)
		}
		return sum
	},
}

// lossy is a register of sets whose put stores any subset of its argument.
var lossy = porcupine.NondeterministicModel{
	Init: func() []any { return []any{[]int{}} },
	Step: func(state, input, output any) []any {
		held, in, seen := state.([]int), input.(*request), output.(*response).elements
		if in.verb == put {
			subsets := []any{[]int{}}
			for _, e := range in.elements {
				for _, s := range subsets {
					subsets = append(subsets, append(slices.Clip(s.([]int)), e))
				}
			}
			return subsets
		}
		if in.verb == get && len(seen) != len(held) || slices.ContainsFunc(seen, func(e int) bool { return !slices.Contains(held, e) }) {
			return nil
		}
		return []any{state}
	},
	Equal: set.Equal,
	Hash:  set.Hash,
}
