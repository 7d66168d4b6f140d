package main

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/workload"
)

// alternative is a weaker check than the one that the user has chosen. If it has no
// violation, the user may have forgotten a flag. It never changes a verdict.
type alternative struct {
	note   string
	change func(f *checkFlags, r *report) error
}

// alternativeTime limits the checks of all alternatives together.
const alternativeTime = 10 * time.Second

// hint returns the note of the first alternative under which the whole history
// is valid, or "". It is called for a violation.
func (f *checkFlags) hint(ctx context.Context, command *cobra.Command, r *report, info format.Info) string {
	ctx, cancel := context.WithTimeout(ctx, alternativeTime)
	defer cancel()
	for _, a := range f.alternatives(r) {
		flags, other := *f, &report{File: r.File, Format: r.Format, Model: r.Model, history: r.history}
		flags.isAlternative = true
		if a.change(&flags, other) != nil {
			continue
		}
		if v, err := flags.decide(ctx, command, other, info); err == nil && v.outcome() == "valid" {
			return "the violation disappears with " + a.note
		}
	}
	return ""
}

func (f *checkFlags) alternatives(r *report) []alternative {
	var all []alternative
	add := func(when bool, note string, change func(*checkFlags, *report)) {
		if when {
			all = append(all, alternative{note, func(f *checkFlags, r *report) error { change(f, r); return nil }})
		}
	}
	ops := r.history.Operations
	if len(ops) > 0 && ops[0].Key.IsNil() && ops[0].Input.Len() > 1 && f.kind(r.Model) == kindWorkload {
		all = append(all, alternative{"--independent, which reads each value as a pair [key value]", func(_ *checkFlags, r *report) error {
			keyed := *r.history
			keyed.Operations, r.history = slices.Clone(ops), &keyed
			return history.Independent(&keyed)
		}})
	}
	readsNil := slices.ContainsFunc(r.evidence, func(i int32) bool {
		return ops[i].Status == history.OK && hasNil(ops[i].Input) && hasNil(ops[i].Output)
	})
	add(readsNil && f.model.nilReads != "unknown" && strings.HasSuffix(r.Model, "register"), "--nil-reads unknown: Knossos assumes that a read of nil has an unknown result",
		func(f *checkFlags, _ *report) { f.model.nilReads = "unknown" })
	add(r.Model == "mutex", "--model semaphore --permits 1: the mutex of Knossos has no owner", func(_ *checkFlags, r *report) { r.Model = "semaphore" })
	add(r.Model == "set-full" && !f.workload.allowStale, "--allow-stale: Jepsen's set-full allows stale reads unless :linearizable? is set",
		func(f *checkFlags, _ *report) { f.workload.allowStale = true })
	if strings.HasSuffix(r.Model, "counter") && slices.ContainsFunc(ops, func(op history.Operation) bool { return op.Final }) {
		for _, name := range []string{"g-counter", "pn-counter"} {
			add(true, "--model "+name+", which checks only the final reads", func(f *checkFlags, r *report) { r.Model, f.consistency = name, "" })
		}
	}
	return all
}

// hasNil reports whether v is nil, or a template that the result fills in.
func hasNil(v history.Value) bool { return v.IsNil() || slices.ContainsFunc(v.Elems(), hasNil) }

// workloadDifference returns a note if Jepsen's check of the same name would not
// report what ours found.
func workloadDifference(name string, v workload.Verdict) []string {
	has := func(kind string) bool {
		return slices.ContainsFunc(v.Findings, func(f workload.Finding) bool { return f.Kind == kind })
	}
	switch {
	case name == "set-full" && has("duplicate") && !has("lost"):
		return []string{"Jepsen's set-full does not report an element that a read lists twice"}
	case (name == "broadcast" || name == "g-set") && has("unexpected") && !has("lost"):
		return []string{"Maelstrom does not report an element that was never added"}
	}
	return nil
}
