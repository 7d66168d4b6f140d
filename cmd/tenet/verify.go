package main

import (
	"context"
	"fmt"
	"io"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/explore/evidence"
)

// verifyFlags has the flags that say how much is checked.
type verifyFlags struct {
	deep bool
	json bool
	seed uint64
}

func newVerify() *cobra.Command {
	f := &verifyFlags{}
	command := &cobra.Command{
		Use:       "verify [PROTOCOL...]",
		Args:      cobra.ArbitraryArgs,
		ValidArgs: protocolNames(verified),
		Short:     "Climb the ladder of evidence of each protocol, and print it",
		Long: `The ladder: 1 its specification; 2 its code, in all schedules within bounds, and each step of it held to the
specification; 3 random schedules; 4 simulated clusters under faults; 5 real processes; 6 planted bugs.
A protocol is verified with its parts: kv with eventual, causal and shard, twopc with paxoscommit.

Exit codes: 0 nothing that was run is violated, 1 something is, 2 wrong usage, 3 interrupted.`,
		Example: `  tenet verify
  tenet verify twopc --deep`,
	}
	command.Flags().BoolVar(&f.deep, "deep", false, "use the larger bounds too: hours, and 10 GB below the folder for temporary files")
	command.Flags().BoolVar(&f.json, "json", false, "print the result as JSON")
	command.Flags().Uint64Var(&f.seed, "seed", 1, "the seed of schedules and simulations")
	command.RunE = func(command *cobra.Command, args []string) error {
		debug.SetGCPercent(gcPercent) // most objects live for one step only
		return f.run(command, args)
	}
	return command
}

func (f *verifyFlags) run(command *cobra.Command, args []string) error {
	chosen := verified
	if len(args) > 0 {
		chosen = nil
	}
	for _, arg := range args {
		p, err := evidence.Find(verified, arg)
		if err != nil {
			return err
		}
		for _, part := range verified {
			if (part == p || part.Within == p.Name) && !slices.Contains(chosen, part) {
				chosen = append(chosen, part)
			}
		}
	}
	ladders := []*evidence.Ladder{}
	for _, p := range chosen {
		ladders = append(ladders, f.climb(command, p))
		if command.Context().Err() != nil {
			break
		}
	}
	if f.json {
		if err := writeIndented(command.OutOrStdout(), ladders); err != nil {
			return err
		}
	}
	return verdictCode(command.Context(), ladders)
}

// climb runs the ladder of one protocol, and prints each rung when it is done.
func (f *verifyFlags) climb(command *cobra.Command, p *evidence.Protocol) *evidence.Ladder {
	out := command.OutOrStdout()
	if f.json {
		out = io.Discard
	}
	fmt.Fprintf(out, "%s: %s\n", p.Name, p.Title)
	line, model := newStatusLine(command), ""
	l := p.Climb(command.Context(), evidence.Options{
		Deep: f.deep, Seed: f.seed, Progress: line.show,
		Report: func(r evidence.Rung) {
			line.clear()
			if r.Model != "" && r.Model != model {
				fmt.Fprintf(out, "  %s: %s\n", r.Model, r.Bounds)
			}
			model = r.Model
			writeRung(out, &r)
		},
	})
	line.end()
	fmt.Fprintf(out, "%s: %s, %.0f s\n", l.Protocol, l.Headline(), l.Seconds)
	return l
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
