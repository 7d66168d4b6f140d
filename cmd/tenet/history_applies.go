package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/internal/maintenance"
	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
	"github.com/tenet-go/tenet/linearizability/transaction"
	"github.com/tenet-go/tenet/linearizability/transaction/causal"
	"github.com/tenet-go/tenet/linearizability/workload"
)

// The kinds of checks.
const (
	kindLinearizable = "linearizability"
	kindSequential   = "sequential consistency"
	kindCausal       = "causal consistency"
	kindTransactions = "isolation levels"
	kindWorkload     = "workload checks"
	kindFollow       = "--follow"
)

// kind returns the kind of check for a model and the value of --consistency.
func (f *checkFlags) kind(name string) string {
	first, _, _ := strings.Cut(f.consistency, "+")
	switch {
	case slices.Contains(transaction.ModelNames(), name):
		return kindTransactions
	case slices.Contains(workload.Names(), name):
		return kindWorkload
	case slices.Contains(causal.Names(), first):
		return kindCausal
	case f.consistency == "sequential":
		return kindSequential
	case f.follow.on:
		return kindFollow
	}
	return kindLinearizable
}

// flagScopes lists the flags that apply only to some kinds of checks or to some
// models. Package model rejects the options that a model of an object lacks.
var flagScopes = []struct {
	flag string
	to   []string
	// ignoredBy has the kinds that accept the flag with a warning, because a
	// release has accepted it. Workload checks do so for every flag.
	ignoredBy []string
}{
	{"consistency", []string{kindLinearizable, kindSequential, kindCausal, kindTransactions, kindFollow}, nil},
	{"init", []string{kindLinearizable, kindSequential, kindCausal, kindTransactions, kindFollow}, nil},
	{"failed-cas", []string{kindLinearizable, kindSequential, kindFollow}, nil},
	{"nil-reads", []string{kindLinearizable, kindSequential, kindFollow}, nil},
	{"permits", []string{"semaphore"}, nil},
	{"all", []string{kindLinearizable, kindFollow}, []string{kindSequential}},
	{"engine", []string{kindLinearizable}, []string{kindSequential}},
	{"assume", []string{"rw-register", "transactions"}, []string{kindFollow}},
	{"only-level", []string{kindTransactions}, []string{kindFollow}},
	{"total", []string{"bank"}, []string{kindFollow}},
	{"negative-balances", []string{"bank"}, []string{kindFollow}},
	{"group-size", []string{"long-fork"}, []string{kindFollow}},
	{"allow-stale", []string{"set-full"}, []string{kindFollow}},
}

// flagsApply prints a warning, or returns an error, for each flag that the user
// has set and that the check ignores.
func (f *checkFlags) flagsApply(command *cobra.Command, name string) error {
	for _, flag := range []string{"idle", "window"} {
		if command.Flags().Changed(flag) && !f.follow.on {
			return fmt.Errorf("--%s needs --follow", flag)
		}
	}
	if f.model.config != "" && !isModule(name) {
		return fmt.Errorf("--config does not apply to --model %s: it is for a TLA+ module", name)
	}
	kind := f.kind(name)
	if kind == kindWorkload {
		if err := f.workloadFlagsApply(name); err != nil {
			return err
		}
	}
	for _, s := range flagScopes {
		if !command.Flags().Changed(s.flag) || slices.Contains(s.to, kind) || slices.Contains(s.to, name) {
			continue
		}
		flag, scope := command.Flag(s.flag), strings.Join(s.to, ", ")
		if kind != kindWorkload && !slices.Contains(s.ignoredBy, kind) && flag.Value.String() != flag.DefValue {
			return fmt.Errorf("--%s does not apply to --model %s (%s): it is for %s", s.flag, name, kind, scope)
		}
		f.warn(command, "--%s has no effect with --model %s (%s): it is for %s", s.flag, name, kind, scope)
	}
	return nil
}

// warn prints a warning, unless the flags are not the user's.
func (f *checkFlags) warn(command *cobra.Command, format string, args ...any) {
	if !f.isAlternative {
		warn(command, format, args...)
	}
}

// allowsStaleReads reports whether --consistency lacks a level that implies the
// real-time order.
func (f *checkFlags) allowsStaleReads() bool {
	return !slices.ContainsFunc(strings.Split(f.consistency, ","), func(level string) bool {
		return slices.Contains([]string{"", allLevels, "linearizable", "strict-serializable"}, level)
	})
}

// decideSoundly is like decide, but refuses a verdict that could be different if
// the input named its clients.
func (f *checkFlags) decideSoundly(ctx context.Context, command *cobra.Command, r *report, info format.Info) (printed, error) {
	kind, hasOwner := f.kind(r.Model), strings.HasSuffix(r.Model, "mutex")
	hasSessions := kind == kindCausal || kind == kindSequential
	if !info.Anonymous || !hasSessions && !hasOwner && r.Model != "kafka" {
		return f.decide(ctx, command, r, info)
	}
	v, err := f.decide(ctx, command, r, info)
	if err != nil {
		return nil, err
	}
	// linearizability returns the verdict of a check that needs no clients.
	linearizability := func(model string) string {
		flags, other := *f, &report{File: r.File, Format: r.Format, Model: model, history: r.history}
		flags.consistency, flags.engines, flags.isAlternative = "", nil, true
		if flags.runModel(ctx, command, other) != nil {
			return "unknown"
		}
		return other.Verdict
	}
	stands := false
	switch {
	case hasOwner && v.outcome() == "invalid": // every release seems to be by another client
		stands = r.Model == "mutex" && !hasSessions && linearizability("semaphore") == "invalid"
	case hasSessions && v.outcome() == "valid": // the order of each client was not checked
		stands = linearizability(r.Model) == "valid"
	case hasOwner, hasSessions:
		stands = true
	}
	if !stands {
		return nil, fmt.Errorf("the input names no clients, which --model %s (%s) needs: add a client to each operation, or use --field client=NAME", r.Model, kind)
	}
	f.warn(command, "the input names no clients; the verdict on %s does not depend on them", cmp.Or(f.consistency, kind))
	return v, nil
}

