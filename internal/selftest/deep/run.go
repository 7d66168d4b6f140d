package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// keptOutput is how many bytes of a check's output are kept: the last ones.
const keptOutput = 16 << 20

// shownOutput is how many of them a failure prints.
const shownOutput = 16 << 10

// runner runs checks in the current directory, one command at a time: most of them use
// both cores, and some much memory.
type runner struct {
	out io.Writer
	// scratch is a temporary directory. It has the commands tenet and cputime.
	scratch string
	// goFlags are the user's GOFLAGS.
	goFlags string
	tier    *tier
	// limit returns how long a command may take.
	limit func([]check) time.Duration
	// strict makes a check fail if something that it needs is missing.
	strict bool
	length length
	seed   func(*check) uint64
	// left returns what is left of the budget.
	left func() time.Duration
	// record receives the results of each command, without inputs and commit.
	record func([]check, []result) error
}

// tally counts the runs of checks.
type tally struct {
	passed, cutOff, skipped, beyondBudget int
	failed                                []string
}

// print prints the counts, and reports whether no check has failed.
func (t *tally) print(out io.Writer) (ok bool) {
	for _, name := range t.failed {
		fmt.Fprintln(out, "FAILED:", name)
	}
	if t.cutOff+t.beyondBudget > 0 {
		fmt.Fprintf(out, "%d checks were cut off, and %d did not fit into the budget.\n", t.cutOff, t.beyondBudget)
	}
	fmt.Fprintf(out, "deep: %d passed, %d failed, %d skipped\n", t.passed, len(t.failed), t.skipped)
	return t.failed == nil
}

// run runs all checks that fit, also after a failure, and reports whether none
// failed.
func (r *runner) run(ctx context.Context, checks []check) (ok bool, err error) {
	var t tally
	for queue := checks; len(queue) > 0; {
		position := fmt.Sprintf("%4d/%d ", len(checks)-len(queue)+1, len(checks))
		var next []check
		next, queue = r.tier.nextRun(queue, r.left())
		if len(next) == 0 {
			t.beyondBudget++
			continue
		}
		if _, err := r.runOne(ctx, next, &t, position); err != nil || ctx.Err() != nil {
			return false, err
		}
	}
	return t.print(r.out), nil
}

// runOne runs a check, or members of one batch. It prints, counts and records their
// results. There are none if the command cannot start, is interrupted, or outlasts
// the budget.
func (r *runner) runOne(ctx context.Context, checks []check, t *tally, position string) ([]result, error) {
	first := &checks[0]
	title := first.name
	if len(checks) > 1 {
		title += fmt.Sprintf(" and %d more", len(checks)-1)
	}
	fmt.Fprintf(r.out, "%s%-58s ", position, title)
	if missing := first.missing(ctx); missing != nil {
		fmt.Fprintf(r.out, "SKIPPED: it needs %v: see docs/internals/testing.md\n", missing)
		if r.strict {
			t.failed = append(t.failed, title)
		} else {
			t.skipped += len(checks)
		}
		return nil, nil
	}

	inBudget, cancel := context.WithTimeout(ctx, r.left())
	defer cancel()
	ran, output, err := r.executeTwice(inBudget, checks)
	switch {
	case err != nil:
		return nil, err
	case ctx.Err() != nil:
		fmt.Fprintln(r.out, "interrupted")
		return nil, nil
	case inBudget.Err() != nil:
		fmt.Fprintln(r.out, "stopped without a result: the budget is used up")
		t.beyondBudget += len(checks)
		return nil, nil
	}
	r.report(checks, ran, output, t)
	return ran, r.record(checks, ran)
}

// report prints and counts the results of one command.
func (r *runner) report(checks []check, ran []result, output []byte, t *tally) {
	summary := ran[0]
	for _, res := range ran[1:] {
		summary.seconds += res.seconds
		summary.note = ""
		if res.outcome == fail {
			summary.outcome = fail
		}
	}
	fmt.Fprintf(r.out, "%-7s %4d s  %s\n", summary.outcome, summary.seconds, summary.note)
	if summary.outcome == fail {
		fmt.Fprintf(r.out, "$ %s\n%s\n", excerpt([]byte(commandOf(checks))), excerpt(output))
	}

	for i, res := range ran {
		switch res.outcome {
		case pass:
			t.passed++
		case partial:
			t.cutOff++
		default:
			fmt.Fprintf(r.out, "%s: %s. To repeat it: %s\n", checks[i].name, res.note, repeat(checks[i].name, res.seed, r.length))
			t.failed = append(t.failed, checks[i].name)
		}
	}
}

// executeTwice executes a command, and once more if its first run is no verdict.
func (r *runner) executeTwice(ctx context.Context, checks []check) ([]result, tail, error) {
	c := &checks[0]
	ran, output, err := r.execute(ctx, checks)
	switch {
	case err != nil:
	case c.batch != nil && c.batch.inconclusive != nil && c.batch.inconclusive(output):
		return r.execute(ctx, checks)
	case c.longer != "" && ran[0].note == c.mismatch():
		ran, output, err = r.execute(ctx, checks, c.longer)
		ran[0].note = cmp.Or(ran[0].note, "ran again with "+c.longer)
	}
	return ran, output, err
}

