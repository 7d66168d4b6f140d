package main

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/schedule"
	"github.com/tenet-go/tenet/internal/check/diagram"
	"github.com/tenet-go/tenet/internal/check/rundiagram"
)

func newReplay() *cobra.Command {
	var skipping bool
	var page pictureFile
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
	page.register(command, "the run")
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
		r, err := schedule.Replay(system, s, mode, nil)
		if r == nil {
			return fmt.Errorf("%s: %w", args[0], err)
		}
		return cmp.Or(printReplay(command, args[0], r, err), page.write(command, func() *diagram.Diagram {
			d := rundiagram.OfReplay(system, r, s.Value(schedule.PropertyKey))
			if err != nil {
				d.Verdict, d.Reason, d.Excerpt = diagram.Diverged, "The next event of the schedule does not match the code.", err.Error()
			}
			return d
		}))
	}
	return command
}

// printReplay prints the results of schedule.Replay.
func printReplay(command *cobra.Command, path string, r *schedule.Replayed, err error) error {
	out := command.OutOrStdout()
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
