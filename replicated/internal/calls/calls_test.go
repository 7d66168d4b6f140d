package calls_test

import (
	"io"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/fake"
	"github.com/tenet-go/tenet/replicated/internal/lifecycle"
	"github.com/tenet-go/tenet/rsm/replog"
)

// refusing is a machine that refuses all requests.
type refusing struct {
	replog.Node
	reason error
}

func (r refusing) Check(machine.Op) error { return r.reason }

func TestRequest(t *testing.T) {
	done := replog.Answer{Outcome: replog.Done, Index: 7}
	for name, test := range map[string]struct {
		respond func(*fake.Node, machine.RequestID)
		answer  replog.Answer
		err     error
	}{
		"a reply": {respond: func(n *fake.Node, id machine.RequestID) { n.Calls.Reply(id, done) }, answer: done},
		"a refusal": {
			respond: func(n *fake.Node, id machine.RequestID) { n.Calls.Refuse(id, nil, refusing{reason: io.EOF}) },
			err:     io.EOF,
		},
		"a refusal without a reason": {
			respond: func(n *fake.Node, id machine.RequestID) { n.Calls.Refuse(id, nil, refusing{}) },
			err:     lifecycle.ErrClosed,
		},
		"the node stops": {respond: func(n *fake.Node, _ machine.RequestID) { n.Stop() }, err: lifecycle.ErrClosed},
	} {
		n := fake.NewNode()
		go func() { test.respond(n, <-n.Requests) }()
		answer, err := n.Calls.Request(t.Context(), nil)
		require.ErrorIs(t, err, test.err, name)
		require.Equal(t, test.answer, answer, name)
		require.Zero(t, n.Calls.Pending(), name)
	}
}
