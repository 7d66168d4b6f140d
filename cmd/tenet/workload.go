package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/workload"
)

// workloadFlags has the flags for options of Jepsen's workload checks.
type workloadFlags struct {
	total      int64
	hasTotal   func() bool
	negative   bool
	groupSize  int
	allowStale bool
}

func (f *workloadFlags) register(command *cobra.Command) {
	flags := command.Flags()
	flags.Int64Var(&f.total, "total", 0, "bank: the sum of all balances (default: the sum in the first successful read)")
	flags.BoolVar(&f.negative, "negative-balances", false, "bank: accounts may be overdrawn")
	flags.IntVar(&f.groupSize, "group-size", 0, fmt.Sprintf("long-fork: the number of keys in each read (default %d)", workload.DefaultGroupSize))
	flags.BoolVar(&f.allowStale, "allow-stale", false, "set-full: allow reads that miss an element for a while after it was added")
	f.hasTotal = func() bool { return flags.Changed("total") }
}

// runWorkload runs a workload check.
func (f *checkFlags) runWorkload(ctx context.Context, r *report) error {
	h := r.history
	if len(h.Operations) > 0 && !slices.ContainsFunc(h.Operations, func(op history.Operation) bool { return !op.Input.IsNil() || !op.Output.IsNil() }) &&
		slices.ContainsFunc(h.Operations, func(op history.Operation) bool { return op.Status == history.OK }) {
		return errNoValues(r)
	}
	check, err := workload.New(r.Model)
	if err != nil {
		return err
	}
	o := workload.Options{NegativeBalances: f.workload.negative, GroupSize: f.workload.groupSize, AllowStale: f.workload.allowStale}
	if f.workload.hasTotal() {
		o.Total = &f.workload.total
	}
	start := time.Now()
	v, err := await(ctx, func() (workload.Verdict, error) { return check.Run(h, o) })
	if err != nil {
		return err
	}
	r.Seconds = time.Since(start).Seconds()
	r.Verdict, r.Why, r.Omitted, r.Operations, r.Ignored, r.earliest = v.Outcome.String(), v.Why, v.Omitted, len(h.Operations), h.Ignored, -1
	r.Engine = "workload"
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
