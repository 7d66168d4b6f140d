package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/explore/evidence"
)

// verifyFlags has the flags that say how much is checked.
type verifyFlags struct {
	deep    bool
	shorten int
	only    string
	json    bool
	seed    uint64
}

// verifyMemory is the soft memory limit without --deep. The default models need
// much less, but the collector would let the heap grow to five times that.
const verifyMemory = 1536 << 20

func newVerify() *cobra.Command {
	f := &verifyFlags{}
	command := &cobra.Command{
		Use:       "verify [PROTOCOL...]",
		Args:      cobra.ArbitraryArgs,
		ValidArgs: protocolNames(verified),
		Short:     "Run all checks for each protocol, and print the results",
		Long: `The checks: 1 the specification, and the proofs of its rules for any size; 2 the code, in all schedules within bounds,
with every step checked against the specification, and against the proved rules there and in simulations; 3 random
schedules; 4 simulated clusters under faults; 5 real processes; 6 injected bugs.
Proofs are checked with only Go. With --deep, z3 or cvc5 proves them too, if one is installed.
A protocol is verified with its parts: kv with eventual, causal and shard, twopc with paxoscommit.
The name cluster stands for the deterministic simulation of whole nodes, with each service.

Exit codes: 0 nothing that was run is violated, 1 something is, 2 wrong usage, 3 interrupted.`,
		Example: `  tenet verify
  tenet verify twopc --deep
  tenet verify --deep --only 'raft/(MCTerms|simulation)$' --shorten 50`,
	}
	command.Flags().BoolVar(&f.deep, "deep", false, "use the larger bounds too: hours, and 10 GB in the directory for temporary files")
	command.Flags().IntVar(&f.shorten, "shorten", 1, "with --deep, divide the number of random runs and the time of real processes by this")
	command.Flags().StringVar(&f.only, "only", "", "a regular expression of the checks to run: PROTOCOL/MODEL, /proof, /rules, /schedules, /simulation, /processes or /planted")
	command.Flags().BoolVar(&f.json, "json", false, "print the result as JSON")
	command.Flags().Uint64Var(&f.seed, "seed", 1, "the seed of schedules and simulations")
	command.RunE = func(command *cobra.Command, args []string) error {
		debug.SetGCPercent(gcPercent) // most objects live for one step only
		// The user's GOMEMLIMIT wins.
		if !f.deep && debug.SetMemoryLimit(-1) == math.MaxInt64 {
			defer debug.SetMemoryLimit(debug.SetMemoryLimit(verifyMemory))
		}
		return f.run(command, args)
	}
	return command
}

// options validates the flags, and returns what they ask for.
func (f *verifyFlags) options() (evidence.Options, error) {
	o := evidence.Options{Deep: f.deep, Shorten: f.shorten, Seed: f.seed}
	switch {
	case f.shorten < 1:
		return o, fmt.Errorf("--shorten %d: expected 1 or more", f.shorten)
	case f.shorten > 1 && !f.deep:
		return o, errors.New("--shorten applies only to the runs of --deep: add --deep")
	case f.only == "":
		return o, nil
	}
	pattern, err := regexp.Compile(f.only)
	if err != nil {
		return o, fmt.Errorf("--only: %w", err)
	}
	o.Only = pattern.MatchString
	return o, nil
}

