package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/smt"
)

// exitNotProved says that an obligation fails, that an action is never taken, or
// with --weaken that a guard is not needed.
const exitNotProved = 18

// specProveFlags are the flags of tenet spec prove.
type specProveFlags struct {
	specModelFlags
	smt.Options
	solver, scripts             string
	save, weaken, verbose, json bool

	infer inferFlags
}

func newSpecProve() *cobra.Command {
	f := &specProveFlags{}
	command := &cobra.Command{
		Use:   "prove MODEL.cfg",
		Args:  cobra.ExactArgs(1),
		Short: "Prove the invariants of a model for constants of any size",
		Long: `Prove shows that the conjunction of a model's INVARIANTS is inductive: it holds initially, and every
action preserves it. It also shows that the spec is well-defined: that no function is applied outside
its domain, for example. The proof covers all constant values that satisfy the ASSUMEs. The values in
the configuration are used for a preliminary test on reachable states, in which every action must be
taken, and the prover's translation must allow the steps of the model checker. The report names what
the test cannot evaluate, and anything else that the proof assumes.

A liveness property or a THEOREM that the proof does not cover leaves it undecided, unless you pass
--leave-out-temporal or --skip-theorems.

Types come from the ASSUMEs and from invariants such as TypeOK. docs/check/proofs.md is the guide.

The default solver is $SMT_SOLVER, z3 or cvc5. Without a solver, or with --solver go, the prover in
Go checks the certificates in MODEL.cert and searches for missing certificates. That prover prints
no counterexamples, and knows little arithmetic. It also takes over the obligations that a solver
does not decide within seconds, and the solver then confirms its certificates.

Exit codes: 0 proved, 18 not proved, 16 undecided or interrupted, 2 usage error. An error in the
model or on a reachable state has the same exit code as in tenet spec check.`,
		Example: `  tenet spec prove spec/raft/Proof.cfg
  tenet spec prove --solver cvc5 spec/raft/Proof.cfg
  tenet spec prove --weaken spec/lock/Proof.cfg`,
		RunE: func(command *cobra.Command, args []string) error { return f.run(command, args[0]) },
	}
	flags := command.Flags()
	f.register(command)
	flags.StringVar(&f.solver, "solver", "", "z3, cvc5, the path of one of them, or go")
	flags.StringVar(&f.Only, "only", "", "try only the obligations whose names contain this text")
	flags.BoolVar(&f.NoTest, "no-test", false, "skip the test on reachable states")
	flags.BoolVar(&f.SkipTheorems, "skip-theorems", false, "skip the THEOREMs that the obligations do not cover")
	flags.BoolVar(&f.weaken, "weaken", false, "after the proof, drop each guard in turn, and expect the proof to fail")
	flags.BoolVar(&f.save, "save", false, "prove with --solver go, and write the certificates to MODEL.cert")
	flags.StringVar(&f.scripts, "scripts", "", "write each obligation in SMT-LIB to this directory")
	flags.DurationVar(&f.Timeout, "attempt-timeout", time.Minute, "timeout of the longest attempt at an obligation")
	flags.IntVar(&f.Workers, "workers", 0, "number of obligations to prove in parallel (default: one per processor)")
	flags.BoolVarP(&f.verbose, "verbose", "v", false, "print each obligation with its time")
	flags.BoolVar(&f.json, "json", false, "print the result as JSON")
	f.infer.register(command)
	complete(command, "solver", []string{"z3", "cvc5", engineGo})
	return command
}

