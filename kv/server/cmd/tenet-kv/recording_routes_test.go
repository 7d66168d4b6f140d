package main

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestRecordedRoutes sends the requests of routes.txt, whose columns are the HTTP
// status, the request, and the response's JSON fields or metrics. The status must
// be the same, and no name may be missing.
func TestRecordedRoutes(t *testing.T) {
	served := background(t, "serve", "--dir", t.TempDir(), "--listen=127.0.0.1:0", "--client-listen=127.0.0.1:0", "--election-timeout=100ms")
	_, address, _ := strings.Cut(served(), " at ")
	// A write waits for the election, on which the health checks depend.
	code, out := output(t.Context(), "put", "b", "1", "--timeout=1m", "--endpoints="+address)
	require.Zero(t, code, out)

	var today []string
	for _, line := range readRecording(t, "routes.txt") {
		columns := append(strings.Split(line, "\t"), "") // the names are optional
		request := columns[1]
		status, body := send(t, address, request)
		names := namesIn(body)
		today = append(today, strings.TrimSpace(fmt.Sprintf("%d\t%s\t%s", status, request, strings.Join(names, " "))))
		if !*record {
			require.Equal(t, columns[0], fmt.Sprint(status), "%s: %s", request, body)
			require.Subset(t, names, strings.Fields(columns[2]), request)
		}
	}
	recordLines(t, "routes.txt", today)
}

// send sends a request of the form "METHOD PATH [BODY]".
func send(t *testing.T, address, line string) (status int, body []byte) {
	method, rest, _ := strings.Cut(line, " ")
	path, content, _ := strings.Cut(rest, " ")
	request, err := http.NewRequestWithContext(t.Context(), method, "http://"+address+path, strings.NewReader(content))
	require.NoError(t, err)
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	require.NoError(t, err)
	defer func() { _ = response.Body.Close() }()
	body, err = io.ReadAll(response.Body)
	require.NoError(t, err)
	return response.StatusCode, body
}

// ownMetric leaves out the metrics of Go and the process, which depend on the
// toolchain and the system.
var ownMetric = regexp.MustCompile(`(?m)^# TYPE ((?:etcd|tenet|grpc)_\S+)`)

// namesIn returns the top-level fields of a JSON object, or the names of metrics.
func namesIn(body []byte) (names []string) {
	var object map[string]any
	if json.Unmarshal(body, &object) == nil {
		return slices.Sorted(maps.Keys(object))
	}
	for _, match := range ownMetric.FindAllSubmatch(body, -1) {
		names = append(names, string(match[1]))
	}
	return names
}
