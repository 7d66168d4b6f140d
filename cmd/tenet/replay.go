package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/schedule"
)

func newReplay() *cobra.Command {
	var skipping bool
	command := &cobra.Command{
		Use:   "replay FILE",
		Args:  cobra.ExactArgs(1),
		Short: "Replay a saved schedule and print its transcript",
		Long: `Replay runs the events of a saved schedule on the system that the file's header
names. It stops with an error at the first event that is not enabled.

Exit codes: 0 no violation, 1 a property is violated, 2 the schedule does not match
the code.`,
		Example: `  tenet replay violation.schedule`,
	}
	command.Flags().BoolVar(&skipping, "skip", false, "skip events that are not enabled, instead of stopping")
	command.RunE = func(command *cobra.Command, args []string) error {
		s, err := schedule.ReadFile(args[0])
		if err != nil {
			return err
		}
		system, err := evidence.Named(explored, s.Value(schedule.SystemKey))
		if err == nil && s.Value(schedule.PropertyKey) == explore.Rules {
			err = evidence.Monitor(explored, system)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", args[0], err)
		}
		mode := schedule.Strict
		if skipping {
			mode = schedule.Skipping
		}
		return replay(command, args[0], system, s, mode)
	}
	return command
}

func replay(command *cobra.Command, path string, system *explore.System, s *schedule.Schedule, mode schedule.Mode) error {
	out := command.OutOrStdout()
	r, err := schedule.Replay(system, s, mode, nil)
	var divergence *schedule.Divergence
	switch {
	case errors.As(err, &divergence):
		if err := schedule.Transcript(out, &r.Run); err != nil {
			return err
		}
		return fmt.Errorf("%s: %w", path, err)
	case err != nil:
		return fmt.Errorf("%s: %w", path, err)
	case r.Violation != nil:
		if err := schedule.Report(out, r.Violation, ""); err != nil {
			return err
		}
		return exitCode(exitViolated)
	}
	if err := schedule.Transcript(out, &r.Run); err != nil {
		return err
	}
	for _, d := range r.Departures {
		fmt.Fprintf(out, "Not replayed: %v\n", d)
	}
	fmt.Fprintf(out, "%d events were replayed without a safety violation.\n", len(r.Run.Transitions))
	return nil
}