// prepare checks the flags, and chooses the solver.
func (f *specProveFlags) prepare(config string) (err error) {
	switch {
	case filepath.Ext(config) != ".cfg":
		return fmt.Errorf("%s: expected a configuration file, whose name ends in .cfg", config)
	case f.Workers < 0 || f.Workers > check.MaxWorkers:
		return fmt.Errorf("--workers %d: expected 0 to %d", f.Workers, check.MaxWorkers)
	case f.Timeout < 100*time.Millisecond:
		return fmt.Errorf("--attempt-timeout %v: expected at least 100ms", f.Timeout)
	case f.save && (f.Only != "" || f.solver != "" && f.solver != engineGo):
		return errors.New("--save needs the whole proof from the Go prover: omit --only and --solver")
	case f.save || f.solver == engineGo:
	case f.solver != "":
		if f.Solver, err = smt.NewSolver(f.solver); err != nil {
			return err
		}
	default:
		if f.Solver, err = smt.FindSolver(); err != nil && os.Getenv(smt.SolverVariable) != "" {
			return err
		}
	}
	text, err := os.ReadFile(certificateFile(config))
	if err == nil {
		f.Certificates, err = smt.ParseCertificates(string(text))
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !f.save {
		return fmt.Errorf("%s: %w; regenerate the file with --save", certificateFile(config), err)
	}
	return nil
}

func certificateFile(config string) string { return strings.TrimSuffix(config, ".cfg") + ".cert" }

func (f *specProveFlags) run(command *cobra.Command, config string) error {
	if err := f.prepare(config); err != nil {
		return err
	}
	defer limitValuesByDefault()()
	m, err := f.loadModel(config)
	if err != nil {
		return specFailure(command, err)
	}
	if f.infer.enabled {
		return f.runInfer(command, config, m)
	}
	r, err := f.prove(command, config, m)
	interrupted := command.Context().Err() != nil
	if err != nil && !interrupted {
		return specFailure(command, err)
	}
	code := 0
	if r.Result != nil && (!interrupted || len(r.Obligations) > 0) {
		if code, err = f.report(command.OutOrStdout(), r); err != nil {
			return err
		}
	}
	if interrupted {
		fmt.Fprintf(command.ErrOrStderr(), "tenet: the proof ended early: %v\n", causeOf(context.Cause(command.Context())))
		code = check.Undecided.ExitCode()
	}
	if code != 0 {
		return exitCode(code)
	}
	return nil
}

// prove prints the outcomes of obligations as they come. After an interrupt, the
// report has the results so far.
func (f *specProveFlags) prove(command *cobra.Command, config string, m *tla.Model) (r *proofReport, err error) {
	r = &proofReport{Model: config, Solver: "the prover in Go", printed: map[string]smt.Status{}}
	for _, module := range m.Spec.Modules {
		r.theorems = r.theorems || !module.Standard && len(module.Theorems) > 0
	}
	begin, ctx, line := time.Now(), command.Context(), newStatusLine(command)
	defer line.end()
	f.Progress = func(done, total int) { line.show(fmt.Sprintf("%d of %d", done, total)) }
	proof := f.Options
	if f.weaken {
		proof.Only = ""
	}
	proof.Decided = func(o smt.Obligation) {
		if r.printed[o.Name] = o.Status; !f.json && isListed(o, f.verbose) {
			line.clear()
			writeObligation(command.OutOrStdout(), o)
		}
	}
	r.Result, err = smt.Prove(ctx, m, proof)
	if r.Result != nil {
		r.NotProved = eachWithFlags(r.NotProved)
	}
	r.Interrupted = err != nil && ctx.Err() != nil
	if err == nil && f.weaken && r.Inductive {
		weak := f.Options
		if f.solver == "" { // the prover in Go finds that a proof fails much sooner
			weak.Solver = nil
		}
		r.Weakened, err = smt.Weaken(ctx, m, weak)
		r.Weakened = slices.DeleteFunc(r.Weakened, func(x smt.Weakening) bool { return x.Status == "" })
	}
	if r.Seconds = time.Since(begin).Seconds(); f.Solver != nil && r.Result != nil {
		r.Solver, r.LeftToGo = filepath.Base(f.Solver.String()), r.Certified()
	}
	return r, err
}

// report writes the files and the report, and returns the exit code.
func (f *specProveFlags) report(out io.Writer, r *proofReport) (code int, err error) {
	if err := errors.Join(f.writeCertificates(r), f.writeScripts(r.Result)); err != nil {
		return 0, err
	}
	var text strings.Builder
	if code = r.write(&text, f.verbose); f.json {
		return code, writeIndented(out, r)
	}
	_, err = io.WriteString(out, text.String())
	return code, err
}

// writeCertificates saves a whole proof. After an interrupt it saves the new
// certificates with the old ones, so that the next run goes on from there.
func (f *specProveFlags) writeCertificates(r *proofReport) error {
	if !f.save || !r.Inductive && !r.Interrupted {
		return nil
	}
	all := &smt.Result{Obligations: slices.Clone(r.Obligations)}
	for i, o := range all.Obligations {
		if o.Status == smt.Undecided {
			all.Obligations[i].Certificate = f.Certificates[o.Name]
		}
	}
	return os.WriteFile(certificateFile(r.Model), []byte(all.Certificates()), 0o644)
}

// unsafeInFileName matches what the names of obligations can have, and those of
// files cannot on some system.
var unsafeInFileName = regexp.MustCompile(`[\s!/\\:*?"<>|]`)

func (f *specProveFlags) writeScripts(r *smt.Result) error {
	if f.scripts == "" {
		return nil
	}
	err, uses := os.MkdirAll(f.scripts, 0o755), map[string]int{}
	for _, o := range r.Obligations {
		if err != nil || o.Script == "" {
			continue
		}
		name := unsafeInFileName.ReplaceAllString(strings.NewReplacer("(", "", ")", "").Replace(o.Name), "-")
		if uses[name]++; uses[name] > 1 {
			name += fmt.Sprint(".", uses[name])
		}
		err = os.WriteFile(filepath.Join(f.scripts, name+".smt2"), []byte(o.Script), 0o644)
	}
	return err
}