// execute runs one command, with env added to its environment. It returns a result
// for each check. A failure of the command is an outcome, and not an error.
func (r *runner) execute(ctx context.Context, checks []check, env ...string) ([]result, tail, error) {
	c := &checks[0]
	res := result{time: time.Now(), seed: r.seed(c), length: r.length}
	limit := cmp.Or(c.cutoff, r.limit(checks))
	ctx, cancel := context.WithTimeoutCause(ctx, limit, errTimeout)
	defer cancel()

	var output tail
	command := exec.CommandContext(ctx, "bash", "-c", commandOf(checks))
	command.Env = slices.Concat(os.Environ(), r.environment(c, res.seed), env)
	command.Stdout = io.MultiWriter(&output, &dots{out: r.out, last: res.time})
	command.Stderr = command.Stdout
	command.WaitDelay = 10 * time.Second
	hangs := func() bool { return c.cutoff == 0 && errors.Is(context.Cause(ctx), errTimeout) }
	defer inGroup(command, hangs)()
	failure := command.Run()
	res.seconds = int(time.Since(res.time).Seconds()) + 1
	if ctx.Err() != nil {
		failure = fmt.Errorf("%w after %v", errTimeout, limit)
	}
	if c.batch != nil {
		return c.batch.judge(checks, res, output, failure), output, nil
	}
	res.outcome, res.note = c.verdict(output, failure)
	if c.schedule != search {
		return []result{res}, output, nil
	}

	cpu, measured, err := takeCPULog(r.cpuLog())
	// Without go test, the command is tenet itself, which compiles nothing.
	if !measured && failure == nil {
		cpu = command.ProcessState.UserTime() + command.ProcessState.SystemTime()
	}
	res.effort = effortOf(res.seed, res.outcome, cpu)
	return []result{res}, output, err
}

// environment returns the variables that a check gets.
func (r *runner) environment(c *check, seed uint64) []string {
	env := []string{
		fmt.Sprint("TENET_SEED=", seed),
		fmt.Sprint("RAPID_SEED=", seed),
		"PATH=" + r.scratch + string(os.PathListSeparator) + os.Getenv("PATH"),
		"SCRATCH=" + r.scratch,
	}
	// The section lint of .ci/run runs vet. Here it would analyze all dependencies
	// again for each kind of build: plain, race and fuzz.
	flags := r.goFlags + " -vet=off"
	if c.schedule != search || !strings.Contains(c.command, "go test") {
		return append(env, "GOFLAGS="+flags)
	}
	return append(env,
		"GOFLAGS="+flags+" -exec=cputime",
		"GOGC=400", // it saves the compiler a third of its time
		"CPUTIME=cputime",
		"CPUTIME_LOG="+r.cpuLog(),
		// cputime gives the tests the user's settings back.
		"CPUTIME_GOFLAGS="+r.goFlags,
		"CPUTIME_GOGC="+os.Getenv("GOGC"),
	)
}

func (r *runner) cpuLog() string { return filepath.Join(r.scratch, "cputime.log") }

// dots shows that a long command makes progress. It prints a dot for each minute
// in which the command writes something.
type dots struct {
	out  io.Writer
	last time.Time
}

func (d *dots) Write(p []byte) (int, error) {
	if time.Since(d.last) >= time.Minute {
		d.last = time.Now()
		fmt.Fprint(d.out, ".")
	}
	return len(p), nil
}

// tail keeps at least the last keptOutput bytes, and at most twice as many.
type tail []byte

func (t *tail) Write(p []byte) (int, error) {
	if *t = append(*t, p...); len(*t) > 2*keptOutput {
		*t = append((*t)[:0], (*t)[len(*t)-keptOutput:]...)
	}
	return len(p), nil
}

// routine matches the lines of go test about tests and packages that did not fail.
var routine = regexp.MustCompile(`(?m)^(=== (RUN|PAUSE|CONT|NAME)| *--- (PASS|SKIP)|ok  \t).*\n`)

// logged matches the lines of the default logger.
var logged = regexp.MustCompile(`(?m)^\d{4}/\d\d/\d\d \d\d:\d\d:\d\d .*\n`)

// excerpt returns the start and the end of a failed check's output.
func excerpt(output []byte) string {
	text := string(routine.ReplaceAll(output, nil))
	if len(text) > shownOutput {
		// The logs of tests that passed would displace the failure, which may not repeat.
		text = logged.ReplaceAllString(text, "")
	}
	if len(text) > shownOutput {
		return text[:shownOutput/2] + "\n[...]\n" + text[len(text)-shownOutput/2:]
	}
	return text
}
