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

// releases are the directories in testdata that record a release, oldest first.
// To add one, copy the last commands.txt, add lines for new commands, and run the
// tests named TestRecorded... with -record at the commit of the release.
var releases = []string{"20c9781", "d16ed477", "81f45b62", "234cdcbd", "dd5ee4ed"}

var record = flag.String("record", "", "rewrite the files of this `release` in testdata")

// releasedLines reads a file that was written by the command of a release.
func releasedLines(t *testing.T, name string) []string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name))
	require.NoError(t, err)
	return strings.Split(strings.TrimSpace(string(text)), "\n")
}

// TestReleasedFlagsAreThere checks that every command and flag of commit
// 5532a5b still exists.
func TestReleasedFlagsAreThere(t *testing.T) {
	root := newRoot()
	for _, line := range releasedLines(t, "released-flags.txt") {
		require.Empty(t, lacks(root, strings.Fields(line)[1:]), line)
	}
	require.Equal(t, "--nonsense", lacks(root, []string{"verify", "--nonsense"}))
	require.Equal(t, "nonsense", lacks(root, []string{"spec", "nonsense"}))
}

// lacks returns the first word that a command does not know, or "".
func lacks(command *cobra.Command, words []string) string {
	for _, word := range words {
		name, long := strings.CutPrefix(word, "--")
		switch {
		case long && command.Flag(name) == nil:
			return word
		case long:
		case strings.HasPrefix(word, "-"):
			if command.Flags().ShorthandLookup(word[1:]) == nil {
				return word
			}
		default:
			next, _, err := command.Find([]string{word})
			if err != nil || next == command {
				return word
			}
			command = next
		}
	}
	return ""
}

// TestReleasedCommandsEndAsBefore checks that command lines have the same exit
// codes as at commit 5532a5b.
func TestReleasedCommandsEndAsBefore(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	for _, line := range releasedLines(t, "released-commands.txt") {
		want, args, found := strings.Cut(line, "\t")
		require.True(t, found, line)
		code, out, errs := tenet(t, "", strings.Fields(args)...)
		require.Equal(t, want, strconv.Itoa(code), "%s:\n%s%s", args, out, errs)
	}
}

// TestReleasedReportIsWhole checks that a JSON report still has all fields that
// it had at commit 5532a5b, with the same values.
func TestReleasedReportIsWhole(t *testing.T) {
	read := func(text string) map[string]any {
		var report map[string]any
		require.NoError(t, json.Unmarshal([]byte(text), &report))
		delete(report, "seconds")
		return report
	}
	_, out, errs := tenet(t, "", "history", "check", "--model", "register", "--json", "--page", "none", "testdata/stale-read.edn")
	report := read(out)
	require.NotEmpty(t, report, errs)
	released := strings.Join(releasedLines(t, "released-report.json"), "\n")
	// Messages may be reworded. This clause cites a read outside the failing part.
	released = strings.Replace(released, ", as read -> 2 (process 1, line 4) shows", "", 1)
	for key, value := range read(released) {
		require.Equal(t, value, report[key], key)
	}
}

// recordedLines reads a file of a release. With -record, it first writes
// today's lines to the file.
func recordedLines(t *testing.T, release, name string, today []string) []string {
	t.Helper()
	if *record == release {
		require.NoError(t, os.WriteFile(filepath.Join("testdata", release, name), []byte(strings.Join(today, "\n")+"\n"), 0o600))
	}
	return releasedLines(t, filepath.Join(release, name))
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

// TestRecordedFlags checks that every command and flag of a release still
// exists, with the same shorthand, type and default.
func TestRecordedFlags(t *testing.T) {
	today := describe(newRoot())
	for _, release := range releases {
		for _, line := range recordedLines(t, release, "flags.txt", today) {
			if !slices.Contains(today, line) {
				t.Errorf("removed or changed since %s: %s", release, line)
			}
		}
	}
}

// TestRecordedCommands runs the lines of commands.txt, whose columns are the
// exit code, the arguments and the JSON fields of the output. The code must be
// the same, and no field may be missing. The last release has the lines of all
// others, in the same order, so each line runs once.
func TestRecordedCommands(t *testing.T) {
	last, s := releases[len(releases)-1], newScript(t)
	var results []commandResult
	var today []string
	for _, line := range releasedLines(t, filepath.Join(last, "commands.txt")) {
		r := s.run(t, strings.Split(line, "\t")[1])
		results = append(results, r)
		today = append(today, strings.TrimSpace(fmt.Sprintf("%d\t%s\t%s", r.code, r.line, strings.Join(fieldsOf(r.out), " "))))
	}
	recordedLines(t, last, "commands.txt", today)
	for _, release := range releases {
		rest := results
		for _, line := range releasedLines(t, filepath.Join(release, "commands.txt")) {
			columns := append(strings.Split(line, "\t"), "")
			at := slices.IndexFunc(rest, func(r commandResult) bool { return r.line == columns[1] })
			require.NotEqual(t, -1, at, "%s lacks a line of %s: %s", last, release, columns[1])
			switch r := rest[at]; {
			case r.skipped:
			case r.line == correctedLine:
				require.Equal(t, exitUndecided, r.code, r.out)
				stated := s.run(t, r.line+" --reading initial=default")
				require.Equal(t, columns[0], strconv.Itoa(stated.code), stated.out)
				require.Subset(t, append(fieldsOf(stated.out), ".note"), strings.Fields(columns[2]), release)
			default:
				require.Equal(t, columns[0], strconv.Itoa(r.code), "%s of %s:\n%s%s", r.line, release, r.out, r.errs)
				require.Subset(t, fieldsOf(r.out), strings.Fields(columns[2]), "%s of %s", r.line, release)
			}
			rest = rest[at+1:]
		}
	}
}

// correctedLine is a healthy store whose keys start as 0. Releases reported a violation,
// with a note on --init 0. It is a question, and a violation only if keys start empty.
const correctedLine = "history check --json --consistency cc,sequential testdata/histories/starts-at-zero.edn"

// script runs recorded command lines.
//
// Until the line "stop", a node runs at $NODE with the data directory $TMP/node.
// A line "GET PATH" is a request to its monitor.Handler, with the HTTP status
// as the code. The line "store" starts a kv/cluster of one node at $STORE,
// "locks" a lock server at $LOCKS, and "coordinator" a coordinator at
// $COORDINATOR, with the transaction $TXN in doubt. $TENET is the program. A line
// that begins with "deep" runs only in the deep tier.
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
	return &script{node, map[string]string{"TMP": dir, "NODE": address}}
}

func (s *script) run(t *testing.T, line string) commandResult {
	words, isDeep := strings.CutPrefix(line, "deep ")
	r := commandResult{line: line, skipped: isDeep && !sample.Full() && *record == ""}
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
	if *record != "" && r.errs != "" {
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
