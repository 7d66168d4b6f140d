//go:build extended

package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
)

// specProcess returns tenet spec check as a real process. The shell runs prelude
// first.
func specProcess(t *testing.T, prelude string, args ...string) *exec.Cmd {
	self, err := os.Executable()
	require.NoError(t, err)
	return exec.CommandContext(t.Context(), "sh", append([]string{"-c", prelude + "\n" + `exec "$0" spec check "$@"`, self}, args...)...)
}

// signaled runs a check, and sends it a signal some time after the first line
// that has a text, or after its start if the text is empty. The exit code is -1
// if the signal has killed it.
func signaled(t *testing.T, args []string, text string, delay time.Duration, signal os.Signal) (code int, out string) {
	p := specProcess(t, "", args...)
	var stdout bytes.Buffer
	p.Stdout = &stdout
	errs, err := p.StderrPipe()
	require.NoError(t, err)
	require.NoError(t, p.Start())
	arm := sync.OnceFunc(func() {
		timer := time.AfterFunc(delay, func() { _ = p.Process.Signal(signal) }) // it may have ended
		t.Cleanup(func() { timer.Stop() })
	})
	if text == "" {
		arm()
	}
	for lines := bufio.NewScanner(errs); lines.Scan(); {
		require.NotContains(t, lines.Text(), "tenet:")
		if strings.Contains(lines.Text(), text) {
			arm()
		}
	}
	_ = p.Wait() // the exit code tells
	return p.ProcessState.ExitCode(), stdout.String()
}

// essence returns a JSON report without what depends on time and memory.
func essence(t *testing.T, report string) map[string]any {
	var all struct{ Result map[string]any }
	require.NoError(t, json.Unmarshal([]byte(report), &all), report)
	stats, _ := all.Result["stats"].(map[string]any)
	require.NotEmpty(t, stats)
	delete(stats, "seconds")
	delete(stats, "spilled")
	return all.Result
}

// TestSpecCheckSurvivesKills kills real processes at random moments: while they
// recover, search, write a checkpoint and check liveness.
func TestSpecCheckSurvivesKills(t *testing.T) {
	side, configs, lives := 100, []string{"Returns"}, 1
	if sample.Full() {
		side, configs, lives = 300, []string{"Square", "Inside", "Ends", "Returns"}, 25
	}
	t.Chdir(t.TempDir())
	writeSquare(t, side)
	r := rand.New(rand.NewPCG(sample.Seed(t), 0))
	for _, config := range configs {
		args := []string{"--json", "-workers", "1", "-config", config, "Square.tla"}
		_, want, _ := tenet(t, "", append([]string{"spec", "check"}, args...)...)
		args = append(args, "--memory", "1MiB", "--checkpoint", "10ms", "-metadir", "meta")
		code, out := signaled(t, args, "Checkpoint written", 0, syscall.SIGKILL)
		kills := 0
		for ; code == -1 && !json.Valid([]byte(out)); kills++ {
			dirs, err := filepath.Glob("meta/*")
			require.NoError(t, err)
			require.Len(t, dirs, 1, "a kill leaves no temporary file")
			resumed := append(slices.Clone(args), "-recover", dirs[0])
			if kills == lives-1 {
				code, out = signaled(t, append(resumed, "-checkpoint", "0"), "no such line", 0, nil)
				continue
			}
			after := []string{"", "Recovered", "Recovered", "Checkpoint written"}[r.IntN(4)]
			code, out = signaled(t, resumed, after, time.Duration(r.Int64N(int64(150*time.Millisecond))), syscall.SIGKILL)
		}
		t.Logf("%s: %d kills", config, kills)
		require.Positive(t, kills)
		require.Equal(t, essence(t, want), essence(t, out), config)
		left, err := os.ReadDir("meta")
		require.NoError(t, err)
		require.True(t, len(left) == 0 || code == -1, "only a kill after the report leaves a checkpoint")
		require.NoError(t, os.RemoveAll("meta"))
	}
}

// Not even root can create a file in /proc.
func TestSpecCheckRefusesAnUnwritableMetadirAtOnce(t *testing.T) {
	t.Chdir(t.TempDir())
	writeSquare(t, 5)
	code, _, errs := tenet(t, "", "spec", "check", "--metadir", "/proc", "Square.tla")
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "choose another directory with --metadir")
}

func TestSpecCheckInterruptAndFullDisk(t *testing.T) {
	sample.Deep(t)
	t.Chdir(t.TempDir())
	writeSquare(t, 700)
	code, out := signaled(t, []string{"--checkpoint", "10ms", "Square.tla"}, "Checkpoint written", 0, os.Interrupt)
	require.Equal(t, 16, code)
	dirs, err := filepath.Glob("states/Square-*")
	require.NoError(t, err)
	require.Contains(t, out, "repeat the command with --recover "+dirs[0])

	// A limit on the size of files stands in for a full disk.
	for option, want := range map[string]string{"--checkpoint=10ms": "cannot write a checkpoint", "--memory=1MiB": "cannot write what does not fit into memory"} {
		p := specProcess(t, "ulimit -f 2000", option, "--recover", dirs[0], "Square.tla")
		printed, _ := p.CombinedOutput() // the exit code tells
		require.Equal(t, exitUsage, p.ProcessState.ExitCode(), string(printed))
		require.Contains(t, string(printed), want)
		require.Contains(t, string(printed), "can be recovered from "+dirs[0])
	}
	code, out, _ = tenet(t, "", "spec", "check", "--recover", dirs[0], "Square.tla")
	require.Equal(t, 0, code)
	require.Contains(t, out, "490,000 distinct states, 978,601 generated, depth 1399")
	require.NoDirExists(t, "states")
}
