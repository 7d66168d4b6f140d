//go:build extended

package lemmas_test

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/smt"
	"github.com/tenet-go/tenet/tla/syntax"
)

var (
	enabled = flag.Bool("corpus", false, "run the public specs in $TENET_ENDIVE and $TENET_TLA_EXAMPLES; -artifacts keeps models and output")
	hardToo = flag.Bool("corpus.all", false, "also run the specs that may be undecided after minutes")
)

const (
	// budget is the CPU time for inferring one spec, with that of the solver.
	budget = time.Minute
	// timeout is the elapsed time after which a run is interrupted. It leaves
	// room for a busy machine.
	timeout = 3 * budget
)

// TestCorpusProved proves public specs with their own inductive invariants.
func TestCorpusProved(t *testing.T) {
	all, examples := benchmarks(t), checkout(t, "TENET_TLA_EXAMPLES", "github.com/tlaplus/Examples")
	c := newCorpus(t)
	for _, b := range all {
		t.Run(b.name, func(t *testing.T) {
			config := write(t, "Model.cfg", b.model("IndAuto"))
			c.run(t, config, "--module", b.path("_IndProofs.tla"))
		})
	}
	c.summarize(t, "endive, proved unchanged")
	examples = filepath.Join(examples, "specifications")
	for _, example := range [][2]string{
		{"allocator/SimpleAllocator", "SimpleAllocator"}, {"KeyValueStore/MCKVSSafetySmall", "MCKVS"}, {"LearnProofs/MCFindHighest", "MCFindHighest"},
	} {
		t.Run(filepath.Base(example[0]), func(t *testing.T) {
			c.run(t, filepath.Join(examples, example[0]+".cfg"), "--module", example[1])
		})
	}
	voting := filepath.Join(examples, "Paxos", "MCVoting")
	t.Run("Voting", func(t *testing.T) {
		model, err := os.ReadFile(voting + ".cfg")
		require.NoError(t, err)
		c.run(t, write(t, "Model.cfg", strings.Replace(string(model), "PROPERTY", `\* PROPERTY`, 1)), "--module", voting+".tla")
	})
	c.summarize(t, "tlaplus/Examples, proved unchanged")
	t.Run("VotingRefinesConsensus", func(t *testing.T) { c.run(t, voting+".cfg") })
}

// TestCorpusInferred infers the invariants of endive's benchmarks, from modules
// that have nothing but the protocol, its types, its property and the ASSUMEs.
func TestCorpusInferred(t *testing.T) {
	all := benchmarks(t)
	c := newCorpus(t)
	for _, b := range all {
		t.Run(b.name, func(t *testing.T) {
			write(t, b.name+".tla", b.withoutInvariants(t))
			c.run(t, write(t, b.name+".cfg", b.model(b.TypeOK+" "+b.Safety)), "--infer")
		})
	}
	c.summarize(t, "endive, inferred")
}

// hard are the specs that may be undecided. Any other failure is a regression.
var hard = []string{"MongoLoglessDynamicRaft", "VotingRefinesConsensus"}

func checkout(t *testing.T, variable, repository string) string {
	directory := os.Getenv(variable)
	if directory == "" || !*enabled {
		t.Skipf("run git clone https://%s, set %s to the absolute path of the clone, and pass -corpus", repository, variable)
	}
	return directory
}

// benchmark has all that the tests take from a configuration of endive.
type benchmark struct {
	directory, name string
	Constants       any // a text, or its lines
	Safety, TypeOK  string
}

func benchmarks(t *testing.T) (all []benchmark) {
	directory := filepath.Join(checkout(t, "TENET_ENDIVE", "github.com/will62794/endive"), "benchmarks")
	files, err := filepath.Glob(filepath.Join(directory, "*_IndProofs.tla"))
	require.NoError(t, err)
	require.Len(t, files, 26, "the benchmarks with proofs in %s", directory)
	for _, file := range files {
		b := benchmark{directory: directory, name: strings.TrimSuffix(filepath.Base(file), "_IndProofs.tla")}
		text, err := os.ReadFile(b.path(".config.json"))
		require.NoError(t, err)
		require.NoError(t, json.Unmarshal(text, &b))
		// TypeOKRandom is no invariant: it draws some states for TLC.
		b.TypeOK = strings.TrimSuffix(b.TypeOK, "Random")
		all = append(all, b)
	}
	return all
}

func (b benchmark) path(suffix string) string { return filepath.Join(b.directory, b.name+suffix) }

