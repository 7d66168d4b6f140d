package main

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
	"github.com/tenet-go/tenet/linearizability/transaction/isolation"
	"github.com/tenet-go/tenet/linearizability/workload"
)

// maelstromModels maps Maelstrom's workloads to models of another name.
var maelstromModels = map[string]string{"lin-kv": "cas-register", "txn-list-append": "list-append", "txn-rw-register": "rw-register"}

// rivalModels has the models whose operations may have the same names as those of an
// inferred one. Queues are often logged with push and pop.
var rivalModels = map[string][]string{"stack": {"queue", "priority-queue"}}

// chooseModel sets the model of a report: from --model, from the log of a
// Maelstrom run, from the format, or from the operations.
func (f *checkFlags) chooseModel(command *cobra.Command, r *report, info format.Info, paths []string) error {
	name := f.model.name
	if name == "" && f.input.mapping != "" && info.Model != "" && info.Format != format.KVLog {
		name = cmp.Or(suggestedModel(info), info.Model) // so that a misspelled one is an error
	}
	if logged, level := maelstromRun(paths[0]); name == "" && logged != "" {
		name = logged
		r.note("inferred --model %s from the run's jepsen.log", name)
		if level != "" && f.consistency == "" && strings.HasPrefix(name, "txn-") {
			f.consistency = level
			r.note("inferred --consistency %s from the run's jepsen.log", level)
		}
	}
	if ours, ok := maelstromModels[name]; ok {
		name = ours
	}
	if name == "" {
		name = suggestedModel(info)
		if name == "kv" && !decodesAll(name, r.history) { // any events with a key suggest kv
			name = ""
		}
	}
	if r.Model = name; name != "" {
		return knownModel(name)
	}
	if len(r.history.Operations) == 0 {
		return fmt.Errorf("%s has no operations", r.File)
	}
	models := inferModels(r.history)
	switch len(models) {
	case 0:
		return inferenceError(fmt.Sprintf("cannot infer a model for the functions %.20q: expected those of one --model (tenet history --help lists them), or a --mapping of their names", functions(r.history)))
	case 1:
		r.Model = models[0]
		r.isInferred = true
		r.rivals = rivalModels[r.Model]
		r.note("inferred --model %s from the operations", r.Model)
		return nil
	}
	return inferenceError(fmt.Sprintf("the operations fit several models (%s), and the choice depends on what the system guarantees; for the strictest, run:\n  %s\n"+
		"If the store was not empty at the start, add --reading initial=inferred.",
		strings.Join(models, ", "), commandLine(command, paths, "--model="+models[0])))
}

// inferenceError says why the operations do not show the model.
type inferenceError string

func (e inferenceError) Error() string { return string(e) }

// suggestedModel returns the model that the input names, if it is a known one.
// Violin calls a queue "atomic-queue".
func suggestedModel(info format.Info) string {
	if name := strings.TrimPrefix(info.Model, "atomic-"); slices.Contains(checkNames(), name) {
		return name
	}
	return ""
}

func knownModel(name string) error {
	if slices.Contains(checkNames(), name) || isModule(name) {
		return nil
	}
	if _, err := isolation.Parse(name); err == nil || slices.Contains(objectConsistencies(), name) {
		return fmt.Errorf("--model %q is a consistency level: use --consistency %[1]s; --model names the kind of data, and is inferred if you omit it", name)
	}
	return fmt.Errorf("--model %q: expected one of %s, or a .tla file", name, strings.Join(checkNames(), ", "))
}

var (
	maelstromWorkload = regexp.MustCompile(`(?m)^lein run test.* (?:-w|--workload)[ =]([a-z-]+)`)
	maelstromLevel    = regexp.MustCompile(`(?m)^lein run test.* --consistency-models[ =]([A-Za-z0-9,-]+)`)
	maelstromBinary   = regexp.MustCompile(`(?m)^lein run test.* --bin[ =]`)
)

// maelstromRun returns the workload and the consistency in the command line of
// a Maelstrom run, given its directory or its history.edn. The names of
// workloads in other Jepsen tests are not standardized, and are not used.
func maelstromRun(path string) (name, level string) {
	if filepath.Base(path) == "history.edn" {
		path = filepath.Dir(path)
	}
	file, err := os.Open(filepath.Join(path, "jepsen.log"))
	if err != nil {
		return "", ""
	}
	defer file.Close() //nolint:errcheck // it was only read
	log, err := io.ReadAll(io.LimitReader(file, 16<<10))
	found := maelstromWorkload.FindSubmatch(log)
	if err != nil || found == nil || !maelstromBinary.Match(log) {
		return "", ""
	}
	if name = string(found[1]); maelstromModels[name] == "" && !slices.Contains(workload.Names(), name) {
		return "", ""
	}
	if found := maelstromLevel.FindSubmatch(log); found != nil {
		level = string(found[1])
	}
	return name, level
}

// functions returns the first few distinct functions of a history.
func functions(h *history.History) []string {
	var names []string
	for i := 0; i < len(h.Operations) && len(names) < 10; i++ {
		if f := h.Operations[i].F; !slices.Contains(names, f) {
			names = append(names, f)
		}
	}
	return names
}

// traits are the features of a history that distinguish models.
type traits struct {
	functions    map[string]bool
	micros       map[string]bool // names of micro-operations, as in [[:append 1 2]]
	keys         bool
	final        bool
	negative     bool // an argument is a negative integer
	readsNumbers bool
	readsLists   bool
	writesLists  bool
}

