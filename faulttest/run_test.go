package faulttest

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability/page"
)

var tenet = flag.String("tenet", "", "the path of cmd/tenet, to compare its verdicts on the saved histories")

// simulate runs a workload in virtual time.
func simulate(t *testing.T, w Workload) (report Report, err error) {
	c := Config{Workload: w, Operations: 600, Recovery: 5 * time.Second, Dir: filepath.Join(t.TempDir(), "new")}
	synctest.Test(t, func(t *testing.T) { report, err = Run(t.Context(), c) })
	return report, err
}

// requireSaved checks the evidence of a failed run.
func requireSaved(t *testing.T, r Report, verdict string) {
	t.Helper()
	require.Equal(t, verdict, r.Verdict, r.String())
	file := filepath.Join(r.Dir, historyFile)
	require.FileExists(t, file)
	html, err := os.ReadFile(filepath.Join(r.Dir, pageFile))
	require.NoError(t, err)
	require.Contains(t, string(html), `class="dots `)
	if *tenet == "" || r.flags == "" {
		return
	}
	out, _ := exec.Command(*tenet, append(strings.Fields("history check --json --page none "+r.flags), file)...).CombinedOutput()
	var theirs struct{ Verdict string }
	require.NoError(t, json.Unmarshal(out, &theirs), "%s", out)
	require.Equal(t, verdict, theirs.Verdict, "%s", out)
}

func TestFinalReadsFindLostKeys(t *testing.T) {
	s := &store{}
	w := Set(s.connect)
	read := w.read
	w.read = func(ctx context.Context, c *client, key int) error {
		s.mu.Lock()
		delete(s.lists, 3)
		s.mu.Unlock()
		return read(ctx, c, key)
	}
	_, err := simulate(t, w)
	require.ErrorContains(t, err, "key 3: ")
}

func TestNotAppliedIsChecked(t *testing.T) {
	r, _ := simulate(t, Register((&store{lying: true}).connect))
	requireSaved(t, r, "invalid")
}

func TestNothingObservedFails(t *testing.T) {
	_, err := simulate(t, Bank((&store{inert: true}).connect))
	require.ErrorContains(t, err, "no operation observed a write")

	r, err := simulate(t, Register(func(context.Context, *Node) (*store, error) { return nil, errors.New("refused") }))
	require.ErrorContains(t, err, "last error: connect: refused")
	require.Equal(t, "unknown", r.Verdict)
}

// failing is a store whose writes call fail instead.
type failing struct {
	*store
	fail func() error
}

func (f failing) connect(context.Context, *Node) (failing, error) { return f, nil }
func (f failing) Write(context.Context, int, int) error           { return f.fail() }

func TestReadsAloneAreNotProgress(t *testing.T) {
	_, err := simulate(t, Register(failing{&store{}, func() error { return io.EOF }}.connect))
	require.ErrorContains(t, err, "no write succeeded for 5s")
}

func TestHangingClientFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		release := make(chan error)
		defer close(release)
		w := Register(failing{&store{}, func() error { return <-release }}.connect)
		r, err := Run(t.Context(), Config{Workload: w, Recovery: time.Second, Dir: t.TempDir()})
		require.ErrorContains(t, err, "hangs in write")
		require.FileExists(t, filepath.Join(r.Dir, pageFile))
	})
}

// miscounting stores the right count, but every increment returns 1.
type miscounting struct{ *store }

func (m miscounting) Increment(ctx context.Context, key int) (int, error) {
	_, err := m.store.Increment(ctx, key)
	return 1, err
}

func TestResultsOfIncrementsAreChecked(t *testing.T) {
	m := miscounting{&store{}}
	r, _ := simulate(t, Counter(func(context.Context, *Node) (miscounting, error) { return m, nil }))
	requireSaved(t, r, "invalid")
}

// swapping is a store with another CompareAndSet.
type swapping struct {
	*store
	swap func(ctx context.Context, key, expected, value int) (bool, error)
}

func (s swapping) connect(context.Context, *Node) (swapping, error) { return s, nil }

func (s swapping) CompareAndSet(ctx context.Context, key, expected, value int) (bool, error) {
	return s.swap(ctx, key, expected, value)
}

