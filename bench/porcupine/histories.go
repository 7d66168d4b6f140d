package main

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"

	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/generate"
	"github.com/tenet-go/tenet/linearizability/history"
)

func allRows() ([]row, error) {
	module, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/anishathalye/porcupine").Output()
	if err != nil {
		return nil, fmt.Errorf("finding Porcupine in the module cache: %w", err)
	}
	data := filepath.Join(strings.TrimSpace(string(module)), "test_data")
	jepsen, err := jepsenRows(data)
	if err != nil {
		return nil, err
	}
	kv, err := kvRows(data)
	if err != nil {
		return nil, err
	}
	long, err := longRows()
	return slices.Concat(tinyRows(), jepsen, kv, long), err
}

// tinyRows have one write, and two reads in sequence while it runs.
func tinyRows() []row {
	during := func(write, read request, first, second response) []sample {
		return []sample{{ops: []porcupine.Operation{
			{Input: &write, Output: &response{}, Call: 1, Return: 6},
			{ClientId: 1, Input: &read, Output: &first, Call: 2, Return: 3},
			{ClientId: 2, Input: &request{}, Output: &second, Call: 4, Return: 5},
		}}}
	}
	write, before, after := request{verb: put, to: 7}, response{number: unset}, response{number: 7}
	insert, empty, one := request{verb: add, elements: []int{7}}, response{}, response{elements: []int{7}}
	store := request{verb: put, elements: []int{5, 6, 7, 8}}
	return []row{
		{"register, 3 operations", register, true, during(write, request{}, before, after)},
		{"register, 3 operations, violation", register, false, during(write, request{}, after, before)},
		{"set, 3 operations", set, true, during(insert, request{}, empty, one)},
		{"set, 3 operations, violation", set, false, during(insert, request{}, one, empty)},
		{"nondeterministic, 3 operations", lossy.ToModel(), true, during(store, request{verb: getSome}, one, one)},
		{"nondeterministic, 3 operations, violation", lossy.ToModel(), false, during(store, request{verb: getSome}, one, empty)},
	}
}

func jepsenRows(data string) ([]row, error) {
	paths, err := filepath.Glob(filepath.Join(data, "jepsen", "*.log"))
	if err != nil || len(paths) == 0 {
		return nil, fmt.Errorf("no Jepsen logs in %s", data)
	}
	byVerdict := map[bool][]sample{}
	for _, path := range paths {
		if filepath.Base(path) == "etcd_095.log" { // it has no operations
			continue
		}
		s, err := load(path)
		if err != nil {
			return nil, err
		}
		valid := porcupine.CheckEvents(register, s.events)
		byVerdict[valid] = append(byVerdict[valid], s)
	}
	return []row{
		{fmt.Sprintf("Jepsen's etcd logs, %d valid", len(byVerdict[true])), register, true, byVerdict[true]},
		{fmt.Sprintf("Jepsen's etcd logs, %d violations", len(byVerdict[false])), register, false, byVerdict[false]},
	}, nil
}

func kvRows(data string) (rows []row, err error) {
	for _, name := range []string{"c01-ok", "c01-bad", "c10-ok", "c10-bad", "c50-ok", "c50-bad"} {
		s, err := load(filepath.Join(data, "kv", name+".txt"))
		if err != nil {
			return nil, err
		}
		valid := strings.HasSuffix(name, "ok")
		rows = append(rows, row{"kv " + name, partitionedKV, valid, []sample{s}})
		if strings.HasPrefix(name, "c01") || strings.HasPrefix(name, "c10") && *slow {
			rows = append(rows, row{"kv " + name + ", no partitions", wholeKV, valid, []sample{s}})
		}
	}
	return rows, nil
}

func longRows() (rows []row, err error) {
	for _, n := range []int{1000, 20_000} {
		h, err := generate.Random(rand.New(rand.NewPCG(1, 1)), "register", generate.Options{Operations: n, Clients: 4})
		if err != nil {
			return nil, err
		}
		ops, name := operations(h), fmt.Sprintf("register, %d operations of 4 clients", n)
		stale := slices.Clone(ops)
		stale[n-1].Input, stale[n-1].Output = &request{}, &response{number: unset}
		rows = append(rows, row{name, register, true, []sample{{ops: ops}}}, row{name + ", violation", register, false, []sample{{ops: stale}}})
	}
	return rows, nil
}

// load reads a file as events, as Porcupine's tests do.
func load(path string) (sample, error) {
	h, _, err := format.Open(context.Background(), path, format.Options{})
	if err != nil {
		return sample{}, err
	}
	ops := operations(h)
	var events []porcupine.Event
	for id, op := range ops {
		events = append(events,
			porcupine.Event{ClientId: op.ClientId, Kind: porcupine.CallEvent, Id: id, Value: op.Input},
			porcupine.Event{ClientId: op.ClientId, Kind: porcupine.ReturnEvent, Id: id, Value: op.Output})
	}
	at := func(e porcupine.Event) int64 {
		if e.Kind == porcupine.CallEvent {
			return ops[e.Id].Call
		}
		return ops[e.Id].Return
	}
	slices.SortStableFunc(events, func(a, b porcupine.Event) int { return cmp.Compare(at(a), at(b)) })
	return sample{events: events}, nil
}

var verbs = map[string]verb{"read": get, "get": get, "write": put, "put": put, "append": add, "cas": swap}

func operations(h *history.History) (ops []porcupine.Operation) {
	for _, op := range h.Operations {
		in := &request{verb: verbs[op.F], key: op.Key.String(), to: number(op.Input)}
		in.text, _ = op.Input.Text()
		if in.verb == swap {
			in.from, in.to = number(op.Input.Elems()[0]), number(op.Input.Elems()[1])
		}
		out := &response{number: number(op.Output), failed: op.Status == history.Fail}
		out.text, _ = op.Output.Text()
		out.unknown = op.Status == history.Info || out.failed && in.verb == get
		ops = append(ops, porcupine.Operation{ClientId: int(op.Process), Input: in, Output: out, Call: op.Call, Return: op.Return})
	}
	return ops
}

func number(v history.Value) int {
	if n, ok := v.Int(); ok {
		return int(n)
	}
	return unset
}
