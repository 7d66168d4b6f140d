//go:build extended && unix

package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// newRunner returns a runner for smallTier, its output, and what it records.
func newRunner(t *testing.T, o options) (*runner, *bytes.Buffer, results) {
	t.Helper()
	if !inPath("bash") {
		t.Skip("the deep tier needs bash: install it")
	}
	var out bytes.Buffer
	r, recorded := o.runner(&out, smallTier(), t.TempDir()), results{}
	r.record = func(checks []check, ran []result) error {
		for i := range checks {
			recorded[checks[i].name] = ran[i]
		}
		return nil
	}
	return r, &out, recorded
}

func run(t *testing.T, r *runner, checks ...check) bool {
	t.Helper()
	ok, err := r.run(t.Context(), checks)
	require.NoError(t, err)
	return ok
}

func TestOutcomes(t *testing.T) {
	const survived = `echo '{"mutants": [{}], "problems": ["survives"]}'; exit `
	for _, c := range []struct {
		check
		strict, ok bool
		recorded   outcome
		out        string
	}{
		{check: check{command: "echo $TENET_SEED $RAPID_SEED", expect: "^5 5"}, ok: true, recorded: pass, out: "2 passed, 0 failed, 0 skipped"},
		{check: check{command: "echo '--- PASS: A'; echo why; exit 3"}, recorded: fail, out: "exit status 3\n$ echo '--- PASS: A'; echo why; exit 3\nwhy\n"},
		{check: check{command: "echo no tests to run", expect: passed}, recorded: fail, out: "the output does not match"},
		{check: check{command: "echo $LENGTH", expect: "long", longer: "LENGTH=long"}, ok: true, recorded: pass, out: "ran again with LENGTH=long"},
		{check: check{command: "echo $LENGTH", expect: "longest", longer: "LENGTH=long"}, recorded: fail, out: "the output does not match"},
		{check: check{command: `test -n "$LENGTH"`, longer: "LENGTH=long"}, recorded: fail, out: "exit status 1"},
		{check: check{command: "exit 1", needs: []string{"no-such-program", "$NO_SUCH"}}, ok: true, out: "SKIPPED: it needs [no-such-program $NO_SUCH]"},
		{check: check{command: "true", needs: []string{"no-such-program"}}, strict: true, out: "1 passed, 1 failed, 0 skipped"},
		{check: check{command: survived + "1", interpret: survivorsUpTo(100)}, ok: true, recorded: pass, out: "1 of 1 mutants survive"},
		{check: check{command: survived + "3", interpret: survivorsUpTo(100)}, recorded: fail},
		{check: check{command: "sleep 3600", cutoff: 50 * time.Millisecond}, recorded: fail, out: "no result after 50ms"},
	} {
		r, out, recorded := newRunner(t, options{strict: c.strict, seed: 5})
		c.name = "first"
		require.Equal(t, c.ok, run(t, r, c.check, check{name: "second", command: "true"}), out)
		require.Contains(t, out.String(), c.out)
		require.Equal(t, c.recorded, recorded["first"].outcome, out)
		require.Equal(t, pass, recorded["second"].outcome, "a failure does not stop the run")
		require.Equal(t, !c.ok, strings.Contains(out.String(), "FAILED: first"))
	}
}

func TestAHangingCheckFails(t *testing.T) {
	r, out, _ := newRunner(t, options{})
	r.limit = func([]check) time.Duration { return 50 * time.Millisecond }
	require.False(t, run(t, r, check{name: "hangs", command: "sleep 3600"}))
	require.Contains(t, out.String(), "no result after 50ms")
}

func TestAFailedCheckGetsItsSeedAgain(t *testing.T) {
	r, out, _ := newRunner(t, options{})
	require.True(t, run(t, r, check{name: "c/failed", command: "echo $TENET_SEED", expect: "^7\n"}), out)
}

func TestOnlyARandomSearchGetsFreshSeeds(t *testing.T) {
	r, _, _ := newRunner(t, options{})
	require.Equal(t, uint64(1), r.seed(&check{}))
	seeds := map[uint64]bool{}
	for range 5 {
		seeds[r.seed(&check{schedule: search})] = true
	}
	require.Greater(t, len(seeds), 1)
}

