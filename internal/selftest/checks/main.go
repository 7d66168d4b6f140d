// Command checks has the list of all checks of the project, and runs them, for
// Tenet's own tests. Run it in the root of a checkout:
//
//	go run ./internal/selftest/checks release          # all that the README claims
//	go run ./internal/selftest/checks soak -budget 8h  # all the rest
//	go run ./internal/selftest/checks run '^servers/'  # the checks that match
//	go run ./internal/selftest/checks list '/raft'     # their names and commands
//
// The merge gate, .ci/run, calls the subcommand nearest.
//
// It exits with 1 if a check fails, and with 2 if it cannot run the checks or is
// interrupted. The manual is docs/internals/testing.md.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/signal"
	"regexp"
	"runtime"
	"syscall"
	"time"
)

// errFailed means that a check has failed. The runner has printed which.
var errFailed = errors.New("a check has failed")

// errInterrupted means that a signal has ended the run.
var errInterrupted = errors.New("interrupted")

func main() {
	signals := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // as it is under nohup
		signals = append(signals, syscall.SIGHUP)
	}
	ctx, stop := signal.NotifyContext(context.Background(), signals...)
	err := execute(ctx, os.Stdout, os.Args[1:])
	stop()

	switch {
	case err == nil, errors.Is(err, flag.ErrHelp):
	case errors.Is(err, errFailed):
		os.Exit(1)
	default:
		fmt.Fprintln(os.Stderr, "checks:", err)
		os.Exit(2)
	}
}

// options are the flags and the argument of a subcommand.
type options struct {
	jobs    int
	seed    uint64
	full    bool
	budget  time.Duration
	changed string
	pattern *regexp.Regexp
}

// A subcommand chooses checks from the list, and does something with them.
type subcommand func(ctx context.Context, out io.Writer, o options) error

const usage = "expected release, soak, nearest, run PATTERN or list [PATTERN]"

func execute(ctx context.Context, out io.Writer, args []string) error {
	if len(args) == 0 {
		return errors.New("no subcommand: " + usage)
	}
	command, o, err := parse(args[0], args[1:])
	if err != nil {
		return err
	}
	return command(ctx, out, o)
}

// parse reads the flags of a subcommand. Each has only those that it uses.
func parse(name string, args []string) (subcommand, options, error) {
	var o options
	var command subcommand
	flags := flag.NewFlagSet("checks "+name, flag.ContinueOnError)
	flags.IntVar(&o.jobs, "jobs", defaultJobs(), "the number of checks that run at a time")

	const seedHelp = "the seed of the random checks; 0 draws one"
	const fullHelp = "give the long runs their full length, which is hours for some"
	takesPattern := false
	switch name {
	case "release":
		command = releaseCheck
	case "soak":
		command = soak
		takesPattern = true
		flags.Uint64Var(&o.seed, "seed", 0, seedHelp)
		flags.BoolVar(&o.full, "full", false, fullHelp)
		flags.DurationVar(&o.budget, "budget", 8*time.Hour, "stop after this time")
	case "nearest":
		command = nearest
		flags.DurationVar(&o.budget, "budget", 30*time.Minute, "stop after this time")
		flags.StringVar(&o.changed, "changed", "", "the `file` that lists the changed files, one on each line")
	case "run", "list":
		command = runMatching
		if name == "list" {
			command = listMatching
		}
		takesPattern = true
		flags.Uint64Var(&o.seed, "seed", 0, seedHelp)
		flags.BoolVar(&o.full, "full", false, fullHelp)
	default:
		return nil, o, fmt.Errorf("unknown subcommand %q: %s", name, usage)
	}
	if err := flags.Parse(args); err != nil {
		return nil, o, err
	}

	switch {
	case o.jobs < 1:
		return nil, o, fmt.Errorf("-jobs %d: expected 1 or more", o.jobs)
	case flags.Lookup("budget") != nil && o.budget <= 0:
		return nil, o, fmt.Errorf("-budget %v: expected a time such as 30m", o.budget)
	case name == "nearest" && o.changed == "":
		return nil, o, errors.New("nearest needs -changed FILE")
	case name == "run" && flags.NArg() == 0:
		return nil, o, errors.New("run needs a regular expression, such as '^servers/': the subcommand list prints the names")
	case flags.NArg() > 0 && !takesPattern:
		return nil, o, fmt.Errorf("unexpected argument %q: %s takes only flags", flags.Arg(0), name)
	case flags.NArg() > 1:
		return nil, o, fmt.Errorf("unexpected argument %q: expected one pattern, after all flags", flags.Arg(1))
	}

	pattern, err := regexp.Compile(flags.Arg(0))
	if err != nil {
		return nil, o, err
	}
	o.pattern = pattern
	if o.seed == 0 {
		o.seed = 1 + rand.Uint64N(1<<30)
	}
	return command, o, nil
}

// defaultJobs is a job for each core, since most checks use one core, or wait.
// The limit is for the memory: a large model can take several gigabytes.
func defaultJobs() int { return min(runtime.GOMAXPROCS(0), 4) }
