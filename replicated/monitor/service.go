package monitor

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/metric"
	"github.com/tenet-go/tenet/replicated"
)

// Service is a node that is not a single replicated log, such as that of a counter
// or a register.
type Service interface {
	// Health must return within a second, even if the context has no deadline.
	// A panic in it continues in the caller, such as net/http, which recovers
	// it. A call that blocks holds up that request.
	Health(context.Context) host.Health
	Done() <-chan struct{}
	Err() error
}

// Of adapts a Service for [Handler], [Collect] and package otel. They then leave
// out the metrics of a replicated log, and /status returns the host.Health. A
// gossip.Node has metrics of its own.
func Of(s Service) Node { return service{s} }

type service struct{ Service }

func (s service) Ready(ctx context.Context) error {
	if h := s.Health(ctx); !h.Ready {
		return errors.New(cmp.Or(strings.Join(h.Problems, "; "), "the node is not ready"))
	}
	return nil
}

func (s service) Status() (replicated.Status, error) {
	return statusOf(s.Health(context.Background())), s.Err()
}

// Figures tells package otel which metrics the service has.
func (s service) Figures() []Figure { return s.figures(nil) }

func (s service) figures(problems []string) []Figure {
	list := func(*replicated.Status) []string { return problems }
	samples := metric.Of(s.Service)
	if samples == nil {
		return hostFigures(list)
	}
	figures := nodeFigures(list)
	for _, m := range samples {
		f := one(m.Name, m.Unit, m.Help, func(*replicated.Status) float64 { return float64(m.Value) })
		f.Counter = m.Counter
		figures = append(figures, f)
	}
	return figures
}

// statusOf fills in what the figures of all services read.
func statusOf(h host.Health) replicated.Status {
	s := replicated.Status{ID: h.ID, Requests: h.Requests, CertificateExpires: h.CertificateExpires, Log: replicated.LogStatus{
		Records: h.Log.Records, Syncs: h.Log.Syncs, Bytes: h.Log.Bytes, Segments: h.Log.Segments, Writing: h.Log.Writing, FrameTimes: h.Log.FrameTimes,
	}}
	if h.Log.Ahead != nil {
		s.Log.Problem = h.Log.Ahead.Error()
	}
	for _, id := range slices.Sorted(maps.Keys(h.Peers)) {
		p := h.Peers[id]
		s.Peers = append(s.Peers, replicated.PeerStatus{ID: id, Connected: p.Connected, QueuedBytes: uint64(p.Queued), Sent: p.Sent, Dropped: p.Dropped})
	}
	return s
}

// report is the state of either kind of node.
type report struct {
	body     any // of /status
	problems []string
	status   replicated.Status
	figures  []Figure // those that apply
}

// inspect returns the state of a node. It fails if the node has stopped.
func inspect(ctx context.Context, n Node) (report, error) {
	if s, ok := n.(service); ok {
		h := s.Health(ctx)
		return report{h, h.Problems, statusOf(h), s.figures(h.Problems)}, s.Err()
	}
	s, err := n.Status()
	return report{s, s.Problems(), s, Figures()}, err
}

// Collect calls value for each sample of the node's metrics, in the order of
// [Figures]. label is as in [Figure.Read].
// A panic in value continues in the caller.
func Collect(ctx context.Context, n Node, value func(f Figure, label string, v float64)) {
	r, err := inspect(ctx, n)
	status := &r.status
	if err != nil {
		status = nil // the node has stopped, which is a metric too
	}
	for _, f := range r.figures {
		f.Read(status, func(label string, v float64) { value(f, label, v) })
	}
}
