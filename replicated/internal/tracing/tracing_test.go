package tracing_test

import (
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/tracing"
	"github.com/tenet-go/tenet/rsm"
)

// backend encodes every span as the same text.
type backend struct {
	encoded string
	started []tracing.Span
}

func (b *backend) Start(ctx context.Context, s tracing.Span) (context.Context, func(error)) {
	b.started = append(b.started, s)
	return ctx, func(error) {}
}
func (b *backend) Inject(context.Context) string                       { return b.encoded }
func (*backend) Extract(ctx context.Context, _ string) context.Context { return ctx }

func TestAttempt(t *testing.T) {
	command := proposal.Encode(rsm.Command{Session: 1, Seq: 1, Data: "x"})
	for name, test := range map[string]struct {
		encoded, entry string
		leader         machine.NodeID
		traced         bool
		started        []tracing.Span
	}{
		"at the leader":        {"span", command, 1, true, nil},
		"at a follower":        {"span", command, 2, true, []tracing.Span{{Step: tracing.Forward, Leader: 2}}},
		"not recorded":         {"", command, 2, false, nil},
		"too long":             {strings.Repeat("s", message.MaxSpan+1), command, 2, false, nil},
		"a check of a session": {"span", proposal.Probe, 2, false, nil},
	} {
		b := &backend{encoded: test.encoded}
		trace := tracing.New(b).Attempt(t.Context(), test.entry, 1, test.leader)
		require.Equal(t, test.traced, trace.Context != nil, name)
		require.Equal(t, test.started, b.started, name)
	}
	require.Zero(t, tracing.Tracer{}.Resume(t.Context(), "span", tracing.Serve))
}