// model returns a configuration with the benchmark's constants. It omits a
// replacement of Nat by a few numbers, with which the types would be violated,
// and adds one where an ASSUME quantifies over Nat.
func (b benchmark) model(invariants string) string {
	lines, _ := b.Constants.([]any)
	text, _ := b.Constants.(string)
	for _, line := range lines {
		if !strings.HasPrefix(fmt.Sprint(line), "Nat <-") {
			text += fmt.Sprintln(line)
		}
	}
	if b.name == "majorityset_leader_election" {
		text += "\nNat = {0, 1, 2, 3}\n"
	}
	return "INIT Init\nNEXT Next\nINVARIANTS " + invariants + "\n" + text
}

// withoutInvariants returns the benchmark's module with the ASSUMEs of its proof,
// without theorems, and without the definitions that its model does not use.
func (b benchmark) withoutInvariants(t *testing.T) string {
	m, proof := parse(t, b.path(".tla")), parse(t, b.path("_IndProofs.tla"))
	for _, name := range proof.Extends {
		if name.Text != b.name && !slices.ContainsFunc(m.Extends, func(n syntax.Name) bool { return n.Text == name.Text }) {
			m.Extends = append(m.Extends, name)
		}
	}
	for _, u := range proof.Units {
		if _, ok := u.(*syntax.Assume); ok {
			m.Units = append(m.Units, u)
		}
	}
	used := map[string]bool{"Init": true, "Next": true, b.TypeOK: true, b.Safety: true}
	var kept []syntax.Unit
	for _, u := range slices.Backward(m.Units) {
		_, theorem := u.(*syntax.Theorem)
		if d, ok := u.(*syntax.OperatorDef); theorem || ok && !used[d.Name.Text] {
			continue
		}
		kept = append(kept, u)
		syntax.Inspect(u, func(n syntax.Node) bool {
			if use, ok := n.(*syntax.Apply); ok {
				used[use.Name.Text] = true
			}
			return true
		})
	}
	slices.Reverse(kept)
	m.Units = kept
	var text strings.Builder
	require.NoError(t, syntax.Print(&text, m))
	return text.String()
}

func parse(t *testing.T, file string) *syntax.Module {
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	m, err := syntax.Parse(file, text)
	require.NoError(t, err)
	return m
}

// write returns the path of a new file among the test's artifacts.
func write(t *testing.T, name, text string) string {
	file := filepath.Join(t.ArtifactDir(), name)
	require.NoError(t, os.WriteFile(file, []byte(text), 0o644))
	return file
}

// corpus runs the command, and counts.
type corpus struct {
	tenet  string
	times  []time.Duration // of the proved specs
	failed []string
}

func newCorpus(t *testing.T) *corpus {
	if _, err := smt.NewSolver("z3"); err != nil {
		t.Skip(err)
	}
	c := &corpus{tenet: filepath.Join(t.TempDir(), "tenet.exe")}
	out, err := exec.CommandContext(t.Context(), "go", "build", "-o", c.tenet, "github.com/tenet-go/tenet/cmd/tenet").CombinedOutput()
	require.NoError(t, err, "%s", out)
	return c
}

func (c *corpus) run(t *testing.T, config string, flags ...string) {
	if slices.Contains(hard, filepath.Base(t.Name())) && !*hardToo {
		t.Skip("it may be undecided after minutes: pass -corpus.all")
	}
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	command := exec.CommandContext(ctx, c.tenet, append([]string{"spec", "prove", config, "--solver", "z3", "--workers", "1", "--skip-theorems", "--leave-out-temporal"}, flags...)...)
	// An interrupt lets the command end its solver.
	command.Cancel, command.WaitDelay = func() error { return command.Process.Signal(os.Interrupt) }, 10*time.Second
	out, err := command.CombinedOutput()
	require.NotNil(t, command.ProcessState, "%v", err)
	// On Unix, these times include the children that the process has waited for.
	used := command.ProcessState.UserTime() + command.ProcessState.SystemTime()
	inTime := used <= budget || !slices.Contains(flags, "--infer")
	if err == nil && inTime && bytes.Contains(out, []byte("proved for any size")) {
		c.times = append(c.times, used)
	} else {
		c.failed = append(c.failed, filepath.Base(t.Name()))
	}
	report := fmt.Sprintf("exit code %d after %.1f CPU-seconds\n%s", command.ProcessState.ExitCode(), used.Seconds(), out)
	write(t, "output.txt", report)
	t.Log(report)
}

// summarize reports the runs since the last summary.
func (c *corpus) summarize(t *testing.T, title string) {
	if slices.Sort(c.times); len(c.times) > 0 {
		t.Logf("%s: %d of %d; median %.1f, longest %.1f CPU-seconds; not: %v", title, len(c.times), len(c.times)+len(c.failed),
			c.times[len(c.times)/2].Seconds(), c.times[len(c.times)-1].Seconds(), c.failed)
	}
	assert.Subset(t, hard, c.failed, title)
	c.times, c.failed = nil, nil
}
