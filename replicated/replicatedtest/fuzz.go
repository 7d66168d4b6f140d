package replicatedtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/tenet-go/tenet/internal/check/feedback"
	"github.com/tenet-go/tenet/internal/check/rerun"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/script"
	"github.com/tenet-go/tenet/rsm"
)

// Fuzz makes f a fuzz target that runs an application on whole simulated nodes.
// The fuzzer chooses the cluster's size and features, a list of steps such as
// commands, snapshots, crashes and partitions, and the numbers that Command
// draws. The target fails if the invariant is violated, Apply is not
// deterministic, a snapshot is incomplete, or one of Tenet's guarantees is
// violated. Like [Simulate], it warns of commands that have no effect.
//
//	func FuzzStock(f *testing.F) {
//		replicatedtest.Fuzz(f, replicatedtest.Simulation[*stock]{App: newStock, Command: order})
//	}
//
// An input chooses the settings nodes (1 to 5), log, leases, quiet,
// snapshot-bytes and sessions, and up to 32 steps:
//
//   - one command, 12 concurrent commands, a read, or a wait;
//   - take a snapshot, or let a node fall behind and catch up from one;
//   - isolate a node, cut its outgoing links, reset its connections, or heal;
//   - kill, shut down or restart a node, or cut the power (also before a sync,
//     or of all nodes);
//   - transfer leadership, demote a voter, or promote a learner.
//
// The defaults are 3 Raft nodes, with election-timeout=300ms, latency=50us,
// segment-bytes=4096 and limits-divisor=4096. Simulation.Settings overrides
// them and the input. With limits-divisor=1, which large commands need, a node
// that falls behind catches up from the log and not from a snapshot. The
// settings groups, density, lead, replace-dead, first-start and load have no
// effect, and neither have those of the workload, or the fields for [Check].
//
// A failing input is shrunk and saved in testdata/fuzz/TESTNAME, where go test
// replays it. Go's own minimizer is off unless -fuzzminimizetime is given. See
// [docs/check/simulation.md].
//
// Shrinking stops after 5 s, and a replay continues it.
//
// [docs/check/simulation.md]: https://github.com/tenet-go/tenet/blob/main/docs/check/simulation.md
func Fuzz[A rsm.StateMachine](f *testing.F, s Simulation[A]) {
	f.Helper()
	runner, err := s.runner()
	if err != nil {
		f.Fatalf("replicatedtest: %v", err)
	}
	s.App = preparing(s.App)
	s.requireEffect(f, 1, true)
	feedback.NoMinimizing()
	for _, seed := range script.Seeds() {
		f.Add(seed)
	}
	target := f.Name()
	f.Fuzz(func(t *testing.T, input []byte) {
		ctx, cancel := context.WithTimeout(t.Context(), shrinkTime)
		defer cancel()
		if failure := runner.Run(input); failure != nil {
			t.Fatal(report(ctx, target, failure))
		}
	})
}

// shrinkTime is half of the time after which Go's fuzzer kills a worker.
const shrinkTime = 5 * time.Second

func (s *Simulation[A]) runner() (*script.Runner, error) {
	if s.App == nil || s.Command == nil {
		return nil, errors.New("expected a Simulation with App and Command")
	}
	system := s.system()
	if err := system.Check(sim.Plan{System: system.Name, Settings: s.Settings}); err != nil {
		return nil, err
	}
	return &script.Runner{App: s.app(), Settings: s.Settings}, s.check()
}

// report shrinks a failure until ctx ends, saves it, and describes it.
func report(ctx context.Context, target string, failure *script.Failure) string {
	if failure.Violation.Escaped() { // another run would hang again
		return fmt.Sprint("violated: ", failure.Violation)
	}
	failure.Shrink(ctx)
	return fmt.Sprintf("%v\nreplay:  %s\npicture: %s", failure, saveInput(target, failure.Input()), savePicture(target, failure))
}

// saveInput adds an input to a target's corpus. It returns the command that
// replays it, or why there is none.
func saveInput(target string, input []byte) string {
	dir, name := filepath.Join("testdata", "fuzz", target), fmt.Sprintf("shrunk-%08x", crc32.ChecksumIEEE(input))
	text := fmt.Appendf(nil, "go test fuzz v1\n[]byte(%q)\n", input)
	if err := cmp.Or(os.MkdirAll(dir, 0o777), os.WriteFile(filepath.Join(dir, name), text, 0o666)); err != nil {
		return fmt.Sprint("not saved: ", err)
	}
	return rerun.Command(target + "/" + name)
}

// savePicture returns the path of a failure's picture, or why there is none.
func savePicture(target string, failure *script.Failure) string {
	d := failure.Diagram()
	if d == nil {
		return "none, because another run of this input ends differently: the application depends on more than its commands"
	}
	d.Title = target
	file, err := os.CreateTemp("", target+"-*.html")
	if err == nil {
		err = errors.Join(d.Write(file), file.Close())
	}
	if err != nil {
		return fmt.Sprint("not saved: ", err)
	}
	return file.Name()
}
