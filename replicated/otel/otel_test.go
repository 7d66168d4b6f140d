package otel_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/require"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/sdk/metric"
	"go.opentelemetry.io/otel/sdk/metric/metricdata"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/wal"
	own "github.com/tenet-go/tenet/internal/metric"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/monitor"
	"github.com/tenet-go/tenet/replicated/otel"
)

// node is a monitor.Node in a given state.
type node struct {
	status replicated.Status
	err    error
}

func (n *node) Status() (replicated.Status, error) { return n.status, n.err }
func (n *node) Ready(context.Context) error        { return n.err }
func (n *node) Done() <-chan struct{}              { return nil }
func (n *node) Err() error                         { return n.err }

func leader() *node {
	return &node{status: replicated.Status{
		ID: 1, Role: "leader", Leader: 1, Term: 7, Last: 100, Followers: []replicated.FollowerStatus{{ID: 2, Match: 97}},
		Peers: []replicated.PeerStatus{{ID: 2, Connected: true, Sent: 5}},
		Log:   replicated.LogStatus{Bytes: 12345, FrameTimes: wal.Histogram{AtMost: [14]uint64{13: 2}, Count: 3}},

		CertificateExpires: time.Unix(1, 0),
	}}
}

// collect returns the values by the names of their instruments, and the kinds of
// these.
func collect(t *testing.T, reader *metric.ManualReader) map[string]metricdata.Aggregation {
	t.Helper()
	var all metricdata.ResourceMetrics
	require.NoError(t, reader.Collect(t.Context(), &all))
	found := map[string]metricdata.Aggregation{}
	for _, scope := range all.ScopeMetrics {
		for _, m := range scope.Metrics {
			found[m.Name] = m.Data
		}
	}
	return found
}

func TestInstrumentsHaveTheFigures(t *testing.T) {
	reader := metric.NewManualReader()
	meter := metric.NewMeterProvider(metric.WithReader(reader)).Meter("test")
	n := leader()
	registration, err := otel.Register(meter, n, attribute.String("cluster", "c"))
	require.NoError(t, err)
	found := collect(t, reader)
	require.Len(t, found, len(monitor.Figures()))

	written, ok := found["tenet.log.written"].(metricdata.Sum[float64])
	require.True(t, ok)
	require.True(t, written.IsMonotonic)
	require.InDelta(t, 12345, written.DataPoints[0].Value, 0)
	lag, ok := found["tenet.raft.follower.lag.entries"].(metricdata.Gauge[float64])
	require.True(t, ok)
	require.Len(t, lag.DataPoints, 1)
	require.InDelta(t, 3, lag.DataPoints[0].Value, 0)
	require.Equal(t, attribute.NewSet(attribute.String("cluster", "c"), attribute.String("peer", "2")), lag.DataPoints[0].Attributes)

	n.err = errors.New("stopped")
	found = collect(t, reader)
	running, ok := found["tenet.node.running"].(metricdata.Gauge[float64])
	require.True(t, ok)
	require.InDelta(t, 0, running.DataPoints[0].Value, 0)
	require.NotContains(t, found, "tenet.raft.term")
	require.NoError(t, registration.Unregister())
	require.Empty(t, collect(t, reader))
}

// hostless is a monitor.Service with metrics of its own.
type hostless struct {
	*node
	own.Source
}

func (hostless) Health(context.Context) host.Health { return host.Health{} }

func TestAServiceHasItsOwnInstruments(t *testing.T) {
	reader := metric.NewManualReader()
	s := hostless{&node{}, func() []own.Sample { return []own.Sample{{Name: "tenet.own", Value: 1}} }}
	_, err := otel.Register(metric.NewMeterProvider(metric.WithReader(reader)).Meter("test"), monitor.Of(s))
	require.NoError(t, err)
	require.Contains(t, collect(t, reader), "tenet.own")
}

// Prometheus's own parser reads what package monitor writes by hand. The test
// is here because this module may import that parser.
func TestPrometheusReadsTheMetrics(t *testing.T) {
	w := httptest.NewRecorder()
	monitor.Handler(leader()).ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/metrics", http.NoBody))
	require.Equal(t, expfmt.TypeTextPlain, expfmt.ResponseFormat(w.Result().Header).FormatType()) //nolint:bodyclose // there is no connection
	parser := expfmt.NewTextParser(model.LegacyValidation)
	families, err := parser.TextToMetricFamilies(w.Body)
	require.NoError(t, err)
	require.Len(t, families, len(monitor.Figures())-2*3, "three histograms have three figures each")
	syncs := families["tenet_log_sync_duration_seconds"].GetMetric()[0].GetHistogram()
	require.EqualValues(t, 3, syncs.GetSampleCount())
	require.InDelta(t, 8.192, syncs.GetBucket()[13].GetUpperBound(), 0)
	require.EqualValues(t, 2, syncs.GetBucket()[13].GetCumulativeCount())
	written := families["tenet_log_written_bytes_total"]
	require.Equal(t, dto.MetricType_COUNTER, written.GetType())
	require.InDelta(t, 12345, written.GetMetric()[0].GetCounter().GetValue(), 0)
}