func TestTheEffortIsTheTimeOfTheTestBinaries(t *testing.T) {
	r, out, recorded := newRunner(t, options{seed: 5})
	goCommand(t, "build", "-o", r.scratch, "./internal/selftest/deep/cputime")
	checks := scheduled(search,
		check{name: "two binaries", command: `printf '1m\n2.5s\n' >"$CPUTIME_LOG"`},
		check{name: "measured", command: `cputime sh -c 'echo "[$GOFLAGS$GOGC]"' && test -s "$CPUTIME_LOG" && echo $GOFLAGS`, expect: `^\[\]\n.*-exec=cputime`},
		check{name: "failing", command: "cputime sh -c 'exit 3'"},
		check{name: "killed", command: "cputime sh -c 'kill -9 $$'"},
	)
	for i := range checks {
		checks[i].command += " # stands for go test"
	}
	t.Setenv("GOGC", "")
	require.False(t, run(t, r, append(checks, check{name: "deterministic", command: "true"})...))
	require.Equal(t, effort{cpu: 62500 * time.Millisecond, seeds: []uint64{5}}, recorded["two binaries"].effort)
	require.Equal(t, pass, recorded["measured"].outcome, out)
	require.Equal(t, "exit status 3", recorded["failing"].note)
	require.Equal(t, []uint64{5}, recorded["failing"].effort.failed)
	require.Equal(t, fail, recorded["killed"].outcome)
	require.Zero(t, recorded["deterministic"].effort)
}

func TestSearchesShareTheBudget(t *testing.T) {
	d := newTier(smallTree(nil), scheduled(search,
		check{name: "ahead", command: "true"},
		check{name: "recent", command: "true"},
		check{name: "old", command: "true"},
		check{name: "fails", command: "false"},
		check{name: "failed", command: "true"},
		check{name: "skipped", command: "true", needs: []string{"no-such-program"}},
	), nil)
	d.results = results{
		"ahead":  {outcome: pass, seconds: 1000, inputs: d.hashes["ahead"], effort: effort{seeds: []uint64{1}}},
		"recent": {outcome: pass, time: time.Unix(2, 0)},
		"old":    {outcome: pass, time: time.Unix(1, 0)},
		"failed": {outcome: fail},
	}
	r, out, _ := newRunner(t, options{})
	var order []string
	r.tier = d
	r.record = func(checks []check, _ []result) error {
		order = append(order, checks[0].name)
		return nil
	}
	r.left = func() time.Duration { return time.Duration(5-len(order)) * time.Hour }

	ok, err := r.search(t.Context(), d.checks)
	require.NoError(t, err)
	require.False(t, ok)
	require.Len(t, order, 5)
	require.Equal(t, []string{"fails", "old", "recent"}, order[:3], "those without effort come first")
	require.Subset(t, []string{"old", "recent"}, order[3:])
	require.Contains(t, out.String(), "4 passed, 1 failed, 1 skipped")
}

func TestACheckBeyondTheBudgetDoesNotStart(t *testing.T) {
	r, out, recorded := newRunner(t, options{budget: 450 * time.Second})
	require.True(t, run(t, r, check{name: "c/failed", command: "false"}, check{name: "a/recent", command: "true"}))
	require.Contains(t, out.String(), "1 did not fit into the budget")
	require.Len(t, recorded, 1)
}

func TestTheEndOfTheBudgetIsNoFailure(t *testing.T) {
	r, out, recorded := newRunner(t, options{})
	r.left = func() time.Duration { return 50 * time.Millisecond }
	var counts tally
	_, err := r.runOne(t.Context(), []check{{name: "slow", command: "sleep 3600"}}, &counts, "")
	require.NoError(t, err)
	require.Contains(t, out.String(), "stopped without a result")
	require.Equal(t, tally{beyondBudget: 1}, counts)
	require.Empty(t, recorded)
}