func TestCompareAndSetIsChecked(t *testing.T) {
	s := &store{}
	inTwoSteps := func(ctx context.Context, key, expected, value int) (bool, error) {
		if current, err := s.Read(ctx, key); err != nil || current != expected {
			return false, err
		}
		return true, s.Write(ctx, key, value)
	}
	r, _ := simulate(t, CompareAndSet(swapping{s, inTwoSteps}.connect))
	requireSaved(t, r, "invalid")

	never := func(context.Context, int, int, int) (bool, error) { return false, nil }
	r, _ = simulate(t, CompareAndSet(swapping{&store{}, never}.connect))
	requireSaved(t, r, "invalid")

	unsupported := func(context.Context, int, int, int) (bool, error) { return false, ErrNotApplied }
	_, err := simulate(t, CompareAndSet(swapping{&store{}, unsupported}.connect))
	require.ErrorContains(t, err, "no CompareAndSet replaced a written value")
}

func TestUndecidedFails(t *testing.T) {
	w := Register((&store{}).connect)
	decide := w.decide
	w.decide = func(ctx context.Context, p *page.Page, originals []*original) error {
		ended, cancel := context.WithCancel(ctx)
		cancel()
		return decide(ended, p, originals)
	}
	_, err := simulate(t, w)
	require.ErrorContains(t, err, "unknown (linearizable register)")
}

// fatal records the failure of a test.
type fatal struct {
	testing.TB
	message string
}

func (f *fatal) Fatal(args ...any) { f.message = fmt.Sprint(args...) }

func TestCheckListsWrongSettings(t *testing.T) {
	f := &fatal{TB: t}
	Check(f, Config{Clients: -1, Operations: -1, Timeout: -1, Faults: []Fault{"flood", Partition}})
	for _, want := range []string{"no Workload", "-1 Clients", "-1 Operations", "Timeout -1ns", "without a Command", `"flood"`, "of one node"} {
		require.Contains(t, f.message, want)
	}
	Check(f, Config{Workload: ListAppend("perfect", (&store{}).connect)})
	require.Contains(t, f.message, `"perfect"`)

	c := Config{Outage: -1, Init: func(*Node) []string { return nil }, Faults: []Fault{AtLeader(KillAll), AtLeader(AtLeader(Kill))}}
	CheckWith(f, c, Options{Failover: -1, Overlap: 2, CustomFaults: map[Fault]Injector{Kill: nil}})
	for _, want := range []string{
		"Outage -1ns", "Failover -1ns", "both Outage and Failover", "Overlap 2", "Init without a Command",
		"without Leader", "use AtLeader(Kill)", `unknown fault "kill at the leader"`, "is reserved", "is nil",
	} {
		require.Contains(t, f.message, want)
	}
}

func TestSeedDeterminesFaults(t *testing.T) {
	c := settings{Config: Config{Nodes: 3, Faults: slices.Repeat(builtinFaults, 3), Seed: 1}}.withDefaults()
	plan := schedule(c)
	require.Equal(t, plan, schedule(c))
	c.Seed++
	require.NotEqual(t, plan, schedule(c))
	targets := map[outage]bool{}
	for _, o := range plan {
		require.InDelta(t, 1.5, o.length.Seconds(), 0.5)
		targets[outage{kind: o.kind, node: o.node}] = true
	}
	require.Len(t, targets, len(c.Faults), "each fault hits each node")
}

// A literal without field names, as release 81f45b62 allowed it, must still compile.
var _ = Config{1, nil, nil, false, Workload{}, 6, 1000, time.Second, time.Minute, []Fault{Kill}, time.Second, 7, "dir"}

// The seeds that users have noted with release 81f45b62 must keep their faults.
func TestSeedOfARelease(t *testing.T) {
	want := []outage{
		{kind: Kill, node: 0, length: 1465127684},
		{kind: KillAll, node: 0, length: 1386793113},
		{kind: Partition, node: 0, length: 1545698017},
		{kind: Pause, node: 0, length: 1057968027},
	}
	require.Equal(t, want, schedule(settings{Config: Config{Nodes: 3, Faults: builtinFaults, Seed: 7}}.withDefaults()))
}
