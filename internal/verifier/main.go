// Command verifier proves that the Go code of a package follows the proved rules
// of its protocol. docs/check/code-proofs.md describes the method.
//
//	go run -C internal/verifier . [flags] [./paxos ...]
//
// Packages are relative to the root of the checkout. The default is all that have
// a complete proof. The exit code is 1 if a proof fails or cvc5 does not
// confirm it, and 2 for bad input.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/verifier/smt"
	"github.com/tenet-go/tenet/internal/verifier/symbolic"
)

// The exit codes.
const (
	proved    = 0
	notProved = 1
	badInput  = 2
)

func main() {
	debug.SetGCPercent(400)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	code := run(ctx, os.Args[1:], os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

// command is a parsed command line.
type command struct {
	symbolic.Options
	patch, script   string
	cache           string
	verbose, replay bool
	packages        []string

	queries    string // a directory
	cvc5       bool
	cvc5Replay smt.Replay
}

func parse(args []string, stderr io.Writer) (c command, err error) {
	flags := flag.NewFlagSet("verifier", flag.ContinueOnError)
	flags.SetOutput(stderr)
	pattern := func(into **regexp.Regexp) func(string) error {
		return func(text string) (err error) {
			*into, err = regexp.Compile(text)
			return err
		}
	}
	flags.Func("run", "prove only the theorems and contracts that match `regexp`", pattern(&c.Run))
	flags.Func("case", "prove only the cases that match `regexp`", pattern(&c.Case))
	flags.IntVar(&c.Failures, "failures", 1, "stop after `n` failures")
	flags.IntVar(&c.Limit, "limit", symbolic.DefaultLimit, "the solver's limit for one obligation, in its `units` of work")
	flags.StringVar(&c.patch, "patch", "", "prove the code as the patch in `file` would change it")
	flags.StringVar(&c.script, "script", "", "write what the solver is asked to `file`")
	flags.StringVar(&c.cache, "cache", "", "while writing a proof, skip the queries that `file` remembers as proved")
	flags.BoolVar(&c.cvc5, "cvc5", false, "replay in cvc5 each query that Z3 answers with unsat")
	flags.IntVar(&c.cvc5Replay.Every, "cvc5-every", 1, "replay only one query in `n`")
	flags.IntVar(&c.cvc5Replay.Limit, "cvc5-limit", smt.DefaultCVC5Limit, "cvc5's limit for one query, in its `units` of work")
	flags.StringVar(&c.queries, "queries", "", "save those queries and cvc5's answers in `dir`; -cvc5 does not repeat what is there")
	flags.BoolVar(&c.Examples, "example", true, "print a counterexample for each failure")
	flags.BoolVar(&c.replay, "replay", true, "replay each counterexample on the compiled code")
	flags.BoolVar(&c.verbose, "v", false, "list the cases, slow obligations and functions")
	err = flags.Parse(args)
	if err == nil && min(c.Limit, c.Failures, c.cvc5Replay.Limit, c.cvc5Replay.Every) < 1 {
		err = errors.New("-limit, -failures, -cvc5-limit and -cvc5-every must be 1 or more")
		fmt.Fprintln(stderr, "verifier:", err)
	}
	if err == nil && c.cache != "" && (c.cvc5 || c.queries != "") {
		err = errors.New("-cache skips queries, so it cannot be combined with -cvc5 or -queries")
		fmt.Fprintln(stderr, "verifier:", err)
	}
	if err == nil && slices.Contains(proof.Proved, strings.TrimPrefix(c.queries, "./")) {
		err = fmt.Errorf("-queries %s: expected a directory for the queries, before the package", c.queries)
		fmt.Fprintln(stderr, "verifier:", err)
	}
	for _, name := range flags.Args() {
		if err == nil && !strings.HasPrefix(name, "./") {
			err = fmt.Errorf("%s: expected a package such as ./paxos, after all flags", name)
			fmt.Fprintln(stderr, "verifier:", err)
		}
	}
	if c.packages = flags.Args(); len(c.packages) == 0 {
		for _, core := range proof.Proved {
			c.packages = append(c.packages, "./"+core)
		}
	}
	return c, err
}

func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	c, err := parse(args, stderr)
	if errors.Is(err, flag.ErrHelp) {
		return 0
	}
	if err != nil {
		return badInput
	}
	ok, err := c.run(ctx, stdout)
	switch {
	case err != nil && ctx.Err() != nil:
		fmt.Fprintln(stderr, "verifier: interrupted; the proof is incomplete")
		return badInput
	case err != nil:
		fmt.Fprintln(stderr, "verifier:", err)
		return badInput
	case !ok:
		return notProved
	}
	return proved
}

func (c command) run(ctx context.Context, out io.Writer) (ok bool, err error) {
	if c.cvc5 { // a missing cvc5 is reported before the proof, which takes minutes
		if c.cvc5Replay.Version, err = smt.CVC5Version(ctx); err != nil {
			return false, err
		}
	}
	source := symbolic.Source{}
	if source.Dir, err = findRoot(); err != nil {
		return false, err
	}
	source.Specs = os.DirFS(filepath.Join(source.Dir, "spec"))
	if c.patch != "" {
		if source.Overlay, err = patched(ctx, source.Dir, c.patch); err != nil {
			return false, err
		}
	}
	if c.Progress = out; c.verbose {
		c.Details = out
	}
	if c.script != "" {
		file, err := os.Create(c.script)
		if err != nil {
			return false, err
		}
		defer func() { err = errors.Join(err, file.Close()) }()
		c.Script = file
	}
	if c.cache != "" {
		if c.Cache, err = symbolic.OpenCache(c.cache); err != nil {
			return false, err
		}
		defer func() { err = errors.Join(err, c.Cache.Close()) }()
	}
	if c.cvc5 && c.queries == "" {
		if c.queries, err = os.MkdirTemp("", "queries"); err != nil {
			return false, err
		}
		defer func() { err = errors.Join(err, os.RemoveAll(c.queries)) }()
	}
	ok = true
	for _, source.Package = range c.packages {
		holds, err := c.check(ctx, out, source)
		if err != nil {
			return false, err
		}
		ok = ok && holds
	}
	return ok, nil
}

// check proves a package, and with -cvc5 replays the queries of the proof.
func (c command) check(ctx context.Context, out io.Writer, source symbolic.Source) (ok bool, err error) {
	var file string
	if c.queries != "" {
		if file, err = queriesFile(ctx, c.queries, source, c.Options); err != nil {
			return false, err
		}
	}
	if !c.cvc5 {
		return c.prove(ctx, out, source, file)
	}
	if _, err := os.Stat(file); err == nil {
		fmt.Fprintf(out, "%s: Z3 does not run, because %s has the queries of this proof\n", source.Package, file)
		if c.Run != nil || c.Case != nil {
			fmt.Fprintln(out, "this is part of the proof: -run and -case have selected the queries")
		}
	} else if ok, err := c.prove(ctx, out, source, file); !ok {
		return false, err
	}
	return c.secondOpinion(ctx, out, source.Package, file)
}

// prove proves a package, and saves the queries in file, unless that is "".
func (c command) prove(ctx context.Context, out io.Writer, source symbolic.Source, file string) (ok bool, err error) {
	program, err := symbolic.Load(ctx, source)
	if err != nil {
		return false, err
	}
	if c.patch != "" && !program.IsPatched() {
		fmt.Fprintf(out, "%s changes no file that %s depends on\n", c.patch, source.Package)
	}
	report, err := proveAndSave(ctx, program, c.Options, file)
	if err != nil {
		return false, err
	}
	for _, f := range report.Failures {
		fmt.Fprintf(out, "\n%v\n", f)
		if f.Example == nil || f.Example.Call == nil || !c.replay {
			continue
		}
		text, err := replayed(ctx, source, f.Example.Call)
		if err != nil {
			text = "  cannot be replayed: " + err.Error()
		}
		fmt.Fprintln(out, text)
	}
	c.print(out, source.Package, report)
	return len(report.Failures) == 0, nil
}

// findRoot returns the checkout that the current directory is in.
func findRoot() (string, error) {
	dir, err := os.Getwd()
	for ; err == nil; dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "internal", "proof")); err == nil {
			return dir, nil
		}
		if dir == filepath.Dir(dir) {
			err = errors.New("the current directory is not in a checkout of Tenet")
		}
	}
	return "", err
}

