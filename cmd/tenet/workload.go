package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/linearizability/format/edn"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/transaction/causal"
	"github.com/tenet-go/tenet/linearizability/workload"
)

// workloadFlags has the flags for options of Jepsen's workload checks.
type workloadFlags struct {
	total      int64
	hasTotal   func() bool
	groupSize  int
	allowStale bool
}

func (f *workloadFlags) register(command *cobra.Command) {
	flags := command.Flags()
	flags.Int64Var(&f.total, "total", 0, "jepsen-bank: the sum of all balances (default: the sum in the first successful read)")
	flags.IntVar(&f.groupSize, "group-size", 0, fmt.Sprintf("long-fork: the number of keys in each read (default %d)", workload.DefaultGroupSize))
	flags.BoolVar(&f.allowStale, "allow-stale", false, "set-full: allow reads that miss an element for a while after it was added")
	f.hasTotal = func() bool { return flags.Changed("total") }
}

// runWorkload runs a workload check.
func (f *checkFlags) runWorkload(ctx context.Context, r *report) error {
	h := r.history
	check, err := workload.New(r.Model)
	if err != nil {
		return err
	}
	o := workload.Options{NegativeBalances: f.model.negative, GroupSize: f.workload.groupSize, AllowStale: f.workload.allowStale}
	if f.workload.hasTotal() {
		o.Total = &f.workload.total
	}
	start := time.Now()
	v, err := await(ctx, func() (workload.Verdict, error) { return check.Run(h, o) })
	if err != nil {
		return err
	}
	if sum, known := initialTotal(f.model.init); known && r.Model == "jepsen-bank" && o.Total == nil {
		o.Total = &sum
		other, err := await(ctx, func() (workload.Verdict, error) { return check.Run(h, o) })
		if err != nil {
			return err
		}
		if other.Outcome != v.Outcome {
			return fmt.Errorf("--init does not apply to --model jepsen-bank, and its balances change the verdict: use --total %d", sum)
		}
	}
	if err := f.verdictStands(r, v); err != nil {
		return err
	}
	r.Seconds = time.Since(start).Seconds()
	r.Verdict, r.Why, r.Omitted, r.Operations, r.Ignored, r.earliest = v.Outcome.String(), whyOf(v.Why, v.Questions), v.Omitted, len(h.Operations), h.Ignored, -1
	r.Engine = "workload"
	r.Questions = v.Questions
	r.assume(v.Assumptions)
	r.Note = strings.Join(append(v.Notes, workloadDifference(r.Model, v)...), "; ")
	for _, found := range v.Findings {
		r.Findings = append(r.Findings, finding{found.Kind, found.Sentence, r.operations(found.Ops)})
	}
	if len(v.Findings) > 0 {
		r.Reason, r.evidence = v.Findings[0].Sentence, v.Findings[0].Ops
		r.Witness = r.Findings[0].Operations
	}
	r.Stats = map[string]int64{}
	for _, s := range v.Stats {
		r.stats = append(r.stats, stat{s.Name, s.Count})
		r.Stats[s.Name] = s.Count
	}
	return nil
}

// initialTotal returns the sum of the balances in the value of --init, if that is
// a map or a list of integers.
func initialTotal(text string) (sum int64, known bool) {
	init, _ := edn.Decode([]byte(text)) // anything but a value has no balances
	balances := init.Elems()
	if init.Kind() == history.KindMap {
		balances = nil
		for _, entry := range init.Entries() {
			balances = append(balances, entry.Value)
		}
	}
	for _, balance := range balances {
		n, isInt := balance.Int()
		if !isInt {
			return 0, false
		}
		sum += n
	}
	return sum, len(balances) > 0
}

// workloadFlagsApply returns an error if the flags ask a question that a
// workload check does not answer.
func (f *checkFlags) workloadFlagsApply(name string) error {
	if first, _, _ := strings.Cut(f.consistency, "+"); f.severalLevels() || slices.Contains(causal.Names(), first) {
		return fmt.Errorf("--consistency %s does not apply to --model %s: a workload check has no levels", f.consistency, name)
	}
	init, _ := edn.Decode([]byte(f.model.init)) // anything but a value says nothing
	startsEmpty := true
	switch name {
	case "adya-g2", "echo", "jepsen-bank", "long-fork", "unique-ids": // they need not start empty
	case "jepsen-counter", "g-counter", "pn-counter":
		n, _ := init.Int()
		x, _ := init.Float()
		startsEmpty = n == 0 && x == 0 && init.Len() == 0
	default:
		startsEmpty = init.Len() == 0
	}
	if !startsEmpty {
		return fmt.Errorf("--init %s does not apply to --model %s, which starts empty: add the initial value as an operation", f.model.init, name)
	}
	return nil
}

// verdictStands returns an error if a flag that the check has ignored might
// change its verdict.
func (f *checkFlags) verdictStands(r *report, v workload.Verdict) error {
	only := func(kinds ...string) bool {
		other := func(found workload.Finding) bool { return !slices.Contains(kinds, found.Kind) }
		return len(v.Findings) > 0 && !slices.ContainsFunc(v.Findings, other)
	}
	// These findings rely on the real-time order.
	timed := []string{"too-low", "too-high", "missing", "stale", "lost"}
	if r.Model == "jepsen-queue" {
		timed = append(timed, "unexpected")
	}
	var flag string
	switch {
	case f.workload.allowStale && only("too-low", "missing"):
		flag = "--allow-stale"
	case f.allowsStaleReads() && only(timed...):
		flag = "--consistency " + f.consistency
	case f.model.nilReads == "unknown" && len(v.Findings) > 0 && readsNil(r.history):
		flag = "--nil-reads unknown"
	default:
		return nil
	}
	return fmt.Errorf("%s does not apply to --model %s, and might change the verdict on this history: omit the flag, or use another model", flag, r.Model)
}

// readsNil reports whether a read returned nil.
func readsNil(h *history.History) bool {
	return h != nil && slices.ContainsFunc(h.Operations, func(op history.Operation) bool {
		return op.Status == history.OK && (op.F == "get" || op.F == "read") && op.Output.IsNil()
	})
}
