package check_test

import (
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
)

var updateCheckpoint = flag.Bool("update-checkpoint", false, "write testdata/checkpoint again, after checkpointFormat was raised")

// interrupt returns a directory with a checkpoint of an unfinished search.
func interrupt(t *testing.T, m model, at int64) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "new")
	r, err := m.check(check.Options{Workers: 1, Checkpoints: check.Checkpoints{Dir: dir}}, at)
	require.NoError(t, err)
	require.Equal(t, check.Undecided, r.Verdict)
	require.Contains(t, report(t, r), "--recover "+dir)
	return dir
}

func recovering(dir string) check.Options {
	return check.Options{Workers: 1, Checkpoints: check.Checkpoints{Dir: dir, Recover: true}}
}

// TestStoredCheckpoint recovers what another process wrote, with other numbers
// for its strings and records. If it fails, either keep old checkpoints working,
// or raise checkpointFormat and run this test alone with -update-checkpoint.
func TestStoredCheckpoint(t *testing.T) {
	m := load(t, moduleFiles(`EXTENDS Naturals
CONSTANT P
VARIABLES n, at, log
Init == n = 0 /\ at = [p \in P |-> "home"] /\ log = {}
Move(p) == n < 5 /\ n' = n + 1 /\ at' = [at EXCEPT ![p] = "away"] /\ log' = log \cup {[who |-> p, when |-> <<n, n > 2>>]}
Spec == Init /\ [][\E p \in P : Move(p)]_n /\ WF_n(\E p \in P : Move(p))
AllLeave == <>(\A p \in P : at[p] = "away")`, "SPECIFICATION Spec CONSTANT P = {ann, bo} PROPERTY AllLeave CHECK_DEADLOCK FALSE"))
	const stored = "testdata/checkpoint"
	if *updateCheckpoint {
		datum.NewShape([]string{"shifts", "the", "numbers"})
		b, err := os.ReadFile(filepath.Join(interrupt(t, m, 6), "checkpoint"))
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(stored, b, 0o600))
	}
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS(filepath.Dir(stored))))
	got, err := m.check(recovering(dir), 0)
	require.NoError(t, err)
	want, err := m.check(check.Options{Workers: 1}, 0)
	require.NoError(t, err)
	require.Equal(t, check.TemporalViolated, want.Verdict)
	requireSame(t, m, want, got, true, "")
}

func TestCheckpointOfAnotherCheckIsRefused(t *testing.T) {
	const body = `EXTENDS Naturals, Json, IOUtils, TLC
VARIABLE x
Init == x = 0 /\ TLCSet(1, "set")
Next == x < JsonDeserialize("n.json") + atoi(IOEnv.MORE) /\ x' = x + 1
Ends == <>(x > 0)`
	const config = "INIT Init NEXT Next"
	files := func(body, config, n string) fstest.MapFS {
		all := moduleFiles(body, config)
		all["n.json"] = &fstest.MapFile{Data: []byte(n)}
		return all
	}
	t.Setenv("MORE", "1")
	same := files(body, config, "20")
	dir := interrupt(t, load(t, same), 5)
	refused := func(m model, o check.Options, want string) {
		t.Helper()
		_, err := m.check(o, 0)
		require.ErrorContains(t, err, want)
	}
	refused(load(t, files(body+"\nMore == 1", config, "20")), recovering(dir), "differs in the module M;")
	refused(load(t, files(body, config+" PROPERTY Ends", "20")), recovering(dir), "differs in the configuration, the option that checks liveness;")
	refused(load(t, files(body, config, "21")), recovering(dir), "differs in the file n.json;")
	noDeadlock := load(t, same)
	noDeadlock.CheckDeadlock = false
	refused(noDeadlock, recovering(dir), "differs in the option that checks for deadlock;")
	o := recovering(dir)
	o.Seed = 7
	refused(load(t, same), o, "differs in the seed;")
	o.Seed, o.Workers = 0, 2
	refused(load(t, same), o, "TLCSet registers of 1 workers")
	t.Setenv("MORE", "2")
	refused(load(t, same), recovering(dir), "differs in the environment variable MORE;")
	refused(load(t, same), check.Options{Checkpoints: check.Checkpoints{Dir: dir}}, "has a checkpoint already")
	refused(load(t, same), recovering(t.TempDir()), "no checkpoint in")
	refused(load(t, same), recovering(""), "Checkpoints.Dir is empty")

	t.Setenv("MORE", "1")
	t.Setenv("UNRELATED", "1")
	o = recovering(dir)
	o.Checkpoints.Notify = func(string) { refused(load(t, same), recovering(dir), "in use by another process") }
	r, err := load(t, same).check(o, 0)
	require.NoError(t, err, "the refusals have left the checkpoint intact")
	require.Equal(t, check.Deadlock, r.Verdict)
	require.Len(t, r.Trace, 22)
}

