package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/detector/quality/tradeoff"
)

func newDetector() *cobra.Command {
	command := &cobra.Command{
		Use:   "detector",
		Args:  cobra.NoArgs,
		RunE:  func(command *cobra.Command, _ []string) error { return command.Help() },
		Short: "Compare failure detectors and their settings",
	}
	command.AddCommand(newDetectorPlot())
	return command
}

// plotFlags has the flags of tenet detector plot.
type plotFlags struct {
	network              tradeoff.Network
	input                tradeoff.Format
	acceptable           []time.Duration
	format, theme        string
	output, heartbeatsTo string
}

func newDetectorPlot() *cobra.Command {
	f := &plotFlags{}
	command := &cobra.Command{
		Use:   "plot [FILE]",
		Short: "Plot detection time against false suspicions for each failure detector",
		Long: `Plot replays heartbeat arrival times through each failure detector, at many thresholds. The SVG
chart shows how soon each detector would detect a crash, and how often it would suspect a live node.
The best settings are at the lower left. Without FILE, the heartbeats are generated.

FILE has one row per heartbeat: the time, and the node if there are several. All nodes must have
been up throughout. "-" reads standard input.

  text     UTF-8 or UTF-16, separated by commas, semicolons, tabs or spaces; the header is optional
  times    seconds, Unix times in s, ms, us or ns, or ISO 8601; a decimal point or comma
  columns  by name (time, timestamp, time_ms; node, host, peer), by flag, or by position`,
		Example: `  tenet detector plot -o detectors.svg
  tenet detector plot --jitter 200ms --loss 0.02 --pauses 6 --pause 2s -o detectors.svg
  tenet detector plot --acceptable-pause 3s -o detectors.svg heartbeats.csv`,
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: completeFiles,
		RunE:              f.run,
	}
	flags := command.Flags()
	flags.DurationVar(&f.network.Interval, "interval", time.Second, "heartbeat interval; measured if FILE is given")
	flags.DurationVar(&f.network.Duration, "duration", 24*time.Hour, "duration of the generated trace")
	flags.DurationVar(&f.network.Jitter, "jitter", 20*time.Millisecond, "mean network delay, exponentially distributed")
	flags.DurationVar(&f.network.Busy, "busy-jitter", 200*time.Millisecond, "mean network delay during every other hour")
	flags.Float64Var(&f.network.Loss, "loss", 0.001, "fraction of heartbeats lost")
	flags.Float64Var(&f.network.Pauses, "pauses", 1, "sender pauses per hour")
	flags.DurationVar(&f.network.Pause, "pause", time.Second, "mean length of a sender pause")
	flags.Uint64Var(&f.network.Seed, "seed", 1, "random seed")
	flags.DurationSliceVar(&f.acceptable, "acceptable-pause", nil, "acceptable pauses for phi accrual: up to 4 `durations`, one curve each (default: 0s and the interval)")
	flags.Lookup("acceptable-pause").DefValue = "" // not []
	flags.StringVar(&f.format, "format", "svg", "output format: svg, or csv for the plotted values")
	flags.StringVar(&f.theme, "theme", "auto", "color theme: light, dark, or auto to follow the viewer")
	flags.StringVarP(&f.output, "output", "o", "-", "output file; - is standard output")
	flags.StringVar(&f.heartbeatsTo, "keep", "", "save the generated heartbeats to this CSV file")
	flags.StringVar(&f.input.NodeColumn, "node-column", "", `name or number of the node column; "none" for a single node`)
	timeFlags(command, &f.input.TimeColumn, &f.input.TimeFormat, &f.input.Decimal)
	complete(command, "format", []string{"svg", "csv"})
	complete(command, "theme", []string{"auto", "light", "dark"})
	return command
}

func (f *plotFlags) run(command *cobra.Command, args []string) error {
	if !slices.Contains([]string{"svg", "csv"}, f.format) {
		return fmt.Errorf("--format %q: expected svg or csv", f.format)
	}
	picture := tradeoff.Picture{Theme: tradeoff.Theme(f.theme)}
	switch f.theme {
	case "auto":
		picture.Theme = tradeoff.Auto
	case "light", "dark":
	default:
		return fmt.Errorf("--theme %q: expected auto, light or dark", f.theme)
	}
	traces, err := f.heartbeats(command, args)
	if err != nil {
		return err
	}
	if i := slices.IndexFunc(traces, func(t tradeoff.Trace) bool { return len(t.Arrivals) == 1 }); i >= 0 {
		command.PrintErrf("warning: nodes with a single heartbeat are ignored, such as %.40q\n", traces[i].Node)
	}
	options := tradeoff.Options{Pauses: f.acceptable}
	if len(args) == 0 || command.Flags().Changed("interval") {
		options.Interval = f.network.Interval
	}
	curves, err := tradeoff.Compare(command.Context(), traces, options)
	if err != nil {
		return err
	}
	picture.Note = f.note(args, traces)
	write := func(w io.Writer) error {
		if f.format == "csv" {
			return tradeoff.WriteTable(w, curves)
		}
		return tradeoff.WriteSVG(w, curves, picture)
	}
	if f.output == "-" {
		return write(dataOut(command))
	}
	return createFile(f.output, write)
}

// heartbeats reads or generates the heartbeats.
func (f *plotFlags) heartbeats(command *cobra.Command, args []string) ([]tradeoff.Trace, error) {
	if len(args) == 0 {
		if f.input != (tradeoff.Format{}) {
			return nil, errors.New("--time-column, --node-column, --time-format and --decimal need a FILE")
		}
		trace, err := f.network.Trace()
		traces := []tradeoff.Trace{trace}
		if err == nil && f.heartbeatsTo != "" {
			err = createFile(f.heartbeatsTo, func(w io.Writer) error { return tradeoff.WriteCSV(w, traces) })
		}
		return traces, err
	}
	for _, flag := range []string{"duration", "jitter", "busy-jitter", "loss", "pauses", "pause", "seed", "keep"} {
		if command.Flags().Changed(flag) {
			return nil, fmt.Errorf("--%s is for generated heartbeats: omit it, or omit FILE", flag)
		}
	}
	if args[0] == "-" {
		return f.input.ReadCSV(command.InOrStdin())
	}
	file, err := os.Open(args[0])
	if err != nil {
		return nil, err
	}
	defer file.Close() //nolint:errcheck // it was only read
	traces, err := f.input.ReadCSV(file)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", args[0], err)
	}
	return traces, nil
}

// note describes the source of the heartbeats.
func (f *plotFlags) note(args []string, traces []tradeoff.Trace) string {
	count, watched := 0, time.Duration(0)
	for _, t := range traces {
		count += len(t.Arrivals)
		watched += t.Duration()
	}
	if len(args) > 0 {
		source := args[0]
		if source == "-" {
			source = "standard input"
		}
		return fmt.Sprintf("%d heartbeats of %s over %v, from %s", count, counted(len(traces), "live node"), watched.Round(time.Second), source)
	}
	n := f.network
	note := fmt.Sprintf("%d generated heartbeats, one every %v; jitter %v", count, n.Interval, n.Jitter)
	if n.Busy > 0 && n.Busy != n.Jitter {
		note += fmt.Sprintf(", and %v every other hour", n.Busy)
	}
	note += fmt.Sprintf("; %.3g%% lost", 100*n.Loss)
	if n.Pauses > 0 {
		note += fmt.Sprintf("; pauses of %v, %g per hour", n.Pause, n.Pauses)
	}
	return note
}
