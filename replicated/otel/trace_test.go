package otel_test

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/otel"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

type echo struct{}

func (echo) Apply(_ uint64, command string) string { return command }
func (echo) Snapshot() io.WriterTo                 { return strings.NewReader("") }
func (echo) Restore(io.Reader) error               { return nil }

// chain returns the exported spans from the root down, with their nodes. It fails
// unless each is the child of the one before.
func chain(t *testing.T, exporter *tracetest.InMemoryExporter) (steps []string) {
	t.Helper()
	synctest.Wait()
	spans := exporter.GetSpans()
	exporter.Reset()
	for parent := (tracetest.SpanStub{}); len(steps) < len(spans); {
		i := slices.IndexFunc(spans, func(s tracetest.SpanStub) bool {
			return s.Parent.SpanID() == parent.SpanContext.SpanID() && s.Parent.TraceID() == parent.SpanContext.TraceID()
		})
		require.NotEqual(t, -1, i, "no child after %v", steps)
		parent = spans[i]
		attributes := attribute.NewSet(parent.Attributes...)
		node, _ := attributes.Value("tenet.node")
		steps = append(steps, fmt.Sprint(parent.Name, " ", node.AsInt64()))
	}
	return steps
}

func TestOneTraceFromTheCallToApply(t *testing.T) {
	exporter := tracetest.NewInMemoryExporter()
	provider := func(s sdk.Sampler) *sdk.TracerProvider { // one for each process
		return sdk.NewTracerProvider(sdk.WithSyncer(exporter), sdk.WithSampler(sdk.ParentBased(s)))
	}
	config := replicatedtest.Config{App: func() rsm.StateMachine { return echo{} }, Change: func(c *replicated.Config) {
		if c.ID != 3 {
			c.Tracer = otel.NewTracer(provider(sdk.AlwaysSample()))
		}
	}}
	replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
		dial := func(name string, s sdk.Sampler) *replicated.Client {
			client := replicated.NewClient([]string{"node2:7000"}, replicated.ClientConfig{Network: c.Network.Host(name), Tracer: otel.NewTracer(provider(s))})
			t.Cleanup(func() { require.NoError(t, client.Close()) })
			return client
		}
		check := func(result string, err error) []string {
			t.Helper()
			require.NoError(t, err)
			require.Equal(t, "x", result)
			return chain(t, exporter)
		}
		lead := func(id machine.NodeID) {
			require.NoError(t, c.Node(2).Transfer(t.Context(), id))
			require.NoError(t, c.Node(2).Read(t.Context(), func() {}))
		}
		lead(1)
		ctx, root := provider(sdk.AlwaysSample()).Tracer("test").Start(t.Context(), "request")
		result, err := c.Node(1).Do(ctx, "x")
		root.End()
		require.Equal(t, []string{"request 0", "tenet.Do 1", "tenet.Apply 1"}, check(result, err))
		require.Equal(t, []string{"tenet.Do 2", "tenet.forward 2", "tenet.propose 1", "tenet.Apply 1"}, check(c.Node(2).Do(t.Context(), "x")))

		c.Network.Cut("client", "node1") // so that it stays with a follower
		c.Network.Cut("client", "node3")
		client := dial("client", sdk.AlwaysSample())
		require.Equal(t, []string{"tenet.Do 0", "tenet.serve 2", "tenet.forward 2", "tenet.propose 1", "tenet.Apply 1"}, check(client.Do(t.Context(), "x")))
		require.Empty(t, check(dial("unsampled", sdk.NeverSample()).Do(t.Context(), "x")))

		lead(3) // which has no tracer
		for range 2 {
			require.Equal(t, []string{"tenet.Do 0", "tenet.serve 2", "tenet.forward 2"}, check(client.Do(t.Context(), "x")))
		}

		_, err = client.Do(t.Context(), strings.Repeat("x", replicated.MaxCommand+1))
		require.Error(t, err)
		require.Equal(t, sdk.Status{Code: codes.Error, Description: err.Error()}, exporter.GetSpans()[0].Status)
	})
}

func TestAPutIsTracedToAShardOnAnotherNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		exporter, network := tracetest.NewInMemoryExporter(), transporttest.NewLocal(1)
		provider := func(s sdk.Sampler) *sdk.TracerProvider {
			return sdk.NewTracerProvider(sdk.WithSyncer(exporter), sdk.WithSampler(sdk.ParentBased(s)))
		}
		peers, stores := replicated.Peers{1: "node1:1", 2: "node2:1"}, map[machine.NodeID]*cluster.Store{}
		for _, id := range peers.IDs() {
			store, err := cluster.Start(t.Context(), cluster.Config{ReplicationFactor: 1, Config: replicated.Config{
				ID: id, Peers: peers, SegmentBytes: 1 << 16, Folder: disktest.New(1).Folder(), Network: network.Host(replicatedtest.Host(id)),
				Tracer: otel.NewTracer(provider(sdk.NeverSample())), // so that the store's own commands are not recorded
			}})
			require.NoError(t, err)
			t.Cleanup(func() { require.NoError(t, store.Close(context.Background())) })
			stores[id] = store
		}
		time.Sleep(20 * time.Second) // virtual: the keys are placed
		holders := stores[1].Shards().Layout().Shards[0].Nodes
		require.Len(t, holders, 1)

		ctx, root := provider(sdk.AlwaysSample()).Tracer("test").Start(t.Context(), "request")
		_, err := kv.In[int](stores[3-holders[0]].Strong(), "", kv.Strong).Put(ctx, "key", 1)
		require.NoError(t, err)
		root.End()
		require.Equal(t, []string{"request 0", "tenet.Do 0", fmt.Sprint("tenet.serve ", holders[0]), fmt.Sprint("tenet.Apply ", holders[0])}, chain(t, exporter))
	})
}
