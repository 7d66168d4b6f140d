package monitor

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
)

var busy = replicated.Status{
	ID: 1, Cluster: "c", Role: "leader", Leader: 1, Term: 7, Applied: 98, Committed: 99, Last: 100, Snapshot: 50, SnapshotBytes: 1 << 40,
	Followers: []replicated.FollowerStatus{{ID: 2, State: "replicate", Match: 97}, {ID: 3, State: "probe"}},
	Peers:     []replicated.PeerStatus{{ID: 2, Connected: true, QueuedBytes: 10, Sent: 1234567890}, {ID: 3, Dropped: 5}},
	Log:       replicated.LogStatus{Records: 100, Syncs: 60, Bytes: 12345, Segments: 2, Writing: 1500 * time.Millisecond, Problem: "full"},
}

func TestMetricsAreWhatPrometheusReads(t *testing.T) {
	values, err := parse(string(metrics(t.Context(), node{status: busy})))
	require.NoError(t, err)
	for sample, want := range map[string]float64{
		"tenet_node_running":                            1,
		"tenet_raft_role{role=\"leader\"}":              1,
		"tenet_raft_role{role=\"follower\"}":            0,
		"tenet_raft_snapshot_size_bytes":                1 << 40,
		"tenet_raft_follower_lag_entries{peer=\"2\"}":   3,
		"tenet_raft_follower_lag_entries{peer=\"3\"}":   100,
		"tenet_log_written_bytes_total":                 12345,
		"tenet_log_write_duration_seconds":              1.5,
		"tenet_log_space_missing":                       1,
		"tenet_peer_sent_messages_total{peer=\"2\"}":    1234567890,
		"tenet_peer_dropped_messages_total{peer=\"3\"}": 5,
	} {
		value, ok := values[sample]
		require.True(t, ok, "%s in %v", sample, values)
		require.InDelta(t, want, value, 0, sample)
	}
	values, err = parse(string(metrics(t.Context(), node{err: replicated.ErrClosed})))
	require.NoError(t, err)
	require.Equal(t, map[string]float64{"tenet_node_running": 0}, values)
}

var (
	head   = regexp.MustCompile(`^# (HELP|TYPE) ([a-z_]+) (.+)$`)
	sample = regexp.MustCompile(`^([a-z_]+)(\{[a-z]+="(?:[a-z0-9.]+|\+Inf)"\})? (\S+)$`)
)

// parse reads the text format strictly: each metric has HELP, TYPE and samples
// without others between them, counters end in _total and others do not. It
// returns the samples by name and labels. Module replicated/otel lets
// Prometheus's own parser read the same text.
func parse(text string) (map[string]float64, error) {
	values, seen := map[string]float64{}, map[string]bool{}
	name, kind, last := "", "", ""
	if !strings.HasSuffix(text, "\n") {
		return nil, fmt.Errorf("the last line has no end")
	}
	for line := range strings.Lines(text) {
		line = strings.TrimSuffix(line, "\n")
		if h := head.FindStringSubmatch(line); h != nil {
			switch {
			case h[1] == "HELP" && !seen[h[2]] && last != "HELP":
				name, kind, seen[h[2]] = h[2], "", true
			case h[1] == "TYPE" && h[2] == name && last == "HELP" && (h[3] == "counter") == strings.HasSuffix(name, "_total"):
				kind = h[3]
			default:
				return nil, fmt.Errorf("misplaced or wrong: %s", line)
			}
			last = h[1]
			continue
		}
		names := []string{name}
		if kind == "histogram" {
			names = []string{name + "_bucket", name + "_sum", name + "_count"}
		}
		s := sample.FindStringSubmatch(line)
		if len(s) < 4 || !slices.Contains(names, s[1]) || kind == "" {
			return nil, fmt.Errorf("no sample of %s: %s", name, line)
		}
		value, err := strconv.ParseFloat(s[3], 64)
		if _, twice := values[s[1]+s[2]]; err != nil || twice {
			return nil, fmt.Errorf("no number, or twice: %s", line)
		}
		values[s[1]+s[2]], last = value, "sample"
	}
	return values, nil
}

func TestParserIsStrict(t *testing.T) {
	good := "# HELP a_total Help.\n# TYPE a_total counter\na_total{x=\"1\"} 1\na_total{x=\"2\"} 1e+09\n"
	_, err := parse(good)
	require.NoError(t, err)
	for _, change := range [][2]string{
		{"# HELP a_total Help.\n", ""}, {"# TYPE a_total counter\n", ""}, {"counter", "gauge"}, {"# TYPE a_total", "# TYPE b_total"},
		{"x=\"2\"", "x=\"1\""}, {"} 1\n", "} one\n"}, {"\na_total{x=\"1\"}", "\nb_total"}, {" 1e+09\n", " 1e+09"}, {" 1e+09\n", " 1e+09\n" + good},
	} {
		bad := strings.Replace(good, change[0], change[1], 1)
		require.NotEqual(t, good, bad)
		_, err := parse(bad)
		require.Error(t, err, bad)
	}
}
