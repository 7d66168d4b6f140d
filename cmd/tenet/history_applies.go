package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/linearizability/format"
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
	{"assume", []string{"rw-register", "transactions"}, []string{kindFollow}},
	{"only-level", []string{kindTransactions}, []string{kindFollow}},
	{"total", []string{"jepsen-bank"}, []string{kindFollow}},
	{"negative-balances", []string{"bank", "jepsen-bank"}, []string{kindFollow}},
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
	// A wrong number of permits would make a healthy semaphore a violation.
	if name == "semaphore" && f.model.permits == 0 {
		return errors.New("--model semaphore needs the number of its permits: add --permits N (1 for a lock that anyone may release)")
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
		if s.flag == "init" && f.model.initFlag == initAny { // it is a reading, which every check takes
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

// decideSoundly is like decide, but warns if a check that depends on clients had
// none. The check has refused a verdict that they could change.
func (f *checkFlags) decideSoundly(ctx context.Context, command *cobra.Command, r *report, info format.Info) (printed, error) {
	v, err := f.decide(ctx, command, r, info)
	if kind := f.kind(r.Model); err == nil && info.Anonymous && (kind == kindCausal || kind == kindSequential || strings.HasSuffix(r.Model, "mutex")) {
		f.warn(command, "the input names no clients; the verdict on %s does not depend on them", cmp.Or(f.consistency, kind))
	}
	return v, err
}
