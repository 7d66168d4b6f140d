package bench

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// roleVariable is set if the test program runs as a separate process with one
// of the roles. Its value is the name of the role.
const roleVariable = "TENET_BENCH_ROLE"

var roles = map[string]func(args []string) error{
	"generate":  generateFile,
	"decode":    decodeTransactions,
	"measure":   measure,
	"porcupine": porcupineCheck,

	"porcupine-engine": porcupineEngineCheck,
	"porcupine-log":    porcupineLog,
}

// scratch is a folder that exists while the benchmarks run.
var scratch string

func TestMain(m *testing.M) {
	if role := os.Getenv(roleVariable); role != "" {
		if err := roles[role](os.Args[1:]); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(2)
		}
		return
	}
	os.Exit(runIn(m))
}

func runIn(m *testing.M) int {
	var err error
	if scratch, err = os.MkdirTemp("", "tenet-bench-"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 2
	}
	defer os.RemoveAll(scratch) //nolint:errcheck // an error here cannot be handled
	return m.Run()
}

// tenetVariable may hold the path of a built command tenet, such as a release.
const tenetVariable = "TENET_BENCH_COMMAND"

// tenet returns the path of the command. Unless tenetVariable is set, the first
// call builds it.
func tenet(tb testing.TB) string {
	tb.Helper()
	if path := os.Getenv(tenetVariable); path != "" {
		return path
	}
	path := filepath.Join(scratch, "tenet")
	if _, err := os.Stat(path); err == nil {
		return path
	}
	build := exec.Command("go", "build", "-o", path, "./cmd/tenet")
	build.Dir = ".." // the module that has all dependencies of the command
	out, err := build.CombinedOutput()
	require.NoError(tb, err, "%s", out)
	return path
}

// as returns the command that runs a role in its own process.
func as(tb testing.TB, role string, args ...string) *exec.Cmd {
	tb.Helper()
	self, err := os.Executable()
	require.NoError(tb, err)
	c := exec.Command(self, args...)
	c.Env = append(os.Environ(), roleVariable+"="+role)
	c.Stderr = os.Stderr
	return c
}

// usage is the time and memory that a process used.
type usage struct {
	CPU  time.Duration // user and system time
	Peak int64         // greatest resident memory, in bytes
	Wall time.Duration
	Exit int
	Out  []byte // standard output
}

// took runs a command and returns its usage.
//
// A small process runs the command, not the benchmark itself. The peak memory
// that Linux reports for a process includes the resident memory of its parent
// at the time of the start, and benchmarks may have much.
func took(tb testing.TB, env []string, argv ...string) usage {
	tb.Helper()
	c := as(tb, "measure", argv...)
	c.Env = append(c.Env, env...)
	out, err := c.Output()
	require.NoError(tb, err)
	var u usage
	require.NoError(tb, json.Unmarshal(out, &u))
	return u
}

// innerVariable holds the value of roleVariable for the process that is measured.
const innerVariable = "TENET_BENCH_INNER_ROLE"

// measure is the role of the small process: it runs a command and prints its
// usage.
func measure(argv []string) error {
	c := exec.Command(argv[0], argv[1:]...)
	c.Env = append(os.Environ(), roleVariable+"="+os.Getenv(innerVariable))
	c.Stderr = os.Stderr
	var out bytes.Buffer
	c.Stdout = &out
	start := time.Now()
	if err := c.Run(); c.ProcessState == nil {
		return err
	}
	s, ok := c.ProcessState.SysUsage().(*syscall.Rusage)
	if !ok {
		return fmt.Errorf("no resource usage on this system")
	}
	return json.NewEncoder(os.Stdout).Encode(usage{
		CPU:  c.ProcessState.UserTime() + c.ProcessState.SystemTime(),
		Peak: s.Maxrss << 10, Wall: time.Since(start), Exit: c.ProcessState.ExitCode(), Out: out.Bytes(),
	})
}

// report adds the usage of the processes to the metrics of b: the average CPU
// time, and the greatest memory.
func report(b *testing.B, runs []usage) {
	b.Helper()
	var cpu time.Duration
	var peak int64
	for _, u := range runs {
		cpu += u.CPU
		peak = max(peak, u.Peak)
	}
	b.ReportMetric(cpu.Seconds()/float64(len(runs)), "cpu-s/op")
	b.ReportMetric(float64(peak)/1e6, "peak-MB")
}

func TestPeakIsTheProcessesOwn(t *testing.T) {
	ballast := bytes.Repeat([]byte{1}, 100<<20) // all of it is resident
	u := took(t, nil, tenet(t), "--help")
	require.Less(t, u.Peak, int64(60<<20), "%s", u.Out)
	require.Equal(t, byte(1), ballast[len(ballast)-1])
}
