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

	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
	"github.com/tenet-go/tenet/linearizability/transaction/isolation"
	"github.com/tenet-go/tenet/linearizability/workload"
)

// maelstromModels maps Maelstrom's workloads to models of another name.
var maelstromModels = map[string]string{"lin-kv": "cas-register", "txn-list-append": "list-append", "txn-rw-register": "rw-register"}

// chooseModel sets the model of a report: from --model, from the mapping, from
// the log of a Maelstrom run, or from the format. Otherwise the error is errNoModel.
func (f *checkFlags) chooseModel(r *report, info format.Info, paths []string) error {
	name := f.model.name
	if name == "" && f.input.mapping != "" && info.Model != "" && info.Format != format.KVLog {
		name = cmp.Or(suggestedModel(info), info.Model) // so that a misspelled one is an error
	}
	if logged, level := maelstromRun(paths[0]); name == "" && logged != "" {
		name = logged
		r.note("took --model %s from the run's jepsen.log", name)
		if level != "" && f.consistency == "" && strings.HasPrefix(name, "txn-") {
			f.consistency = level
			r.note("took --consistency %s from the run's jepsen.log", level)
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
	return fmt.Errorf("%s: %w", r.File, errNoModel)
}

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
		return fmt.Errorf("--model %q is a consistency level: use --consistency %[1]s; --model names the kind of data", name)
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

// decodesAll reports whether a model understands every operation of h.
func decodesAll(name string, h *history.History) bool {
	m, err := model.New(name, model.Options{})
	for i := 0; err == nil && i < len(h.Operations); i++ {
		_, err = m.Decode(&h.Operations[i])
	}
	return err == nil
}