func TestCheckpointDependsOnConstants(t *testing.T) {
	named := func(variable string) model {
		return load(t, moduleFiles(`EXTENDS Naturals, IOUtils
CONSTANT Variable
VARIABLE x
Spec == x = 0 /\ [][x < atoi(IOEnv[Variable]) /\ x' = x + 1]_x`, `SPECIFICATION Spec CONSTANT Variable = "`+variable+`"`))
	}
	t.Setenv("LAST", "20")
	dir := interrupt(t, named("LAST"), 5)
	_, err := named("PAST").check(recovering(dir), 0)
	require.ErrorContains(t, err, "differs in the configuration")
	t.Setenv("LAST", "2")
	_, err = named("LAST").check(recovering(dir), 0)
	require.ErrorContains(t, err, "differs in the environment variable LAST;")
}

func TestCorruptCheckpointIsRefused(t *testing.T) {
	m := load(t, gridFiles(60, "PROPERTY Ends"))
	dir := interrupt(t, m, 3000)
	file := filepath.Join(dir, "checkpoint")
	whole, err := os.ReadFile(file)
	require.NoError(t, err)
	for at := 0; at < len(whole); at += len(whole)/16 - 1 {
		flipped := slices.Clone(whole)
		flipped[at] ^= 1
		for _, corrupt := range [][]byte{flipped, whole[:at]} {
			require.NoError(t, os.WriteFile(file, corrupt, 0o600))
			_, err := m.check(recovering(dir), 0)
			require.ErrorContains(t, err, "it is corrupt", "byte %d", at)
			require.FileExists(t, file)
		}
	}
}

// TestCheckpointsKeepWhatIsNoState has models whose results depend on more than
// the states that were found.
func TestCheckpointsKeepWhatIsNoState(t *testing.T) {
	const body = `EXTENDS Naturals, TLC
VARIABLE x
Next == x < 40 /\ x' = x + 1
Spec == x = 0 /\ TLCSet(1, 0) /\ TLCSet("s:seen", {}) /\ [][Next]_x
Random == x = 0 /\ [][x < 4000 /\ x' = x + RandomElement(1..100)]_x
Count == TLCSet(1, TLCGet(1) + 1) /\ TLCSet("s:seen", TLCGet("s:seen") \cup {x})
Counted == TLCGet(1) = 41 /\ TLCGet("s:seen") = 0..40
Early == x = 1 => TRUE
Below == x < 3000
Undefined == <>(1 \div (IF x = 2 THEN 0 ELSE 1) = 7)`
	for config, verdict := range map[string]check.Verdict{
		"Spec INVARIANTS Count Early POSTCONDITION Counted": check.OK,
		"Spec PROPERTY Undefined":                           check.SpecFailed,
		"Random INVARIANT Below":                            check.InvariantViolated,
	} {
		m := load(t, moduleFiles(body, "CHECK_DEADLOCK FALSE SPECIFICATION "+config))
		whole, err := m.check(check.Options{Workers: 1}, 0)
		require.NoError(t, err)
		require.Equal(t, verdict, whole.Verdict, config)
		got, err := m.check(recovering(interrupt(t, m, 10)), 0)
		require.NoError(t, err)
		require.Equal(t, report(t, whole), report(t, got), config)
	}
}

