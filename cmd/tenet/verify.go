package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/explore/evidence"
)

// verifyFlags has the flags that say how much is checked.
type verifyFlags struct {
	deep    bool
	shorten int
	only    string
	json    bool
	details bool
	seed    uint64
}

func newVerify() *cobra.Command {
	f := &verifyFlags{}
	command := &cobra.Command{
		Use:       "verify [PROTOCOL...]",
		Args:      cobra.ArbitraryArgs,
		ValidArgs: protocolNames(verified),
		Short:     "Re-run the correctness checks of the protocols",
		Long: `Verify runs the checks of all protocols, or of the named ones. It starts with
the main protocols, and prints a sentence for each as it ends: what holds, and within
which bounds. A matrix of protocols by checks follows. Failures are always printed in
full. The checks:

  spec        model checking of the TLA+ spec, within each model's bounds
  proof       the proof of the protocol's rules for any cluster size, checked in Go;
              with --deep also by z3 or cvc5, if one is installed
  code        exhaustive search of the Go code, within each model's bounds
  refinement  every step of that search is a step of the spec, and vice versa
  rules       steps of the code, in searches and simulations, follow the proved rules
  code proof  the proofs of the Go code in the protocol's directory, for any state and
              input: that it follows these rules; for lock and rsm, that it is safe; for
              counter, that counters by name merge correctly, and that a bounded one
              does not oversell while no member is removed. They run only with --deep
              or --only, in a checkout, with Go and Z3
  schedules   random schedules of the models
  simulation  simulated clusters under random faults
  processes   real processes under faults
  mutants     each bug that we inject on purpose is caught by the expected property

The name cluster selects the deterministic simulation of whole nodes. On its own, it
also runs each scenario of the service contract, which takes a few minutes, and prints
a table of services by promises.

Naming a protocol also selects its parts: kv has eventual, causal, shard and handoff, and
twopc has paxoscommit. Large models run only with --deep, and a few of medium size only
with --deep or --only. Progress goes to standard error.

Exit codes: 0 all checks that ran hold, 1 violated, 2 usage error, 3 undecided or
interrupted.`,
		Example: `  tenet verify
  tenet verify --details
  tenet verify twopc --deep
  tenet verify --deep --only 'raft/(MCTerms|simulation)$' --shorten 50`,
	}
	command.Flags().BoolVar(&f.deep, "deep", false, "add the large models and long runs: takes hours and 10 GB of temporary files")
	command.Flags().IntVar(&f.shorten, "shorten", 1, "with --deep, divide the number of random runs and the run time of real processes by this factor")
	command.Flags().StringVar(&f.only, "only", "", "run only the checks that match this `regexp`: PROTOCOL/MODEL, /proof, /rules, /code-proof, /schedules, /simulation, /processes or /planted")
	command.Flags().BoolVar(&f.json, "json", false, "print the result as JSON")
	command.Flags().Uint64Var(&f.seed, "seed", 1, "seed of the random schedules and simulations")
	command.Flags().BoolVar(&f.details, "details", false, "print each check with its bounds and figures (default if one protocol is named)")
	command.RunE = func(command *cobra.Command, args []string) error {
		restore := f.tuneCollector()
		defer restore()
		if !command.Flags().Changed("details") {
			f.details = len(args) == 1
		}
		return f.run(command, args)
	}
	return command
}

// options validates the flags, and converts them.
func (f *verifyFlags) options() (evidence.Options, error) {
	o := evidence.Options{Deep: f.deep, Shorten: f.shorten, Seed: f.seed}
	switch {
	case f.shorten < 1:
		return o, fmt.Errorf("--shorten %d: expected 1 or more", f.shorten)
	case f.shorten > 1 && !f.deep:
		return o, errors.New("--shorten applies only to the runs of --deep: add --deep")
	case f.only == "":
		return o, nil
	case isCodeProof(f.only):
		// As a pattern, paxos/code-proof would also match multipaxos/code-proof.
		o.Only = func(check string) bool { return check == f.only }
		return o, nil
	}
	pattern, err := regexp.Compile(f.only)
	if err != nil {
		return o, fmt.Errorf("--only: %w", err)
	}
	o.Only = pattern.MatchString
	return o, nil
}

