package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/linearizability/explain"
	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

func newShrink() *cobra.Command {
	f := &checkFlags{page: "none"}
	var to, output string
	command := &cobra.Command{
		Use:   "shrink FILE...",
		Short: "Reduce an invalid history to a small one that is still invalid",
		Long: `Shrink removes operations only in ways that cannot introduce a violation, so the
result proves that the original is invalid. It removes reads, all operations on a
key, and, if the model allows it, all operations on a value. It also cuts the history
after the first operation that cannot be linearized; calls that are open at the cut
stay open. Shrink writes the result as a history, and a summary to standard error.

Exit codes: 0 a history was written, 2 usage error, bad input or a valid history,
3 undecided.`,
		Example:           `  tenet history shrink --model cas-register --output small.edn history.edn`,
		Args:              cobra.MinimumNArgs(1),
		ValidArgsFunction: completeFiles,
		RunE: func(command *cobra.Command, args []string) error {
			target, err := format.Parse(to)
			if err != nil {
				return fmt.Errorf("--to: %w", err)
			}
			small, err := f.shrink(command, args)
			if err != nil {
				return err
			}
			return writeHistory(command, small, target, output)
		},
	}
	f.input.register(command)
	f.model.register(command, objectNames())
	f.limits.register(command)
	f.workload.register(command)
	command.Flags().StringVar(&to, "to", string(format.JepsenEDN), "output format")
	command.Flags().StringVarP(&output, "output", "o", "-", "file to write; - is standard output")
	return command
}

// shrink returns a small part of the history in the named files. The part is
// invalid too.
func (f *checkFlags) shrink(command *cobra.Command, paths []string) (*history.History, error) {
	options, err := f.options()
	if err != nil {
		return nil, err
	}
	ctx, stop := limit(command.Context(), options)
	defer stop()
	if err := f.takeInit(); err != nil {
		return nil, err
	}
	r, info, err := f.load(ctx, command, paths)
	if err == nil {
		err = f.checkShrinkable(ctx, command, r, info)
	}
	if err != nil {
		return nil, f.withAdvice(ctx, command, paths, r, err)
	}
	h, path := r.history, r.File
	printNotes(command, strings.Join(append(r.Notes, r.Note), "\n"))
	switch {
	case r.Verdict == "valid":
		return nil, fmt.Errorf("%s is valid: there is nothing to shrink", path)
	case r.Verdict != "invalid" || len(r.evidence) == 0:
		fmt.Fprintf(command.ErrOrStderr(), "%s: undecided, or no smaller history was found: %s\n", path, r.Why)
		printQuestions(command.ErrOrStderr(), command, paths, r.Questions)
		return nil, exitCode(exitUndecided)
	}
	fmt.Fprintf(command.ErrOrStderr(), "%s: %d of %d operations, %s: %s\n", path, len(r.evidence), len(h.Operations), certainty(r), r.Reason)
	for _, a := range r.Assumptions {
		if strings.HasPrefix(a.Reading, "add-results=") && a.Reading != "add-results=ignored" { // a few results may look like echoes
			fmt.Fprintf(command.ErrOrStderr(), "check the result with --reading %s\n", strings.Replace(a.Reading, "unit", "new", 1))
		}
	}
	if r.verdict == nil {
		return explain.SubHistory(h, r.evidence, history.Never), nil
	}
	if e := r.verdict.Explanation; e != nil && e.Begins != "" {
		fmt.Fprintf(command.ErrOrStderr(), "earlier operations were removed: check the result with --init %s\n", e.Begins)
	}
	failed := r.verdict.Failed
	return explain.Extract(model.OfKey(r.verdict.Model, failed.Key), h, failed.Index, *failed.Witness)
}

// checkShrinkable is like check, but refuses histories of transactions.
func (f *checkFlags) checkShrinkable(ctx context.Context, command *cobra.Command, r *report, info format.Info) error {
	if f.kind(r.Model) == kindTransactions {
		return fmt.Errorf("shrink does not apply to --model %s: tenet history check lists the transactions of each anomaly", r.Model)
	}
	_, err := f.check(ctx, command, r, info)
	return err
}

func certainty(r *report) string {
	if r.Certified {
		return "certified"
	}
	return "uncertified"
}
