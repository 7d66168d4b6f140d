//go:build extended

package docs

import (
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/monitor"
)

var update = flag.Bool("update", false, "regenerate "+referencePage)

const (
	referencePage = "docs/reference/settings-and-metrics.md"
	regenerate    = "`go test -tags extended ./internal/selftest/docs -run Reference -update`"
	introduction  = `# Settings and metrics

This page lists the [flags](#flags), [configuration structs](#configuration) and [metrics](#metrics)
of the services. [Operating a cluster](../operate/cluster.md) says which settings can change later,
and which metrics deserve an alert. The page is generated from the source code by
` + regenerate + ".\n"
)

// configurations are the structs that the page links to.
var configurations = []struct{ title, file, name string }{
	{"Node", "replicated/config.go", "Config"},
	{"TLS", "host/transport/credentials.go", "TLS"},
	{"Session limits", "rsm/limits.go", "Limits"},
	{"Remote client", "replicated/client.go", "ClientConfig"},
	{"Size of a key-value store", "kv/command.go", "Limits"},
	{"Store with three consistency levels", "kv/cluster/store.go", "Config"},
	{"Placement", "kv/shard/client/config.go", "Placement"},
	{"Causal store", "kv/causal/group/group.go", "Config"},
	{"Eventual store", "kv/eventual/group/config.go", "Config"},
	{"The etcd server", "kv/server/config.go", "Config"},
	{"Locks", "lock/client/locks.go", "Config"},
	{"Counter", "counter/group/group.go", "Config"},
	{"Counters by name", "counter/named/group/group.go", "Config"},
	{"Failure detector", "detector/group/config.go", "Config"},
	{"Failure detection method", "detector/config.go", "Config"},
	{"Cluster membership", "detector/gossip/config.go", "Config"},
	{"Transaction coordinator", "twopc/coordinator/config.go", "Config"},
	{"Register", "paxos/group/group.go", "Config"},
	{"Paxos Commit", "twopc/paxoscommit/group/group.go", "Config"},
	{"Byzantine fault tolerance", "bft/group/node.go", "Config"},
	{"Randomized consensus", "benor/group/group.go", "Config"},
}

func TestReferenceIsCurrent(t *testing.T) {
	var page strings.Builder
	page.WriteString(introduction)
	writeFlags(&page)
	writeConfigurations(t, &page)
	writeNodeMetrics(t, &page)
	writeServerMetrics(t, &page)

	if *update {
		require.NoError(t, os.WriteFile(path.Join(root, referencePage), []byte(page.String()), 0o644))
	}
	if page.String() != read(t, referencePage) {
		t.Errorf("%s is out of date: run %s", referencePage, regenerate)
	}
}

func writeFlags(page *strings.Builder) {
	const header = "| flag | meaning |\n|---|---|\n"
	writeRow := func(f *flag.Flag) {
		value, usage := flag.UnquoteUsage(f)
		fmt.Fprintf(page, "| `-%s` | %s |\n", strings.TrimSpace(f.Name+" "+value), usage)
	}
	var node, store flag.FlagSet
	replicated.Flags(&node)
	cluster.Flags(&store)

	page.WriteString("\n## Flags\n\n`replicated.Flags` registers these flags in your program:\n\n" + header)
	node.VisitAll(writeRow)
	page.WriteString("\n`cluster.Flags` also registers these:\n\n" + header)
	store.VisitAll(func(f *flag.Flag) {
		if node.Lookup(f.Name) == nil {
			writeRow(f)
		}
	})
	page.WriteString("\n`tenet-kv serve --help` and `tenet-kv etcd --help` list the flags of the etcd server.\n")
}

func writeConfigurations(t *testing.T, page *strings.Builder) {
	page.WriteString("\n## Configuration\n\nThe comments of each struct describe its fields and their defaults. In a checkout, `go doc` prints them,\n" +
		"as in `go doc ./replicated Config`.\n\n| to configure | package | struct |\n|---|---|---|\n")
	for _, c := range configurations {
		declared := strings.Contains(read(t, c.file), "\ntype "+c.name+" struct {")
		require.True(t, declared, "%s has no struct %s: correct the list of configurations", c.file, c.name)
		fmt.Fprintf(page, "| %s | `%s` | [`%s`](../../%s) |\n", c.title, path.Dir(c.file), c.name, c.file)
	}
}

// leader is a node that has a sample of every metric.
type leader struct{ monitor.Node }

func (leader) Done() <-chan struct{} { return nil }

func (leader) Status() (replicated.Status, error) {
	return replicated.Status{Peers: []replicated.PeerStatus{{}}, Followers: []replicated.FollowerStatus{{}}, CertificateExpires: time.Unix(1, 0)}, nil
}

var servedMetric = regexp.MustCompile(`# HELP (\w+) (.*)\n# TYPE .*\n\w+(?:\{(\w+)=)?`)

func writeNodeMetrics(t *testing.T, page *strings.Builder) {
	response := httptest.NewRecorder()
	monitor.Handler(leader{}).ServeHTTP(response, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	metrics := servedMetric.FindAllStringSubmatch(response.Body.String(), -1)
	histograms := strings.Count(response.Body.String(), " histogram\n") // three figures each
	require.Len(t, metrics, len(monitor.Figures())-2*histograms, "give the type leader a sample of each metric")

	page.WriteString("\n## Metrics\n\n`monitor.Handler` serves these at `/metrics`. Names that end in `_total` are counters, those with the\n" +
		"label `le` are histograms, and the others are gauges. Labels are in braces.\n\n| metric | meaning |\n|---|---|\n")
	for _, m := range metrics {
		name, help, label := m[1], m[2], m[3]
		if label != "" {
			name += "{" + label + "}"
		}
		fmt.Fprintf(page, "| `%s` | %s |\n", name, help)
	}
}

var declaredMetric = regexp.MustCompile(`"((?:etcd|grpc_server|tenet)_\w+)"(?:,\s+(?:Help: )?"([^"]+)")?`)

// writeServerMetrics reads the server's source, because this module cannot import
// that one.
func writeServerMetrics(t *testing.T, page *strings.Builder) {
	const file = "kv/server/metrics.go"
	metrics := declaredMetric.FindAllStringSubmatch(read(t, file), -1)
	require.NotEmpty(t, metrics, "%s declares no metrics", file)

	page.WriteString("\n### Metrics of the etcd server\n\n`tenet-kv` serves these on its client port, with those of Go's runtime. Some\n" +
		"[differ from etcd's](../etcd/server.md#metrics).\n\n| metric | meaning |\n|---|---|\n")
	for _, m := range metrics {
		require.NotEmpty(t, m[2], "%s: expected the help text after %s", file, m[1])
		fmt.Fprintf(page, "| `%s` | %s |\n", m[1], m[2])
	}
}