// choose returns the protocols that the arguments name, and their parts,
// without those that have no selected check.
func (f *verifyFlags) choose(args []string, o evidence.Options) ([]*evidence.Protocol, error) {
	var chosen []*evidence.Protocol
	if len(args) == 0 {
		chosen = slices.Clone(verified)
	}
	for _, arg := range args {
		p, err := evidence.Find(verified, arg)
		if err != nil {
			return nil, err
		}
		if hasOnlyCodeProofs(p) && !runsCodeProofs(o) {
			return nil, fmt.Errorf("%s has only a code proof, which the default run leaves out: add --only %s", arg, codeProofCheck)
		}
		for _, part := range verified {
			if (part == p || part.Within == p.Name) && !slices.Contains(chosen, part) {
				chosen = append(chosen, part)
			}
		}
	}
	if !runsCodeProofs(o) {
		// Such a row would hold without any check.
		chosen = slices.DeleteFunc(chosen, hasOnlyCodeProofs)
	}
	if o.Only == nil {
		return chosen, nil
	}
	// The error lists the checks of the protocol that the pattern seems to mean.
	meant := chosen[max(0, slices.IndexFunc(chosen, func(p *evidence.Protocol) bool {
		return strings.HasPrefix(strings.TrimPrefix(f.only, "^"), p.Name+"/")
	}))]
	deep := slices.ContainsFunc(chosen, func(p *evidence.Protocol) bool {
		return len(checksOf(p, evidence.Options{Deep: true, Only: o.Only})) > 0
	})
	chosen = slices.DeleteFunc(chosen, func(p *evidence.Protocol) bool { return len(checksOf(p, o)) == 0 })
	switch {
	case len(chosen) > 0:
		return chosen, nil
	case deep:
		return nil, fmt.Errorf("--only %q matches only large models: add --deep", f.only)
	case strings.Contains(f.only, codeProofCheck):
		// A proof is named after its package, which is not always a service or a protocol.
		return nil, noCodeProof(f.only, args)
	}
	selectable := evidence.Options{Deep: f.deep, Only: func(string) bool { return true }}
	return nil, fmt.Errorf("--only %q matches no check: %s has %s",
		f.only, meant.Name, strings.Join(checksOf(meant, selectable), ", "))
}

func (f *verifyFlags) run(command *cobra.Command, args []string) error {
	o, err := f.options()
	if err != nil {
		return err
	}
	chosen, err := f.choose(args, o)
	if err != nil {
		return err
	}
	out := command.OutOrStdout()
	if f.json {
		out = io.Discard
	}
	progress := newVerifyProgress(command, len(chosen), f.json || f.details)
	// The JSON keeps the order of chosen, whatever the order of the runs.
	order := chosen
	if len(args) == 0 {
		order = mainFirst(chosen)
	}
	ladders := f.runAll(command.Context(), out, order, o, progress)
	progress.line.end()

	// The matrix is collected first, so that one write reports any error.
	var report bytes.Buffer
	table := &verifyMatrix{out: &report}
	for _, l := range ladders {
		table.row(l)
	}
	for _, l := range ladders {
		if l.Protocol == wholeNodes.Name && (len(chosen) == 1 || f.deep) {
			writeContract(table.out, l)
		}
	}
	table.summary(ladders, len(chosen), f.details, time.Since(progress.line.start))
	if _, err := report.WriteTo(out); err != nil {
		return err
	}
	if f.json {
		names := protocolNames(chosen)
		slices.SortFunc(ladders, func(a, b *evidence.Ladder) int {
			return slices.Index(names, a.Protocol) - slices.Index(names, b.Protocol)
		})
		if err := writeIndented(command.OutOrStdout(), ladders); err != nil {
			return err
		}
	}
	return verdictCode(command.Context(), ladders)
}

func verdictCode(ctx context.Context, ladders []*evidence.Ladder) error {
	all := evidence.Holds
	for _, l := range ladders {
		all = all.Worse(l.Outcome)
	}
	switch {
	case all == evidence.Violated:
		return exitCode(exitViolated)
	case all == evidence.Undecided || ctx.Err() != nil:
		return exitCode(exitUndecided)
	}
	return nil
}
