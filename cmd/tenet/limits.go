package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/cmd/tenet/internal/limits"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/diagram"
)

func newLimits() *cobra.Command {
	command := &cobra.Command{
		Use: "limits", Args: cobra.NoArgs,
		RunE:  func(command *cobra.Command, _ []string) error { return command.Help() },
		Short: "Show the CAP and FLP impossibility results on running code",
		Long: `Limits runs the demonstrations of docs/start/limits.md. All of them are deterministic.

Exit codes: 0 the run has ended, 2 usage error or a failed run, 3 interrupted.`,
	}
	flp := &cobra.Command{Use: "flp", Args: cobra.NoArgs, RunE: command.RunE, Short: "Run consensus under a scheduler that tries to prevent a decision"}
	var seed uint64
	benor := newDrawnRun("benor", "Run Ben-Or until it decides", func(c *cobra.Command) (*diagram.Diagram, error) {
		return limits.BenOr(c.Context(), c.OutOrStdout(), seed)
	})
	benor.Flags().Uint64Var(&seed, "seed", 1, "seed of the coins")
	flp.AddCommand(benor, newDrawnRun("paxos", "Find a fair loop in which Paxos never decides", func(c *cobra.Command) (*diagram.Diagram, error) {
		return limits.Paxos(c.OutOrStdout())
	}))
	command.AddCommand(newLimitsCAP(), flp, newLimitsRounds())
	return command
}

func newDrawnRun(name, short string, run func(*cobra.Command) (*diagram.Diagram, error)) *cobra.Command {
	var page pictureFile
	command := &cobra.Command{Use: name, Short: short, Args: cobra.NoArgs, RunE: func(command *cobra.Command, _ []string) error {
		d, err := run(command)
		if err != nil {
			return err
		}
		return page.write(command, func() *diagram.Diagram { return d })
	}}
	page.register(command, "the run")
	return command
}

func newLimitsCAP() *cobra.Command {
	var dir string
	command := &cobra.Command{Use: "cap", Args: cobra.NoArgs, Short: "Use a strong and an eventual key during a partition"}
	command.Flags().StringVar(&dir, "histories", "", "write strong.edn and eventual.edn to this `directory`")
	command.RunE = func(command *cobra.Command, _ []string) error {
		strong, eventual, err := limits.CAP(command.OutOrStdout())
		if err != nil || dir == "" {
			return err
		}
		write := func(name, history string) error {
			return os.WriteFile(filepath.Join(dir, name), []byte(history), 0o666)
		}
		if err := cmp.Or(os.MkdirAll(dir, 0o777), write("strong.edn", strong), write("eventual.edn", eventual)); err != nil {
			return fmt.Errorf("--histories: %w", err)
		}
		return nil
	}
	return command
}

func newLimitsRounds() *cobra.Command {
	var s limits.Series
	command := &cobra.Command{Use: "rounds", Args: cobra.NoArgs, Short: "Count the rounds of Ben-Or under an adversarial scheduler"}
	flags := command.Flags()
	flags.IntSliceVar(&s.Nodes, "nodes", []int{3, 5}, "cluster sizes, from 3 to 15")
	flags.Uint64Var(&s.Seed, "seed", 1, "seed of the first run; later runs use the following seeds")
	flags.IntVar(&s.Runs, "runs", 100, "number of runs for each size")
	flags.IntVar(&s.Limit, "max-rounds", 1000, "count a run as undecided after this many rounds")
	flags.BoolVar(&s.Predict, "predict-coins", false, "let the scheduler know each coin a round in advance")
	command.RunE = func(command *cobra.Command, _ []string) error {
		err := cmp.Or(atLeast("runs", s.Runs, 1), atLeast("max-rounds", s.Limit, 1))
		for _, n := range s.Nodes {
			err = cmp.Or(err, evidence.Between("nodes", n, 3, 15))
		}
		if err != nil {
			return err
		}
		line := newStatusLine(command)
		s.Progress = func(nodes, run int) { line.show(fmt.Sprintf("%d nodes: run %d of %d", nodes, run, s.Runs)) }
		table, err := limits.Rounds(command.Context(), s)
		if line.end(); err != nil && command.Context().Err() != nil {
			return exitCode(exitUndecided)
		} else if err == nil {
			_, err = fmt.Fprint(command.OutOrStdout(), table)
		}
		return err
	}
	return command
}
