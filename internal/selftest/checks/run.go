package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// hangLimit is how long a check of a release may take. The longest takes about a
// quarter of it on 2 cores.
const hangLimit = time.Hour

// progressPause is the longest time without a line of progress.
const progressPause = time.Minute

var (
	errHangs      = errors.New("no result")
	errOverBudget = errors.New("the time was used up")
)

// result is the verdict on one check.
type result struct {
	Name    string `json:"name"`
	Seconds int    `json:"seconds"`
	// Failure says why the check has failed. It is "" if it has passed.
	Failure string `json:"failure,omitempty"`
	// Log is the file with the output of a failed check.
	Log string `json:"log,omitempty"`
	// Repeat is the command that repeats a failed check.
	Repeat string `json:"repeat,omitempty"`
}

// omission is a check without a verdict.
type omission struct{ name, reason string }

// runner runs checks in the current directory. It never repeats one: a check that
// fails now and then has a fault to find.
type runner struct {
	options
	out io.Writer
	// logs is the directory for the output of the checks.
	logs string
	// hangLimit is how long a check of a release may take, unless it has its full length.
	hangLimit time.Duration
	// finished receives each result. An error ends the run.
	finished func(result) error

	// scratch is a temporary directory. It is in the PATH of the checks.
	scratch string
	begin   time.Time
	// ends receives each check that has been started, once its command has ended.
	ends chan ending
	// running has the start time of each such check that has not been received.
	running map[string]time.Time
	// exclusive reports whether a check runs that must be alone.
	exclusive bool
	// position counts the checks that have been dealt with, out of total.
	position, total int
	leftOut         []omission
}

// ending is how a command has ended.
type ending struct {
	check check
	// failure is nil if the check has passed.
	failure error
	// stopped is why the runner has stopped the command without a verdict, or nil.
	stopped error
}

func newRunner(out io.Writer, o options, logs string) *runner {
	return &runner{
		options:   o,
		out:       out,
		logs:      logs,
		hangLimit: hangLimit,
		ends:      make(chan ending),
		running:   map[string]time.Time{},
	}
}

// run runs the checks in their order, also after a failure. It returns those that
// got no verdict. No command is running when it returns.
func (r *runner) run(ctx context.Context, checks []check) ([]omission, error) {
	var err error
	if r.scratch, err = os.MkdirTemp("", "tenet-scratch"); err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(r.scratch) }() // what stays is among the temporary files
	r.begin = time.Now()
	r.total = len(checks)

	// The commands end when the budget does, or when the runner cannot go on.
	commands, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	if r.budget > 0 {
		timer := time.AfterFunc(r.budget, func() { stop(errOverBudget) })
		defer timer.Stop()
	}
	abortIf := func(cause error) {
		if cause != nil && err == nil {
			err = cause
			stop(errInterrupted)
		}
	}

	for _, c := range checks {
		for !r.hasRoomFor(c) {
			abortIf(r.awaitEnding())
		}
		// An installation gets ctx, so that the end of the budget leaves none half done.
		abortIf(r.start(ctx, commands, c))
	}
	for len(r.running) > 0 {
		abortIf(r.awaitEnding())
	}
	if ctx.Err() != nil {
		return r.leftOut, errInterrupted
	}
	return r.leftOut, err
}

func (r *runner) hasRoomFor(c check) bool {
	if c.alone || r.exclusive {
		return len(r.running) == 0
	}
	return len(r.running) < r.jobs
}

// start provides what a check needs, and starts its command. Or else it notes why
// the check is left out.
func (r *runner) start(ctx, commands context.Context, c check) error {
	if commands.Err() != nil {
		r.leaveOut(c, context.Cause(commands))
		return nil
	}
	if err := r.prepare(ctx, c); err != nil {
		r.leaveOut(c, err)
		if errors.Is(err, errUnavailable) {
			return nil
		}
		return err
	}

	r.running[c.name] = time.Now()
	r.exclusive = c.alone
	go func() {
		end := ending{check: c, failure: r.execute(commands, c)}
		if end.failure != nil {
			end.stopped = context.Cause(commands)
		}
		r.ends <- end
	}()
	return nil
}

func (r *runner) leaveOut(c check, reason error) {
	r.position++
	r.leftOut = append(r.leftOut, omission{c.name, reason.Error()})
}

