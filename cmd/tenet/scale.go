package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/scale"
	"github.com/tenet-go/tenet/scale/simulate"
	"github.com/tenet-go/tenet/scale/trace"
)

func newScale() *cobra.Command {
	command := &cobra.Command{
		Use:   "scale",
		Args:  cobra.NoArgs,
		RunE:  func(command *cobra.Command, _ []string) error { return command.Help() },
		Short: "Compare autoscaling policies",
	}
	command.AddCommand(newScaleSimulate())
	return command
}

// scaleFlags has the flags of tenet scale simulate.
type scaleFlags struct {
	read      trace.Options
	service   simulate.Service
	policy    scale.Policy
	percent   float64
	policies  []string
	output    string
	last      time.Duration
	why, json bool
}

func newScaleSimulate() *cobra.Command {
	f := &scaleFlags{policy: scale.New(0, 1, 1000)}
	command := &cobra.Command{
		Use:   "simulate FILE",
		Short: "Replay a recorded load under several scaling policies and compare their costs",
		Long: `Simulate replays a load under several scaling policies. It prints each policy's cost and how long
the load exceeded the capacity, and writes an SVG chart.

FILE has one series: the load of the whole service, in any unit, as a rate and not a counter. Each
value holds until the next. An empty value is a missing metric. "-" reads standard input.

  CSV    UTF-8 or UTF-16, separated by commas, semicolons, tabs or spaces; the header is optional
  JSON   pairs or objects, or a response of Prometheus, Graphite or CloudWatch
  times  seconds, Unix times in s, ms, us or ns, or dates such as 2026-03-01 12:00:00
  loads  numbers with a decimal point or comma, also as Grafana formats them: 1.43K req/s

Policies:
  hpa         Kubernetes' horizontal pod autoscaler, without a behavior field
  reactive    package scale without prediction
  predictive  package scale with prediction from trend and daily pattern
  same-cost   predictive, with its target raised until it costs no more than hpa`,
		Example: `  tenet scale simulate scale/simulate/testdata/taxi.csv
  tenet scale simulate --capacity 200 --startup 5m --last 24h -o day.svg trace.csv
  tenet scale simulate --min 0 --policy reactive --why trace.json`,
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: completeFiles,
		RunE:              f.run,
	}
	flags, p := command.Flags(), &f.policy
	flags.Float64Var(&f.service.Capacity, "capacity", 0, "maximum load per replica (default: 1/40 of the peak)")
	flags.DurationVar(&f.service.Startup, "startup", 2*time.Minute, "startup time of a replica")
	flags.DurationVar(&f.service.Every, "every", 15*time.Second, "interval between scaling decisions")
	flags.Float64Var(&f.percent, "target", 70, "target utilization of a replica, in `percent`")
	flags.IntVar(&p.Min, "min", p.Min, "minimum number of replicas; 0 scales to zero, except under hpa")
	flags.IntVar(&p.Max, "max", p.Max, "maximum number of replicas")
	flags.DurationVar(&p.Down.Window, "window", p.Down.Window, "stabilization window for scaling down")
	flags.DurationVar(&p.Idle, "idle", p.Idle, "time without load before scaling to zero")
	flags.StringSliceVar(&f.policies, "policy", simulate.Policies(), "`names` of the policies to run")
	flags.StringVar(&f.read.LoadColumn, "load-column", "", "name or number of the load column")
	timeFlags(command, &f.read.TimeColumn, &f.read.TimeFormat, &f.read.Decimal)
	flags.StringVarP(&f.output, "output", "o", "", `file for the chart; "" for none, - for standard output (default: NAME.scale.svg in the current directory)`)
	flags.DurationVar(&f.last, "last", 0, "plot only this duration at the end of the trace")
	flags.BoolVar(&f.why, "why", false, "print each change with its reason")
	flags.BoolVar(&f.json, "json", false, "print the results as JSON")
	command.MarkFlagsMutuallyExclusive("why", "json")
	complete(command, "policy", simulate.Policies())
	return command
}

// timeFlags registers the flags that the errors of package table refer to.
func timeFlags(command *cobra.Command, column, format, decimal *string) {
	command.Flags().StringVar(column, "time-column", "", "name or number of the time column")
	command.Flags().StringVar(format, "time-format", "", `unit of the times (ns, us, ms, s, m, h, d), or a Go layout such as "2/1/2006 15:04"`)
	command.Flags().StringVar(decimal, "decimal", "", `decimal mark: "." or ","`)
}