func traitsOf(h *history.History) traits {
	t := traits{functions: map[string]bool{}, micros: map[string]bool{}}
	for i := range h.Operations {
		op := &h.Operations[i]
		t.functions[op.F], t.keys, t.final = true, t.keys || !op.Key.IsNil(), t.final || op.Final
		n, _ := op.Input.Int()
		t.negative = t.negative || n < 0
		if op.F == "read" || op.F == "get" {
			t.readsNumbers = t.readsNumbers || op.Output.Kind() == history.KindInt
			t.readsLists = t.readsLists || op.Output.Kind() == history.KindList || op.Output.Kind() == history.KindSet
		} else {
			t.writesLists = t.writesLists || op.Input.Len() > 0
		}
		if op.Input.Kind() != history.KindList {
			continue
		}
		for c := op.Input.Cursor(); c.Len() > 0; {
			if micro, isList := c.List(); isList && micro.Len() > 0 {
				name, _ := micro.Text()
				t.micros[name] = true
			}
		}
	}
	return t
}

// inferModels returns the models that fit the operations of h, the strictest
// first. It returns several if they differ in what they guarantee.
func inferModels(h *history.History) []string {
	t := traitsOf(h)
	f := t.functions
	switch {
	case len(f) == 0:
		return nil
	case t.micros["send"] || t.micros["poll"]:
		return []string{"kafka"}
	case t.micros["append"]:
		return []string{"list-append"}
	case t.micros["read"] || t.micros["write"]:
		return []string{"multi-register"}
	case (t.micros["r"] || t.micros["w"]) && f["txn"] && repeatsWrites(h):
		return []string{"multi-register"}
	case (t.micros["r"] || t.micros["w"]) && f["txn"]:
		return []string{"rw-register"}
	case t.micros["r"] || t.micros["w"]:
		return []string{"multi-register", "rw-register", "long-fork"}
	case f["add"] && t.readsNumbers && t.final && t.negative:
		return []string{"pn-counter"}
	case f["add"] && t.readsNumbers && t.final:
		return []string{"g-counter"}
	case f["add"] && t.readsNumbers && !t.negative && len(f) == 2 && f["read"]:
		return []string{"counter", "jepsen-counter"}
	case f["add"] && t.readsLists && len(f) == 2 && f["read"]:
		return []string{"set", "set-full", "g-set", "jepsen-set"}
	case f["write"] && t.readsLists && !t.writesLists:
		return []string{"list", "causal-reverse"}
	case f["append"] && t.readsLists:
		return []string{"list"}
	}
	for _, known := range [][2]string{{"broadcast", "broadcast"}, {"echo", "echo"}, {"generate", "unique-ids"}, {"transfer", "bank"}, {"drain", "total-queue"}} {
		if f[known[0]] {
			return []string{known[1]}
		}
	}
	// Within each group, the first model that knows all functions is the answer.
	groups := [][]string{{"register", "cas-register", "kv"}, {"mutex"}, {"counter"}, {"queue"}, {"stack"}, {"priority-queue"}, {"set"}}
	if f["get"] { // a container with this word must be named
		groups = slices.Delete(groups, 3, 6)
	}
	if len(f) == 1 && (f["read"] || f["get"]) {
		groups = groups[:1]
	}
	if t.keys && !f["read"] {
		groups[0] = []string{"kv"}
	}
	var models []string
	for _, group := range groups {
		if at := slices.IndexFunc(group, func(name string) bool { return decodesAll(name, h) }); at >= 0 {
			models = append(models, group[at])
		}
	}
	switch {
	case len(models) == 0 && fitsCounter(h):
		return []string{"counter"}
	case f["put"] && len(models) > 0 && slices.Contains(groups[0], models[0]):
		return models[:1]
	case f["enqueue"] && slices.Contains(models, "queue"):
		return []string{"queue"}
	case f["push"] && f["pop"] && slices.Contains(models, "stack"):
		return []string{"stack"}
	}
	return models
}

// repeatsWrites reports whether two transactions that did not fail write the same value
// to a key, as those of a bank do. The checks of isolation levels refuse that.
func repeatsWrites(h *history.History) bool {
	written := map[history.Entry]bool{}
	for i := range h.Operations {
		if h.Operations[i].Status == history.Fail {
			continue
		}
		for _, micro := range h.Operations[i].Input.Elems() {
			parts := micro.Elems()
			if len(parts) != 3 {
				continue
			}
			name, _ := parts[0].Text()
			write := history.Entry{Key: parts[1], Value: parts[2]}
			if name == "w" && written[write] {
				return true
			}
			written[write] = written[write] || name == "w"
		}
	}
	return false
}

// fitsCounter is like decodesAll. It allows a read of nil, which the check counts as 0.
func fitsCounter(h *history.History) bool {
	others := slices.Clone(h.Operations)
	for i := range others {
		others[i].Output = cmp.Or(others[i].Output, history.Int(0))
	}
	return decodesAll("counter", &history.History{Operations: others})
}

// decodesAll reports whether a model understands every operation of h.
func decodesAll(name string, h *history.History) bool {
	m, err := model.New(name, model.Options{})
	for i := 0; err == nil && i < len(h.Operations); i++ {
		_, err = m.Decode(&h.Operations[i])
	}
	return err == nil
}