// prepare installs the needs of a check, and builds tenet for the first that calls it.
func (r *runner) prepare(ctx context.Context, c check) error {
	for _, need := range c.needs {
		if err := provide(ctx, r.out, need); err != nil {
			return err
		}
	}

	built, _ := filepath.Glob(filepath.Join(r.scratch, "tenet*")) // Windows adds an extension
	if built != nil || !strings.Contains(c.command, "tenet ") {
		return nil
	}
	fmt.Fprintln(r.out, "building tenet")
	_, err := output(ctx, "go", "build", "-ldflags=-s -w", "-o", r.scratch, "./cmd/tenet")
	return err
}

// execute runs the command of a check, and returns why it has failed, or nil.
func (r *runner) execute(ctx context.Context, c check) error {
	// Some checks of the soak take hours, and so do the full lengths.
	if c.tier == releaseTier && !r.full {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, r.hangLimit, errHangs)
		defer cancel()
	}
	log, err := os.Create(r.logOf(c))
	if err != nil {
		return err
	}
	defer func() { _ = log.Close() }() // only the command writes to it

	command := exec.CommandContext(ctx, "bash", "-o", "pipefail", "-c", c.command)
	command.Env = append(environmentOf(c),
		fmt.Sprint("TENET_SEED=", fixedSeed),
		fmt.Sprint("RAPID_SEED=", fixedSeed),
		"PATH="+r.scratch+string(os.PathListSeparator)+os.Getenv("PATH"),
		"SCRATCH="+r.scratch,
	)
	command.Stdout = log
	command.Stderr = log
	command.WaitDelay = 10 * time.Second
	hangs := func() bool { return errors.Is(context.Cause(ctx), errHangs) }
	killRest := inGroup(command, hangs)
	defer killRest()

	err = command.Run()
	if hangs() {
		return fmt.Errorf("%w after %v", errHangs, r.hangLimit)
	}
	if err != nil {
		return err
	}
	return requireMatch(log.Name(), c.expect)
}

// requireMatch returns an error unless a file matches a regular expression.
func requireMatch(file, pattern string) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	matches, err := regexp.Match(pattern, text)
	if err == nil && !matches {
		return fmt.Errorf("the output does not match %q", pattern)
	}
	return err
}

func (r *runner) logOf(c check) string {
	return filepath.Join(r.logs, strings.ReplaceAll(c.name, "/", "+")+".log")
}

// awaitEnding waits for the end of one command, and reports its result.
func (r *runner) awaitEnding() error {
	for {
		select {
		case end := <-r.ends:
			return r.conclude(end)
		case <-time.After(progressPause):
			names := slices.Sorted(maps.Keys(r.running))
			r.printProgress("running " + strings.Join(names, ", "))
		}
	}
}

// conclude turns the end of a command into a result or an omission.
func (r *runner) conclude(end ending) error {
	c := end.check
	seconds := int(time.Since(r.running[c.name]).Round(time.Second).Seconds())
	delete(r.running, c.name)
	r.exclusive = false

	if end.stopped != nil {
		r.leaveOut(c, end.stopped)
		r.printProgress(fmt.Sprintf("stop %4d s  %s", seconds, c.name))
		return os.Remove(r.logOf(c))
	}

	r.position++
	res := result{Name: c.name, Seconds: seconds}
	if end.failure == nil {
		r.printProgress(fmt.Sprintf("ok   %4d s  %s", seconds, c.name))
		return errors.Join(r.finished(res), os.Remove(r.logOf(c)))
	}

	res.Failure = end.failure.Error()
	res.Log = r.logOf(c)
	res.Repeat = r.repeat(c)
	r.printProgress(fmt.Sprintf("FAIL %4d s  %s", seconds, c.name))
	fmt.Fprintf(r.out, "$ %s\n%s\n", shortened(c.command), excerpt(res.Log))
	printFailure(r.out, res)
	return r.finished(res)
}

// repeat returns the command that runs a check again, with the same seed and length.
func (r *runner) repeat(c check) string {
	command := fmt.Sprint("go run ./internal/selftest/checks run -seed ", r.seed)
	if r.full {
		command += " -full"
	}
	return command + " " + exactly(c.name)
}

func (r *runner) printProgress(text string) {
	fmt.Fprintf(r.out, "%s %4d/%d  %s\n", clock(time.Since(r.begin)), r.position, r.total, text)
}