// check returns an error for each invalid flag.
func (f *scaleFlags) check(command *cobra.Command, file string) error {
	var wrong []error
	expect := func(ok bool, flag, expected string) {
		if !ok {
			wrong = append(wrong, fmt.Errorf("--%s %v: expected %s", flag, command.Flag(flag).Value, expected))
		}
	}
	s, p := &f.service, &f.policy
	expect(s.Capacity > 0 && s.Capacity <= 1e100 || !command.Flag("capacity").Changed, "capacity", "a load above 0")
	expect(s.Startup >= 0 && s.Startup <= 12*time.Hour, "startup", "0 to 12h")
	expect(s.Every > 0 && s.Every <= 12*time.Hour, "every", "more than 0, and at most 12h")
	expect(f.percent > 1 && f.percent <= 400, "target", "a percentage above 1, such as 70")
	expect(p.Min >= 0, "min", "at least 0")
	expect(p.Max >= max(p.Min, 1) && p.Max <= scale.MaxReplicas, "max", "1 to a million, and at least --min")
	expect(p.Down.Window >= 0, "window", "at least 0")
	expect(p.Idle >= 0, "idle", "at least 0")
	expect(f.last >= 0, "last", "at least 0")
	unknown := func(name string) bool { return !slices.Contains(simulate.Policies(), name) }
	expect(len(f.policies) > 0 && !slices.ContainsFunc(f.policies, unknown), "policy", "some of "+strings.Join(simulate.Policies(), ", "))
	in, _ := os.Stat(file)
	out, _ := os.Stat(f.output)
	expect(!os.SameFile(in, out), "output", "a file other than the input")
	expect(f.output != "-" || !f.json && !f.why, "output", "a file, since --json and --why use standard output")
	return errors.Join(wrong...)
}

// load reads the trace, and sets what depends on it.
func (f *scaleFlags) load(in io.Reader, file string) (err error) {
	if file != "-" {
		opened, err := os.Open(file)
		if err != nil {
			return err
		}
		defer opened.Close() //nolint:errcheck // it was only read
		in = opened
	}
	s, p := &f.service, &f.policy
	if s.Demand, err = trace.Read(in, f.read); err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	s.Capacity = cmp.Or(s.Capacity, s.Demand.Peak()/40, 1)
	p.Target, p.MaxAge = s.Capacity*f.percent/100, max(p.MaxAge, 2*s.Every)
	p.StartTimeout = max(p.StartTimeout, 2*s.Startup)
	p.Predict = scale.Predictive(s.Startup + s.Every)
	first := s.Demand[slices.IndexFunc(s.Demand, func(p trace.Point) bool { return !math.IsNaN(p.Load) })]
	s.Initial = max(int(min(math.Ceil(first.Load/p.Target), float64(p.Max))), p.Min, 1)
	return nil
}

func (f *scaleFlags) run(command *cobra.Command, args []string) error {
	name := filepath.Base(args[0])
	if name == "-" {
		name = "stdin"
	}
	if !command.Flag("output").Changed {
		f.output = strings.TrimSuffix(name, filepath.Ext(name)) + ".scale.svg"
	}
	if err := f.check(command, args[0]); err != nil {
		return err
	}
	if err := f.load(command.InOrStdin(), args[0]); err != nil {
		return err
	}
	if f.service.Demand.LooksCumulative() {
		command.PrintErrf("warning: %s: the load keeps rising like a counter; if it is one, export its rate, as with rate(...) in PromQL\n", args[0])
	}
	var results []*simulate.Result
	for i, policy := range f.policies {
		if decisions := f.service.Length() / f.service.Every; decisions > 50_000 && decisions <= simulate.MaxSteps {
			command.PrintErrf("policy %d of %d: %s, %d decisions per run\n", i+1, len(f.policies), policy, decisions)
		}
		r, err := f.service.Compare(command.Context(), policy, f.policy)
		if err != nil {
			return err
		}
		results = append(results, r)
	}
	draw := func(w io.Writer) error { return f.service.WriteSVG(w, "Scaling for "+name, results, f.last) }
	if f.output == "-" {
		return draw(dataOut(command))
	}
	if f.output != "" {
		if err := createFile(f.output, draw); err != nil {
			return err
		}
	}
	if f.json {
		return f.printJSON(command.OutOrStdout(), results)
	}
	return f.print(command.OutOrStdout(), results)
}

func (f *scaleFlags) print(out io.Writer, results []*simulate.Result) error {
	s := &f.service
	if f.why {
		for _, r := range results {
			for _, c := range r.Changes {
				fmt.Fprintf(out, "%s %s: %s\n", c.At.Format(time.DateTime), r.Name, c.Why)
			}
		}
	}
	unknown, gap := 0, time.Duration(0)
	for i, p := range s.Demand {
		if math.IsNaN(p.Load) {
			unknown++
		}
		gap = max(gap, p.At.Sub(s.Demand[max(i-1, 0)].At))
	}
	fmt.Fprintf(out, "%d points, at most %v apart, %d without a load.\n%v\n\n", len(s.Demand), gap, unknown, s)
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(table, "policy\ttarget\treplica-hours\tminutes under capacity\tload not served\tchanges\t")
	for _, r := range results {
		fmt.Fprintf(table, "%s\t%.0f%%\t%.1f\t%.1f\t%.3f%%\t%d\t\n", r.Name, 100*r.Target/s.Capacity, r.Cost, r.Under.Minutes(), 100*r.Unserved, len(r.Changes))
	}
	if f.output != "" {
		fmt.Fprintf(table, "\nWrote the chart to %s.\n", f.output)
	}
	return table.Flush()
}

func (f *scaleFlags) printJSON(out io.Writer, results []*simulate.Result) error {
	var all []map[string]any
	for _, r := range results {
		all = append(all, map[string]any{
			"policy": r.Name, "capacity": f.service.Capacity, "target": r.Target, "replicaHours": r.Cost,
			"minutesUnderCapacity": r.Under.Minutes(), "unserved": r.Unserved, "changes": len(r.Changes),
		})
	}
	encoder := json.NewEncoder(out)
	encoder.SetIndent("", "  ")
	return encoder.Encode(all)
}
