package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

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
}{
	{"consistency", []string{kindLinearizable, kindSequential, kindCausal, kindTransactions, kindFollow}},
	{"init", []string{kindLinearizable, kindSequential, kindCausal, kindTransactions, kindFollow}},
	{"failed-cas", []string{kindLinearizable, kindSequential, kindFollow}},
	{"nil-reads", []string{kindLinearizable, kindSequential, kindFollow}},
	{"permits", []string{"semaphore"}},
	{"all", []string{kindLinearizable, kindFollow}},
	{"engine", []string{kindLinearizable}},
	{"assume", []string{"rw-register", "transactions"}},
	{"only-level", []string{kindTransactions}},
	{"total", []string{"bank"}},
	{"negative-balances", []string{"bank"}},
	{"group-size", []string{"long-fork"}},
	{"allow-stale", []string{"set-full"}},
}

// flagsApply returns an error if the user set a flag that the check would
// ignore, or if the check needs clients and the input names none.
func (f *checkFlags) flagsApply(command *cobra.Command, name string, info format.Info) error {
	for _, flag := range []string{"idle", "window"} {
		if command.Flags().Changed(flag) && !f.follow.on {
			return fmt.Errorf("--%s needs --follow", flag)
		}
	}
	if f.model.config != "" && !isModule(name) {
		return fmt.Errorf("--config does not apply to --model %s: it is for a TLA+ module", name)
	}
	kind := f.kind(name)
	for _, s := range flagScopes {
		if command.Flags().Changed(s.flag) && !slices.Contains(s.to, kind) && !slices.Contains(s.to, name) {
			return fmt.Errorf("--%s does not apply to --model %s (%s): it is for %s", s.flag, name, kind, strings.Join(s.to, ", "))
		}
	}
	if info.Anonymous && (kind == kindCausal || kind == kindSequential || strings.HasSuffix(name, "mutex") || name == "kafka") {
		return fmt.Errorf("the input names no clients, which --model %s (%s) needs: add a client to each operation, or use --field client=NAME", name, kind)
	}
	return nil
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
		a, _ := u.model.Decode(op)
		u.anyWrite = a.Op == model.Write || a.Op == model.Append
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
	if a, _ := u.model.Decode(op); op.Input.IsNil() && (a.Op == model.Write || a.Op == model.Append) && !strings.HasPrefix(op.F, "del") && op.F != "remove" {
		return &history.Error{Name: u.report.history.Name, Line: int(op.CallLine), Msg: fmt.Sprintf("%s is invoked without a value, and completes with %.60s: expected the value in the invocation", op.F, op.Output)}
	}
	u.report.note("the model ignores the results of %s, such as %.60s on line %d", op.F, op.Output, op.ReturnLine)
	return nil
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