// skipMaintenance removes the processes that only do maintenance, such as a fault
// injector that is not called nemesis. Workload checks have their own rule.
func (f *checkFlags) skipMaintenance(r *report) {
	h, kind := r.history, f.kind(r.Model)
	maintains := func(op history.Operation) bool {
		isTransaction := kind == kindTransactions && op.Input.Kind() == history.KindList // whatever its name
		return !isTransaction && isMaintenance(r.Model, op.F, op.Input)
	}
	first := slices.IndexFunc(h.Operations, maintains)
	if first < 0 || kind == kindWorkload || h.Packed != nil {
		return
	}
	r.note(skippedNote, h.Operations[first].F)
	isClient := map[int64]bool{}
	for _, op := range h.Operations {
		if !maintains(op) {
			isClient[op.Process] = true
		}
	}
	if len(isClient) > 0 {
		h.Operations = slices.DeleteFunc(h.Operations, func(op history.Operation) bool { return !isClient[op.Process] })
	}
}

const skippedNote = "warning: skipped operations such as %.40q, which neither read nor change the object"

// isMaintenance reports whether a model can skip a function. The model of etcd
// knows its maintenance calls, and a TLA+ module may use any name.
func isMaintenance(model, function string, value history.Value) bool {
	return model != "etcd" && !isModule(model) && maintenance.Is(function, !value.IsNil())
}

// valuesUsed compares the values of a history with those that the model of an
// object uses. It returns an error if the values that matter are missing, and
// adds a note for each function whose arguments or results the model ignores.
func valuesUsed(r *report, m model.Model) error {
	u := valueUse{report: r, model: m, settled: map[[2]string]bool{}}
	for i := range r.history.Operations {
		if err := u.inspect(&r.history.Operations[i]); err != nil {
			return err
		}
	}
	return u.complete()
}

// valueUse finds values that a model ignores, one operation at a time.
type valueUse struct {
	report *report
	model  model.Model
	// settled holds the pairs of a function and "argument" or "result" that the
	// model is known to use or to ignore.
	settled            map[[2]string]bool
	anyValue, anyWrite bool
	keyed, keyless     bool
}

func (u *valueUse) inspect(op *history.Operation) error {
	if !u.keyed || !u.keyless {
		if u.keyed, u.keyless = u.keyed || !op.Key.IsNil(), u.keyless || op.Key.IsNil(); u.keyed && u.keyless {
			u.report.note("only some operations have a key (see line %d); those without a key are checked together as a separate object", op.CallLine)
		}
	}
	u.anyValue = u.anyValue || !op.Input.IsNil() || !op.Output.IsNil()
	if !u.anyValue && !u.anyWrite {
		u.anyWrite = u.writesValue(op)
	}
	if op.Status != history.OK || op.Input == op.Output {
		return nil
	}
	without := *op
	if without.Input = history.Nil; !hasNil(op.Input) && u.ignores(op, &without, "argument", op.Input) {
		u.report.note("the model ignores the arguments of %s, such as %.60s on line %d; if they are keys, use --field key=NAME or --independent", op.F, op.Input, op.CallLine)
	}
	without = *op
	if without.Output = history.Nil; !u.ignores(op, &without, "result", op.Output) {
		return nil
	}
	if op.Input.IsNil() && u.writesValue(op) {
		return &history.Error{Name: u.report.history.Name, Line: int(op.CallLine), Msg: fmt.Sprintf("%s is invoked without a value, and completes with %.60s: expected the value in the invocation", op.F, op.Output)}
	}
	u.report.note("the model ignores the results of %s, such as %.60s on line %d", op.F, op.Output, op.ReturnLine)
	return nil
}

// writesValue reports whether op is a write other than a deletion.
func (u *valueUse) writesValue(op *history.Operation) bool {
	a, _ := u.model.Decode(op)
	return (a.Op == model.Write || a.Op == model.Append) && !strings.HasPrefix(op.F, "del") && op.F != "remove"
}

// hasNil reports whether v is nil, or a template that the result fills in.
func hasNil(v history.Value) bool { return v.IsNil() || slices.ContainsFunc(v.Elems(), hasNil) }

// ignores reports, once per function and part, whether the model treats op like
// a copy without that part. An acknowledgment such as true or "ok" does not
// count.
func (u *valueUse) ignores(op, without *history.Operation, part string, v history.Value) bool {
	text, isText := v.Text()
	if v.IsNil() || v == history.Bool(true) || isText && (text == "" || strings.EqualFold(text, "ok") || text == "empty") || v.Kind() >= history.KindList && v.Len() == 0 || u.settled[[2]string{op.F, part}] {
		return false
	}
	u.settled[[2]string{op.F, part}] = true
	a, errWith := u.model.Decode(op)
	b, errWithout := u.model.Decode(without)
	return errWith == nil && errWithout == nil && a == b
}

func (u *valueUse) complete() error {
	if u.anyWrite && !u.anyValue {
		return errNoValues(u.report)
	}
	return nil
}

func errNoValues(r *report) error {
	return fmt.Errorf(`%s: no operation has a value: expected the field "value", or --field value=NAME%s`, r.File, strings.Join(append([]string{""}, r.Notes...), "; "))
}
