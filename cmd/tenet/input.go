package main

import (
	"context"
	"fmt"
	"math"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/format/edn"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// inputFlags has the flags that say how to read a history.
type inputFlags struct {
	format      string
	independent bool
	fields      []string
	mapping     string
	order       string
	timeFormat  string
	readings    []string
	// start is the answer that --init gives, or "".
	start  history.Readings
	parsed *format.Mapping // set when the mapping is first read, since it may be a pipe
	packed bool            // transactions may come packed
	stdin  *rewindable     // set when standard input or a pipe is first read
}

func (f *inputFlags) register(command *cobra.Command) {
	names := make([]string, 0, len(format.Formats()))
	for _, name := range format.Formats() {
		names = append(names, string(name))
	}
	command.Flags().StringVar(&f.format, "format", "", "input format: "+strings.Join(names, ", ")+" (default: detected)")
	command.Flags().BoolVar(&f.independent, "independent", false, "values are pairs [key value] of independent objects (jepsen.independent)")
	command.Flags().StringSliceVar(&f.fields, "field", nil, "ROLE=NAME: read ROLE from the field or column NAME ("+strings.Join(format.Roles(), ", ")+")")
	command.Flags().StringVar(&f.mapping, "mapping", "", "`file` that says what the input's fields and words mean; a refusal prints a draft of it")
	command.Flags().StringVar(&f.order, "order", "", "event order: file or time (default: file order, which the times must not contradict)")
	command.Flags().StringVar(&f.timeFormat, "time-format", "", `Go layout of dates, such as "2/1/2006 15:04:05", or the unit of numbers, such as ms (default: ISO 8601 and other unambiguous forms)`)
	command.Flags().StringSliceVar(&f.readings, "reading", nil, "answers to the questions that the input raises: any of "+strings.Join(history.Questions(), ", "))
	complete(command, "format", names)
	complete(command, "order", []string{string(format.OrderFile), string(format.OrderTime)})
}

// complete registers the values of a flag for completion in the shell.
func complete(command *cobra.Command, flag string, values []string) {
	err := command.RegisterFlagCompletionFunc(flag, cobra.FixedCompletions(values, cobra.ShellCompDirectiveNoFileComp))
	if err != nil {
		panic(err) // the flag was registered just before
	}
}

// options returns the options of package format that the flags stand for.
func (f *inputFlags) options() (format.Options, error) {
	o := format.Options{Order: format.Order(f.order), TimeFormat: f.timeFormat, Fields: map[string]string{}}
	for _, field := range f.fields {
		role, name, _ := strings.Cut(field, "=")
		if o.Fields[role] != "" {
			return o, fmt.Errorf("--field %s is given twice", role)
		}
		o.Fields[role] = name
	}
	o.Readings = f.chosenReadings()
	if err := o.Readings.Validate(); err != nil {
		return o, err
	}
	var err error
	if o.Mapping, err = f.readMapping(); err != nil || f.format == "" {
		return o, err
	}
	o.Format, err = format.Parse(f.format)
	return o, err
}

// chosenReadings returns the answers of --reading and --init.
func (f *inputFlags) chosenReadings() history.Readings {
	return history.Readings(strings.Join(f.readings, ",")).Or(f.start)
}

// read reads the history in the named files, with a progress bar on a terminal.
func (f *inputFlags) read(ctx context.Context, command *cobra.Command, paths []string) (*history.History, format.Info, error) {
	options, err := f.options()
	if err != nil {
		return nil, format.Info{}, err
	}
	bar := newBar(command, "reading", sizeOf(paths[0]))
	options.Progress, options.Packed = bar.at, f.packed && !f.independent
	h, info, err := f.open(ctx, command, paths, options)
	bar.end()
	if err != nil {
		return nil, info, err
	}
	h.Readings = options.Readings.Or(h.Readings)
	if f.independent {
		err = history.Independent(h)
	}
	return h, info, err
}

// open reads the history in files or, if the only path is -, in the
// command's standard input.
func (f *inputFlags) open(ctx context.Context, command *cobra.Command, paths []string, o format.Options) (*history.History, format.Info, error) {
	name := paths[0]
	switch {
	case len(paths) > 1 || name != "-" && f.stdin == nil && !isPipe(name):
		return format.OpenAll(ctx, paths, o)
	case f.stdin != nil:
	case name == "-":
		f.stdin = &rewindable{source: command.InOrStdin()}
	default:
		pipe, err := os.Open(name)
		if err != nil {
			return nil, format.Info{}, err
		}
		context.AfterFunc(command.Context(), func() { _ = pipe.Close() }) // it was only read
		f.stdin = &rewindable{source: pipe}
	}
	if name == "-" {
		name = "stdin"
	}
	in, err := f.stdin.fromStart()
	if err != nil {
		return nil, format.Info{}, err
	}
	return format.Read(ctx, in, name, o)
}

func isPipe(path string) bool {
	stat, err := os.Stat(path)
	return err == nil && stat.Mode()&os.ModeNamedPipe != 0
}

func sizeOf(path string) int64 {
	if stat, err := os.Stat(path); err == nil && stat.Mode().IsRegular() {
		return stat.Size()
	}
	return 0
}

// modelFlags has the flags that choose a model.
type modelFlags struct {
	name   string
	config string
	// initFlag is the value of --init, and init that value unless it is initAny.
	initFlag, init string
	failedCAS      string
	nilReads       string
	permits        int
	negative       bool
}

func (f *modelFlags) register(command *cobra.Command, names []string) {
	flags := command.Flags()
	flags.StringVarP(&f.name, "model", "m", "", "model to check against: one that tenet history --help lists, or MODULE.tla (required, unless the input or the mapping names it)")
	flags.StringVar(&f.config, "config", "", "configuration `file` with the constants of --model MODULE.tla (default: MODULE.cfg, if it exists)")
	flags.StringVar(&f.initFlag, "init", "", "initial value, such as 0, text or {:x 0}; or any, if the store was in use (default: an empty store)")
	flags.StringVar(&f.failedCAS, "failed-cas", "not-applied", "meaning of a failed compare-and-set: not-applied (no effect) or observed (it saw another value)")
	flags.StringVar(&f.nilReads, "nil-reads", "value", "meaning of a read of nil: value (the register held nil) or unknown (no information, as in Knossos)")
	flags.IntVar(&f.permits, "permits", 0, "semaphore: the number of permits")
	flags.BoolVar(&f.negative, "negative-balances", false, "bank, jepsen-bank: accounts may be overdrawn")
	complete(command, "model", names)
	complete(command, "failed-cas", []string{"not-applied", "observed"})
	complete(command, "nil-reads", []string{"value", "unknown"})
}

// options returns the options of the model that the flags stand for.
func (f *modelFlags) options() (model.Options, error) {
	o := model.Options{Permits: f.permits, NegativeBalances: f.negative}
	switch f.failedCAS {
	case "not-applied":
	case "observed":
		o.ObserveFailedCAS = true
	default:
		return o, fmt.Errorf("--failed-cas %q: expected not-applied or observed", f.failedCAS)
	}
	switch f.nilReads {
	case "value":
	case "unknown":
		o.NilReadsUnknown = true
	default:
		return o, fmt.Errorf("--nil-reads %q: expected value or unknown", f.nilReads)
	}
	if f.init == "" {
		return o, nil
	}
	v, err := edn.Decode([]byte(f.init))
	if err != nil {
		return o, fmt.Errorf("--init %q: expected a value in EDN, such as 0, nil, \"text\" or {:x 0}: %w", f.init, err)
	}
	o.Init, o.HasInit = v, true
	return o, nil
}

// limitFlags has the flags that limit time and memory.
type limitFlags struct {
	timeout time.Duration
	memory  string
}

func (f *limitFlags) register(command *cobra.Command) {
	command.Flags().DurationVar(&f.timeout, "timeout", 5*time.Minute, "time limit (0: none)")
	command.Flags().StringVar(&f.memory, "memory", "4GiB", "memory limit, such as 500MB or 8GiB (0: none)")
}

// bytes returns the memory limit; -1 means none.
func (f *limitFlags) bytes() (int64, error) {
	n, err := parseBytes(f.memory)
	if err != nil {
		return 0, fmt.Errorf("--memory %q: expected a size such as 500MB or 8GiB", f.memory)
	}
	if n == 0 {
		return -1, nil
	}
	const least = 32 << 20 // the runtime and a small history need about half of this
	if n < least {
		return 0, fmt.Errorf("--memory %s: expected at least 32MiB, or 0 for no limit", f.memory)
	}
	return n, nil
}

func parseBytes(s string) (int64, error) {
	units := []struct {
		suffix string
		factor float64
	}{
		{"KiB", 1 << 10}, {"MiB", 1 << 20}, {"GiB", 1 << 30}, {"KB", 1e3}, {"MB", 1e6}, {"GB", 1e9},
		{"K", 1 << 10}, {"M", 1 << 20}, {"G", 1 << 30}, {"B", 1}, {"", 1},
	}
	for _, u := range units {
		number, found := strings.CutSuffix(s, u.suffix)
		if !found {
			continue
		}
		n, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
		if err != nil || n < 0 || !(n*u.factor < math.MaxInt64) {
			return 0, strconv.ErrSyntax
		}
		return int64(n * u.factor), nil
	}
	return 0, strconv.ErrSyntax
}
