// Hunt measures how many injected bugs the simulator finds from random seeds,
// within a budget of CPU time for each. Run it in the module's root:
//
//	go run ./internal/harness/hunt [-budget 60s] [-only REGEXP] [-first SEED] DIR
//
// DIR has files *.patch that git apply takes. Those that change only function
// bodies of one file share one build, in which an environment variable selects
// the bug. A bug is found if a seed violates a property with it, and passes
// without it. A timeout or a crash of the simulator does not count.
//
// A bug also shifts the schedule of a run. So if the unchanged code fails any
// seeds, a find may be such a failure: check that its message fits the bug.
//
// The exit code is 1 if a patch does not apply or compile, whatever the rate.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"regexp"
	"syscall"
	"time"

	"github.com/tenet-go/tenet/mutants/matrix"
)

func main() {
	var s search
	flag.DurationVar(&s.budget, "budget", time.Minute, "the CPU time for each bug")
	flag.Uint64Var(&s.first, "first", 1, "the first seed")
	only := flag.String("only", "", "try only the patches whose file names match this regular expression")
	parallel := flag.Int("parallel", 1, "how many bugs to search for at a time")
	flag.Parse()
	if flag.NArg() != 1 || s.budget <= 0 {
		fmt.Fprintln(os.Stderr, "hunt: expected flags, with a positive budget, and then one directory of patches")
		flag.PrintDefaults()
		os.Exit(2)
	}
	if err := hunt(s, flag.Arg(0), *only, *parallel); err != nil {
		fmt.Fprintln(os.Stderr, "hunt:", err)
		os.Exit(1)
	}
}

func hunt(s search, dir, only string, parallel int) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	selected, err := regexp.Compile(only)
	if err != nil {
		return fmt.Errorf("-only: %w", err)
	}
	root, err := os.Getwd()
	if err != nil {
		return err
	}
	bugs, err := readBugs(ctx, root, dir, selected)
	if err != nil {
		return err
	}
	found := 0
	progress := func(_, _ int, row *matrix.Row) {
		if row.Results[0].Outcome == "" { // it does not compile
			fmt.Printf("broken %8s  %s\n", "", row.Name)
			return
		}
		result, verdict := row.Results[0], "missed"
		if result.Outcome == matrix.Caught {
			verdict = "found"
			found++
		}
		fmt.Printf("%-6s %6.1f s  %s: %s\n", verdict, result.CPUSeconds, row.Name, result.Why)
	}
	rung := matrix.Rung{Name: "hunt", Groups: []string{matrix.Scenario}, Checks: []matrix.Check{s}, OneBuild: true}
	// The limit is in wall time, and only ends a run that hangs.
	options := matrix.Options{Parallel: parallel, Limit: 2*time.Minute + 4*s.budget, Progress: progress}
	report, err := matrix.Run(ctx, root, []matrix.Rung{rung}, bugs, options)
	if err != nil {
		return err
	}
	fmt.Printf("found %d of %d, within %g CPU-seconds each, from seed %d\n", found, len(bugs), s.budget.Seconds(), s.first)
	for _, broken := range report.Broken {
		err = errors.Join(err, errors.New(broken))
	}
	return err
}
