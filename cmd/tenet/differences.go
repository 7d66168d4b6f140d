package main

import (
	"context"
	"slices"
	"time"

	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
	"github.com/tenet-go/tenet/linearizability/workload"
)

// lenient describes a tool whose model has the same name as ours and allows
// more, and how to get the verdict of that tool.
type lenient struct {
	models []string
	as     string // our model that agrees with the tool; empty if it has the same name
	note   string
	adapt  func(*model.Options)
}

var knossos = []lenient{
	{
		models: []string{"register", "cas-register", "multi-register"},
		note:   "Knossos accepts these operations: it treats a read of nil as unknown, like --nil-reads unknown",
		adapt:  func(o *model.Options) { o.NilReadsUnknown = true },
	},
	{
		models: []string{"mutex"}, as: "semaphore",
		note:  "Knossos accepts these operations: its mutex has no owner, like --model semaphore",
		adapt: func(*model.Options) {},
	},
}

// differenceTime limits the second check of a violation. It has few operations.
const differenceTime = 2 * time.Second

// difference returns a note if Knossos would accept the operations that prove a
// violation.
func (f *checkFlags) difference(ctx context.Context, r *report, v *linearizability.Verdict) string {
	if v.Failed == nil || v.Failed.Witness == nil || v.Consistency != linearizability.Linearizable {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, differenceTime)
	defer cancel()
	for _, tool := range knossos {
		o, err := f.model.options()
		if err != nil || !slices.Contains(tool.models, r.Model) {
			continue
		}
		name := r.Model
		if tool.as != "" {
			name = tool.as
		}
		tool.adapt(&o)
		m, err := model.New(name, o)
		if err != nil {
			continue
		}
		if !o.HasInit { // use the initial value that the whole history shows
			if inferrer, ok := m.(model.Inferrer); ok {
				m, _ = inferrer.InferInit(r.history)
			}
		}
		again, err := linearizability.Check(ctx, m, witnessed(r.history, v.Failed), linearizability.Options{Memory: -1, NoExplanation: true})
		if err == nil && again.Outcome == engine.Valid {
			return tool.note
		}
	}
	return ""
}

// witnessed returns a history of the operations that prove a violation.
// Operations that returned after its cut are pending in this history.
func witnessed(h *history.History, part *linearizability.Part) *history.History {
	w := &history.History{Name: h.Name}
	for _, i := range part.Witness.Ops {
		op := h.Operations[i]
		if op.Return > part.Witness.Cut {
			op.Status, op.Return, op.Output = history.Info, history.Never, history.Nil
		}
		w.Operations = append(w.Operations, op)
	}
	return w
}

// workloadDifference returns a note if Jepsen's check of the same name would
// accept what our check found.
func workloadDifference(name string, v workload.Verdict) []string {
	only := func(kinds ...string) bool {
		return len(v.Findings) > 0 && !slices.ContainsFunc(v.Findings, func(f workload.Finding) bool { return !slices.Contains(kinds, f.Kind) })
	}
	switch {
	case name == "set-full" && only("stale"):
		return []string{"Jepsen's set-full accepts stale reads unless its option :linearizable? is set; --allow-stale accepts them too"}
	case name == "set-full" && only("stale", "duplicate"):
		return []string{"Jepsen's set-full does not report an element that a read returns twice"}
	}
	return nil
}