func (c command) print(out io.Writer, name string, r *symbolic.Report) {
	if len(r.Failures) > 0 {
		return
	}
	fmt.Fprintf(out, "%s: proved %d theorems in %d cases: %d functions, %.0f paths, %d solver queries, %d lines of proof\n",
		name, r.Theorems, r.Cases, len(r.Functions()), r.Paths, r.Queries, r.Lines())
	if c.Run != nil || c.Case != nil {
		fmt.Fprintln(out, "this is part of the proof: it takes the lemmas, contracts and cases that were left out for granted")
	}
	if r.Cached > 0 {
		fmt.Fprintf(out, "%d queries were taken from the cache: run again without -cache before you rely on this\n", r.Cached)
	}
	list := func(title string, items []string) { fmt.Fprintf(out, "%s: %s\n", title, strings.Join(items, ", ")) }
	if c.verbose {
		list("functions", r.Functions())
	}
	if r.Unreachable > 0 {
		fmt.Fprintf(out, "branches that are listed as unreachable: %d\n", r.Unreachable)
	}
	list("rules applied", slices.Sorted(maps.Keys(r.Rules)))
	list("invariants of the rules used", slices.Sorted(maps.Keys(r.Invariants)))
	for _, a := range assumptions(r) {
		fmt.Fprintln(out, "assumes:", a)
	}
}

// assumptions returns what docs/check/code-proofs.md lists for a core.
func assumptions(r *symbolic.Report) []string {
	if len(r.Models) == 0 {
		return r.Assumptions()
	}
	return append(r.Assumptions(), "the verifier's models of `"+strings.Join(slices.Sorted(maps.Keys(r.Models)), "`, `")+"`")
}
