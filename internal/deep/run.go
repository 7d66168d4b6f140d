package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"time"

	"github.com/tenet-go/tenet/tla/tlc"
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
	// took has the times of the checks that passed.
	took times
}

// run runs all checks, also after a failure, and reports whether none failed.
func (r *runner) run(ctx context.Context, checks []check) (ok bool) {
	var failed []string
	passed, skipped := 0, 0
	for i := range checks {
		c := &checks[i]
		fmt.Fprintf(r.out, "%4d/%d %-58s ", i+1, len(checks), c.name)
		begin := time.Now()
		output, cpu, err := r.execute(ctx, c)
		seconds := int(time.Since(begin).Seconds()) + 1
		switch {
		case ctx.Err() != nil:
			fmt.Fprintln(r.out, "interrupted")
			return false
		case err == nil:
			fmt.Fprintf(r.out, "ok %4d s %5.0f CPU-s\n", seconds, cpu.Seconds())
			r.took[c.name] = seconds
			passed++
		case errors.Is(err, errMissing) && !r.strict:
			fmt.Fprintf(r.out, "SKIPPED: %v\n", err)
			skipped++
		default:
			fmt.Fprintf(r.out, "FAILED after %d s: %v\n$ %s\n%s\n", seconds, err, c.command, excerpt(output))
			failed = append(failed, c.name)
		}
	}
	for _, name := range failed {
		fmt.Fprintln(r.out, "FAILED:", name)
	}
	fmt.Fprintf(r.out, "deep: %d passed, %d failed, %d skipped\n", passed, len(failed), skipped)
	return failed == nil
}

var errMissing = errors.New("it needs")

// missing returns what the check needs and this machine lacks.
func (c *check) missing(ctx context.Context) (all []string) {
	for _, need := range c.needs {
		has, known := available[need]
		switch {
		case known:
		case isVariable(need):
			has = os.Getenv(need[1:]) != ""
		case need == needsTLC:
			_, err := tlc.Find(ctx)
			has = err == nil
		case need == needsPostgres:
			installed, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb") // the pattern is valid
			has = installed != nil || inPath("initdb")
		case need == needsMariaDB:
			has = inPath("mariadb-install-db")
		default:
			has = inPath(need)
		}
		if available[need] = has; !has {
			all = append(all, need)
		}
	}
	return all
}

func inPath(program string) bool {
	_, err := exec.LookPath(program)
	return err == nil
}

// available remembers what was found, since looking for TLC may run Maven.
var available = map[string]bool{}

// fuzzDeadline is how Go's fuzzer sometimes reports that -fuzztime is over,
// without any failing input: go.dev/issue/75804, fixed in Go 1.27.
var fuzzDeadline = regexp.MustCompile(`\n--- FAIL: Fuzz\w+ \([\d.]+s\)\n +context deadline exceeded\nFAIL\n`)

// execute runs one check, and returns its output and its processor time.
func (r *runner) execute(ctx context.Context, c *check) (output tail, cpu time.Duration, err error) {
	if missing := c.missing(ctx); missing != nil {
		return nil, 0, fmt.Errorf("%w %v: see docs/internals/testing.md", errMissing, missing)
	}
	limit := r.limit(c)
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	command := exec.CommandContext(ctx, "bash", "-c", c.command)
	command.Env = append(os.Environ(), r.env...)
	command.Stdout, command.Stderr, command.WaitDelay = &output, &output, 10*time.Second
	defer inGroup(command)()
	err = command.Run()
	switch {
	case ctx.Err() != nil:
		return output, 0, fmt.Errorf("no result within %v", limit)
	case err != nil && !fuzzDeadline.Match(output):
		return output, 0, err
	case !regexp.MustCompile(c.expect).Match(output):
		return output, 0, fmt.Errorf("the output does not match %q", c.expect)
	}
	return output, command.ProcessState.UserTime() + command.ProcessState.SystemTime(), nil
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