func TestCheckpointsAreWrittenAtIntervals(t *testing.T) {
	m := load(t, moduleFiles("EXTENDS Naturals\nVARIABLE x\nInit == x = 0\nNext == x' = x + 1", "INIT Init NEXT Next"))
	dir, copied := t.TempDir(), t.TempDir()
	var lines []string
	o := check.Options{Checkpoints: check.Checkpoints{Dir: dir, Interval: time.Millisecond}}
	o.Checkpoints.Notify = func(line string) {
		if lines = append(lines, line); len(lines) == 2 {
			// The next checkpoint cannot be created.
			require.NoError(t, os.CopyFS(copied, os.DirFS(dir)))
			require.NoError(t, os.Mkdir(filepath.Join(dir, "checkpoint.partial"), 0o700))
			require.NoError(t, os.WriteFile(filepath.Join(dir, "checkpoint.partial", "file"), nil, 0o600))
		}
	}
	_, err := m.check(o, 0)
	require.ErrorContains(t, err, "cannot write a checkpoint")
	require.ErrorContains(t, err, "can be recovered from "+dir)

	o = recovering(copied)
	o.MaxDepth, o.Checkpoints.Notify = 1, func(line string) { lines = append(lines, line) }
	r, err := m.check(o, 0)
	require.NoError(t, err)
	require.Equal(t, copied, r.Checkpoint)
	require.Len(t, lines, 3)
	require.Equal(t, strings.TrimPrefix(lines[1], "Checkpoint written to "+dir), strings.TrimPrefix(lines[2], "Recovered from "+copied))
}

// slow is a Watcher that makes each state take a second of synctest's clock.
type slow struct{}

func (slow) Initial(eval.State)   { time.Sleep(time.Second) }
func (slow) From(eval.State)      { time.Sleep(time.Second) }
func (slow) Step(int, eval.State) {}

func slowOptions() check.Options {
	return check.Options{Workers: 1, Watch: func() check.Watcher { return slow{} }}
}

func TestSlowCheckpointsLeaveTimeForTheSearch(t *testing.T) {
	m, o, written := load(t, gridFiles(9, "")), slowOptions(), 0
	o.Checkpoints = check.Checkpoints{Dir: t.TempDir(), Interval: time.Millisecond, Notify: func(string) {
		written++
		time.Sleep(time.Minute)
	}}
	synctest.Test(t, func(t *testing.T) {
		_, err := m.check(o, 0)
		require.NoError(t, err)
	})
	require.Equal(t, 2, written, "one after the first state, and one in the 99 seconds of the others")
}

func TestInitialStatesShowProgress(t *testing.T) {
	m, o := load(t, moduleFiles("EXTENDS Naturals\nVARIABLE x\nInit == x \\in 1..100\nNext == x' = x", "INIT Init NEXT Next")), slowOptions()
	var found []int64
	o.Progress = func(p check.Progress) { found = append(found, p.Distinct) }
	synctest.Test(t, func(t *testing.T) {
		_, err := m.check(o, 0)
		require.NoError(t, err)
	})
	require.Less(t, found[0], int64(100))
}

func TestInfiniteSetsGetNoCheckpoint(t *testing.T) {
	m := load(t, moduleFiles("EXTENDS Naturals\nVARIABLES x, s\nSpec == x = 0 /\\ s = Nat /\\ [][x' = 1 - x /\\ s' = s]_x /\\ WF_x(x' = 1 - x /\\ s' = s)\nNever == <>(x = 2)",
		"SPECIFICATION Spec PROPERTY Never"))
	var lines []string
	r, err := m.check(check.Options{Memory: 1, Checkpoints: check.Checkpoints{Dir: t.TempDir(), Notify: func(line string) { lines = append(lines, line) }}}, 0)
	require.NoError(t, err)
	require.Equal(t, check.TemporalViolated, r.Verdict)
	require.Contains(t, report(t, r), "s = Nat")
	require.Len(t, lines, 1)
	require.Contains(t, lines[0], "No checkpoint was written: a state or a register has a value that cannot be written")
}