// choose returns the protocols that the arguments name, with their parts, as
// far as they have a selected check.
func (f *verifyFlags) choose(args []string, o evidence.Options) ([]*evidence.Protocol, error) {
	chosen := slices.Clone(verified)
	if len(args) > 0 {
		chosen = nil
	}
	for _, arg := range args {
		p, err := evidence.Find(verified, arg)
		if err != nil {
			return nil, err
		}
		for _, part := range verified {
			if (part == p || part.Within == p.Name) && !slices.Contains(chosen, part) {
				chosen = append(chosen, part)
			}
		}
	}
	if o.Only == nil {
		return chosen, nil
	}
	// The error lists the checks of the protocol that the pattern seems to mean.
	meant := chosen[max(0, slices.IndexFunc(chosen, func(p *evidence.Protocol) bool {
		return strings.HasPrefix(strings.TrimPrefix(f.only, "^"), p.Name+"/")
	}))]
	chosen = slices.DeleteFunc(chosen, func(p *evidence.Protocol) bool { return len(checksOf(p, o)) == 0 })
	if len(chosen) == 0 {
		return nil, fmt.Errorf("--only %q matches no check: with --deep=%t, %s has %s",
			f.only, f.deep, meant.Name, strings.Join(checksOf(meant, evidence.Options{Deep: f.deep}), ", "))
	}
	return chosen, nil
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
	ladders := []*evidence.Ladder{}
	for _, c := range climb(command, chosen, o) {
		if l := f.follow(command, c); l != nil {
			ladders = append(ladders, l)
		}
	}
	if f.json {
		if err := writeIndented(command.OutOrStdout(), ladders); err != nil {
			return err
		}
	}
	return verdictCode(command.Context(), ladders)
}

// climbing is the ladder of one protocol, while it is climbed.
type climbing struct {
	protocol *evidence.Protocol
	// line is the status line, from when the ladder is printed.
	line atomic.Pointer[statusLine]
	// rungs is closed when ladder is set, which stays nil if the command was
	// interrupted before its turn.
	rungs  chan evidence.Rung
	ladder *evidence.Ladder
}

// climb starts to climb the ladders, in their order. A ladder often waits for its
// processes or uses one core, so two are climbed at a time, unless large models
// need the memory.
func climb(command *cobra.Command, chosen []*evidence.Protocol, o evidence.Options) []*climbing {
	const mostRungs = 1024 // with more, a ladder waits until it is printed
	all, turns := make([]*climbing, len(chosen)), make(chan *climbing, len(chosen))
	for i, p := range chosen {
		all[i] = &climbing{protocol: p, rungs: make(chan evidence.Rung, mostRungs)}
		turns <- all[i]
	}
	close(turns)
	climber := func() {
		for c := range turns {
			if c == all[0] || command.Context().Err() == nil {
				own := o
				own.Progress, own.Report = c.show, func(r evidence.Rung) { c.rungs <- r }
				c.ladder = runChecks(command.Context(), c.protocol, own)
			}
			close(c.rungs)
		}
	}
	go climber()
	if !o.Deep {
		go climber()
	}
	return all
}

func (c *climbing) show(progress string) {
	if line := c.line.Load(); line != nil {
		line.show(progress)
	}
}

// follow prints each rung of a ladder when it is done. It returns the ladder, or
// nil if it was not begun.
func (f *verifyFlags) follow(command *cobra.Command, c *climbing) *evidence.Ladder {
	out := command.OutOrStdout()
	if f.json {
		out = io.Discard
	}
	line, model := newStatusLine(command), ""
	c.line.Store(line)
	title := sync.OnceFunc(func() { fmt.Fprintf(out, "%s: %s\n", c.protocol.Name, c.protocol.Title) })
	if command.Context().Err() == nil {
		title()
	}
	for r := range c.rungs {
		line.clear()
		title()
		if r.Model != "" && r.Model != model {
			fmt.Fprintf(out, "  %s: %s\n", r.Model, r.Bounds)
		}
		model = r.Model
		writeRung(out, &r)
	}
	line.end()
	if l := c.ladder; l != nil {
		title()
		fmt.Fprintf(out, "%s: %s, %.0f s\n", l.Protocol, l.Headline(), l.Seconds)
	}
	return c.ladder
}

// writeRung prints a row and, below it, the details of a violation.
func writeRung(w io.Writer, r *evidence.Rung) {
	indent := "  "
	if r.Model != "" {
		indent = "    "
	}
	fmt.Fprintf(w, "%-25s %-9s %5.0f s  %s\n", fmt.Sprintf("%s%d %s", indent, r.Rung, r.Name), r.Outcome, r.Seconds, r.Result)
	for _, line := range strings.Split(strings.TrimRight(r.Details, "\n"), "\n") {
		if r.Details != "" {
			fmt.Fprintf(w, "      %s\n", line)
		}
	}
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