func TestEachMemberOfABatchHasItsOwnResult(t *testing.T) {
	const a, b = "ok  \t" + modulePath + "\t3.0s\n", "ok  \t" + modulePath + "/b\t1.0s\n"
	const bFails = "FAIL\t" + modulePath + "/b\t1.0s\n"
	const crash = "ThreadSanitizer: CHECK failed: tsan_rtl.cpp\n" + bFails
	const signal = "SIGSEGV: segmentation violation\n\ngoroutine 7 [running, synctest bubble 1]:\nruntime.systemstack_switch()\n\tasm_amd64.s:516\n"
	const inTimer = signal + "runtime.(*timer).maybeRunChan(0x1, 0x2)\n" + bFails
	for _, c := range []struct {
		name, first, second string
		exit                int
		ofA, ofB            outcome
	}{
		{name: "both pass", first: a + b, ofA: pass, ofB: pass},
		{name: "one fails", first: a + bFails, second: a + b, exit: 1, ofA: pass, ofB: fail},
		{name: "one is not mentioned", first: a, ofA: pass, ofB: fail},
		{name: "one has run no test", first: a + strings.Replace(b, "\n", " [no tests to run]\n", 1), ofA: pass, ofB: fail},
		{name: "nothing explains the exit code", first: a + b, exit: 1, ofA: fail, ofB: fail},

		{name: "the race detector crashes once", first: a + crash, second: a + b, exit: 1, ofA: pass, ofB: pass},
		{name: "it crashes in a timer", first: a + inTimer, second: a + b, exit: 1, ofA: pass, ofB: pass},
		{name: "a signal comes elsewhere", first: a + signal + "runtime.mallocgc()\n" + bFails, second: a + b, exit: 1, ofA: pass, ofB: fail},
		{name: "it crashes twice", first: a + crash, second: a + crash, exit: 1, ofA: pass, ofB: fail},
		{name: "a test fails before it", first: a + "--- FAIL: TestB\n" + crash, second: a + b, exit: 1, ofA: pass, ofB: fail},
		{name: "a race comes before it", first: a + "WARNING: DATA RACE\n" + crash, second: a + b, exit: 1, ofA: pass, ofB: fail},
		{name: "another package panics", first: crash + "FAIL\t" + modulePath + "\t1.0s\n", second: a + b, exit: 1, ofA: fail, ofB: fail},
	} {
		t.Run(c.name, func(t *testing.T) {
			r, out, recorded := newRunner(t, options{})
			const script = `if mkdir "$SCRATCH/ran" 2>/dev/null; then printf %%s %s; exit %d; fi; printf %%s %s`
			race := &batch{read: passedPackages, inconclusive: onlyTheDetectorCrashed, command: func([]check) string {
				return fmt.Sprintf(script, quoted(c.first), c.exit, quoted(c.second))
			}}
			ok := run(t, r, race.check("a", "."), race.check("b", "b"))
			require.Equal(t, c.ofA, recorded["a"].outcome, out)
			require.Equal(t, c.ofB, recorded["b"].outcome, out)
			require.Equal(t, c.ofA == pass && c.ofB == pass, ok)
		})
	}
}

func TestAnInterruptedRunFailsAndRecordsNothing(t *testing.T) {
	r, out, recorded := newRunner(t, options{})
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	ok, err := r.run(ctx, []check{{name: "first", command: "true"}, {name: "second", command: "true"}})
	require.NoError(t, err)
	require.False(t, ok)
	require.Contains(t, out.String(), "interrupted")
	require.NotContains(t, out.String(), "second")
	require.Empty(t, recorded)
}

func TestRecording(t *testing.T) {
	r, out, _ := newRunner(t, options{})
	if !inPath("git") {
		t.Skip("the deep tier needs git: install it")
	}
	t.Chdir(t.TempDir())
	require.NoError(t, os.MkdirAll(path.Dir(resultsFile), 0o755))
	require.NoError(t, os.WriteFile(resultsFile, []byte("gone pass 1 h c 2026-01-02T03:04:05Z 1 short\n"), 0o600))
	const clone = `echo litter >.gitignore && mkdir a && touch a/file b && git init -q && git add . &&
		git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit -qm first`
	output, err := exec.CommandContext(t.Context(), "bash", "-c", clone).CombinedOutput()
	require.NoError(t, err, "%s", output)

	checks := []check{
		{name: "current", command: "touch a/litter", inputs: []input{files("a")}},
		{name: "outdated", command: "echo edited >b", inputs: []input{files("b")}},
		{name: "failed", command: ": >b; false"}, // undoing the edit does not help
	}
	read := func() *tier {
		known, err := readResults(resultsFile)
		require.NoError(t, err)
		now, err := readCheckout(t.Context())
		require.NoError(t, err)
		return newTier(now, checks, known)
	}
	r.record, err = newRecorder(t.Context(), out, read())
	require.NoError(t, err)
	require.False(t, run(t, r, checks...))

	d := read()
	require.NotContains(t, d.results, "gone")
	for _, c := range checks {
		require.Equal(t, c.name, d.state(&c).String(), out)
		require.Regexp(t, `^[0-9a-f]{8}$`, d.results[c.name].commit)
	}
}

func TestLogsDoNotDisplaceAFailure(t *testing.T) {
	const failure = "    server_test.go:12: expected 1\n--- FAIL: TestServer (0.01s)\n"
	const line = "2000/01/01 00:00:00 WARN connection failed\n"
	logs := strings.Repeat(line, shownOutput/len(line))
	require.Equal(t, failure, excerpt([]byte(logs+failure+logs)))
	require.Equal(t, line+failure, excerpt([]byte(line+failure)), "a short output keeps its logs")
}
