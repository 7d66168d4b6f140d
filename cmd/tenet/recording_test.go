//go:build extended

package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/monitor"
	"github.com/tenet-go/tenet/twopc/coordinator"
)

// testdata/recording has the flags and the results of command lines at the last
// release. To break one on purpose, change or delete its line. If a user's page of
// that release shows it, the same commit adds the upgrade step to the changelog.
//
// At a release, add lines for new commands to commands.txt, and run the tests named
// TestRecorded... with -record.
var record = flag.Bool("record", false, "rewrite the files in testdata/recording")

func readRecording(t *testing.T, name string) []string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", "recording", name))
	require.NoError(t, err)
	return strings.Split(strings.TrimSpace(string(text)), "\n")
}

func writeRecording(t *testing.T, name string, lines []string) {
	t.Helper()
	text := strings.Join(lines, "\n") + "\n"
	require.NoError(t, os.WriteFile(filepath.Join("testdata", "recording", name), []byte(text), 0o600))
}

// describe returns a line for each command, and one for each of its flags with
// name, shorthand, type and default.
func describe(command *cobra.Command) []string {
	lines := []string{command.CommandPath()}
	command.LocalFlags().VisitAll(func(f *pflag.Flag) {
		lines = append(lines, fmt.Sprintf("%s --%s %q %s %q", command.CommandPath(), f.Name, f.Shorthand, f.Value.Type(), f.DefValue))
	})
	for _, sub := range command.Commands() {
		lines = append(lines, describe(sub)...)
	}
	return lines
}

// TestRecordedFlags checks that each recorded command and flag still exists, with
// the same shorthand, type and default.
func TestRecordedFlags(t *testing.T) {
	today := describe(newRoot())
	if *record {
		writeRecording(t, "flags.txt", today)
	}
	for _, line := range readRecording(t, "flags.txt") {
		if !slices.Contains(today, line) {
			t.Errorf("removed or changed since the last release: %s", line)
		}
	}
}

// TestRecordedCommands runs the lines of commands.txt, whose columns are the
// exit code, the arguments and the JSON fields of the output. The code must be
// the same, and no field may be missing.
func TestRecordedCommands(t *testing.T) {
	s := newScript(t)
	var today []string
	for _, line := range readRecording(t, "commands.txt") {
		columns := append(strings.Split(line, "\t"), "") // the fields are optional
		r := s.run(t, columns[1])
		fields := fieldsOf(r.out)
		switch {
		case *record:
			today = append(today, strings.TrimSpace(fmt.Sprintf("%d\t%s\t%s", r.code, r.line, strings.Join(fields, " "))))
		case !r.skipped:
			require.Equal(t, columns[0], strconv.Itoa(r.code), "%s:\n%s%s", r.line, r.out, r.errs)
			require.Subset(t, fields, strings.Fields(columns[2]), r.line)
		}
	}
	if *record {
		writeRecording(t, "commands.txt", today)
	}
}

// script runs recorded command lines.
//
// Until the line "stop", a node runs at $NODE with the data directory $TMP/node.
// A line "GET PATH" is a request to its monitor.Handler, with the HTTP status
// as the code. The line "store" starts a kv/cluster of one node at $STORE,
// "locks" a lock server at $LOCKS, and "coordinator" a coordinator at
// $COORDINATOR, with the transaction $TXN in doubt. $TENET is the program, and
// $STORED is storedFiles. A line that begins with "deep" runs only with TENET_FULL=1.
type script struct {
	node      *replicated.Node
	variables map[string]string
}

type commandResult struct {
	line, out, errs string
	code            int
	skipped         bool
}

func newScript(t *testing.T) *script {
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	node, address := startNode(t, filepath.Join(dir, "node"))
	_, err := node.Do(t.Context(), "1")
	require.NoError(t, err)
	return &script{node, map[string]string{"TMP": dir, "NODE": address, "STORED": storedFiles}}
}

func (s *script) run(t *testing.T, line string) commandResult {
	words, isDeep := strings.CutPrefix(line, "deep ")
	r := commandResult{line: line, skipped: isDeep && !sample.Full() && !*record}
	if r.skipped {
		return r
	}
	args := strings.Fields(words)
	for i := range args {
		args[i] = os.Expand(args[i], func(name string) string { return s.variables[name] })
	}
	switch args[0] {
	case "stop":
		require.NoError(t, s.node.Close(t.Context()))
	case "store":
		s.startStore(t)
	case "coordinator":
		s.startCoordinator(t)
	case "locks", "lock":
		s.runLock(t, args, &r)
	case "GET":
		response := httptest.NewRecorder()
		monitor.Handler(s.node).ServeHTTP(response, httptest.NewRequestWithContext(t.Context(), args[0], args[1], nil))
		r.code, r.out = response.Code, response.Body.String()
	default:
		r.code, r.out, r.errs = tenet(t, "", args...)
	}
	if *record && r.errs != "" {
		t.Logf("%s: %s", line, r.errs) // to notice a mistyped line
	}
	return r
}

func (s *script) startStore(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	s.variables["STORE"] = l.Addr().String()
	store, err := cluster.Start(t.Context(), cluster.Config{ReplicationFactor: 1, ShardBytes: -1, Config: replicated.Config{
		ID: 1, Dir: filepath.Join(s.variables["TMP"], "store"), Peers: replicated.Peers{1: l.Addr().String()},
		SegmentBytes: 1 << 16, Network: given{transport.TCP, l},
	}})
	require.NoError(t, err)
	t.Cleanup(func() { _ = store.Close(t.Context()) }) // the context has ended
	_, err = kv.In[int](store, "").Put(t.Context(), "x", 7)
	require.NoError(t, err)
}

func (s *script) startCoordinator(t *testing.T) {
	c, err := coordinator.Open(t.Context(), coordinator.Config{
		Dir:       filepath.Join(s.variables["TMP"], "coordinator"),
		Resources: map[string]coordinator.Resource{"stock": &lostBranch{}},
		Logger:    slog.New(slog.DiscardHandler),
	})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, c.Close()) })
	server := httptest.NewServer(c.Handler())
	t.Cleanup(server.Close)
	s.variables["COORDINATOR"] = server.URL
	s.variables["TXN"] = lostTransaction
}

// fieldsOf returns the paths of the fields in JSON, or the names of metrics.
func fieldsOf(out string) []string {
	found := map[string]bool{}
	var visit func(path string, value any)
	visit = func(path string, value any) {
		switch value := value.(type) {
		case map[string]any:
			for name, field := range value {
				if strings.Contains(name, " ") || strings.HasSuffix(path, ".faults") {
					continue // a label or a drawn fault, and not a field
				}
				found[path+"."+name] = true
				visit(path+"."+name, field)
			}
		case []any:
			for _, element := range value {
				visit(path+"[]", element)
			}
		}
	}
	var value any
	if json.Unmarshal([]byte(out), &value) == nil {
		visit("", value)
	}
	for _, match := range regexp.MustCompile(`(?m)^# TYPE (\S+)`).FindAllStringSubmatch(out, -1) {
		found[match[1]] = true
	}
	return slices.Sorted(maps.Keys(found))
}
