package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"time"
)

// keptOutput is how many bytes of a check's output are kept: the last ones.
const keptOutput = 16 << 20

// shownOutput is how many of them a failure prints.
const shownOutput = 16 << 10

// runner runs checks in the current directory, one at a time: most of them use
// both cores, and some much memory.
type runner struct {
	out io.Writer
	// env is added to the environment of the checks.
	env []string
	// limit returns how long a check may take.
	limit func(*check) time.Duration
	// strict makes a check fail if something that it needs is missing.
	strict bool
	length length
	seed   func(*check) uint64
	// fits reports whether the budget still has room for a check.
	fits func(*check) bool
	// record receives each result, without its inputs and commit.
	record func(*check, result) error
}

// run runs all checks that fit, also after a failure, and reports whether none
// failed. A check that is interrupted or cannot start has no result.
func (r *runner) run(ctx context.Context, checks []check) (ok bool, err error) {
	var failed []string
	count, skipped := map[outcome]int{}, 0
	for i := range checks {
		c := &checks[i]
		if !r.fits(c) {
			continue
		}
		fmt.Fprintf(r.out, "%4d/%d %-58s ", i+1, len(checks), c.name)
		if missing := c.missing(ctx); missing != nil {
			fmt.Fprintf(r.out, "SKIPPED: it needs %v: see docs/internals/testing.md\n", missing)
			if r.strict {
				failed = append(failed, c.name)
			} else {
				skipped++
			}
			continue
		}
		result, output := r.execute(ctx, c)
		if c.longer != "" && result.note == c.mismatch() {
			result, output = r.execute(ctx, c, c.longer)
			result.note = cmp.Or(result.note, "ran again with "+c.longer)
		}
		if ctx.Err() != nil {
			fmt.Fprintln(r.out, "interrupted")
			return false, nil
		}
		fmt.Fprintf(r.out, "%-7s %4d s  %s\n", result.outcome, result.seconds, result.note)
		count[result.outcome]++
		if result.outcome == fail {
			fmt.Fprintf(r.out, "$ %s\n%s\nTo repeat it: %s\n", c.command, excerpt(output), repeat(c.name, result.seed, r.length))
			failed = append(failed, c.name)
		}
		if err := r.record(c, result); err != nil {
			return false, err
		}
	}
	for _, name := range failed {
		fmt.Fprintln(r.out, "FAILED:", name)
	}
	if left := len(checks) - count[pass] - count[partial] - len(failed) - skipped; left+count[partial] > 0 {
		fmt.Fprintf(r.out, "%d checks were cut off, and %d did not fit into the budget.\n", count[partial], left)
	}
	fmt.Fprintf(r.out, "deep: %d passed, %d failed, %d skipped\n", count[pass], len(failed), skipped)
	return failed == nil, nil
}

// execute runs one check, with env added to its environment.
func (r *runner) execute(ctx context.Context, c *check, env ...string) (res result, output tail) {
	res = result{time: time.Now(), seed: r.seed(c), length: r.length}
	limit := cmp.Or(c.cutoff, r.limit(c))
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	command := exec.CommandContext(ctx, "bash", "-c", c.command)
	command.Env = append(os.Environ(), fmt.Sprint("TENET_SEED=", res.seed), fmt.Sprint("RAPID_SEED=", res.seed))
	command.Env = slices.Concat(command.Env, r.env, env)
	command.Stdout, command.Stderr, command.WaitDelay = &output, &output, 10*time.Second
	hangs := func() bool { return c.cutoff == 0 && errors.Is(ctx.Err(), context.DeadlineExceeded) }
	defer inGroup(command, hangs)()
	err := command.Run()
	res.seconds = int(time.Since(res.time).Seconds()) + 1
	if ctx.Err() != nil {
		err = fmt.Errorf("%w after %v", errTimeout, limit)
	}
	res.outcome, res.note = c.verdict(output, err)
	return res, output
}

// tail keeps at least the last keptOutput bytes, and at most twice as many.
type tail []byte

func (t *tail) Write(p []byte) (int, error) {
	if *t = append(*t, p...); len(*t) > 2*keptOutput {
		*t = append((*t)[:0], (*t)[len(*t)-keptOutput:]...)
	}
	return len(p), nil
}

// routine matches the lines of go test -v about tests that did not fail.
var routine = regexp.MustCompile(`(?m)^(=== (RUN|PAUSE|CONT|NAME)| *--- (PASS|SKIP)).*\n`)

// excerpt returns the start and the end of a failed check's output.
func excerpt(output []byte) string {
	text := string(routine.ReplaceAll(output, nil))
	if len(text) > shownOutput {
		return text[:shownOutput/2] + "\n[...]\n" + text[len(text)-shownOutput/2:]
	}
	return text
}
