package message_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/rsm"
)

var (
	largeResult = rsm.Outcome{Kind: rsm.Applied, Result: strings.Repeat("r", deadline.SmallResponse+1)}
	smallResult = rsm.Outcome{Kind: rsm.Applied, Result: "r"}
	// retriedResult is one that the session has stored.
	retriedResult = rsm.Outcome{Kind: rsm.Applied, Result: largeResult.Result, Cached: true}
)

func TestABatchExpiresWithItsLastCaller(t *testing.T) {
	now, unknown := time.Now(), rsm.Outcome{Kind: rsm.Unknown}
	f := message.ForwardBatch{ID: 7, Timeouts: []time.Duration{time.Hour, 16 * time.Second, 8 * time.Second, 0, time.Hour}}
	r := message.ResponseBatch{ID: 8, Outcomes: []rsm.Outcome{largeResult, largeResult, largeResult, smallResult}}
	require.Equal(t, deadline.Expiring{
		Data:    r,
		At:      now.Add(18 * time.Second),
		Instead: message.ResponseBatch{ID: 8, Outcomes: []rsm.Outcome{unknown, unknown, largeResult, smallResult}},
	}, f.Respond(now, r))
}

func TestTheResultOfARetryExpiresWithItsCaller(t *testing.T) {
	now := time.Now()
	retry := message.Forward{ID: 7, Timeout: 8 * time.Second}
	require.Equal(t, deadline.Expiring{
		Data:    message.Response{ID: 7, Outcome: retriedResult},
		At:      now.Add(9 * time.Second),
		Instead: message.Response{ID: 7, Outcome: rsm.Outcome{Kind: rsm.Unknown}},
	}, retry.Respond(now, retriedResult))
}

func TestSomeResultsNeverExpire(t *testing.T) {
	now := time.Now()
	timed := message.Forward{ID: 7, Timeout: time.Second}
	require.IsType(t, deadline.Expiring{}, timed.Respond(now, largeResult))
	require.IsType(t, message.Response{}, timed.Respond(now, smallResult))
	require.IsType(t, message.Response{}, message.Forward{ID: 7}.Respond(now, retriedResult), "a retry without a deadline")
	require.IsType(t, message.Response{}, message.Forward{ID: 7}.Respond(now, largeResult), "no deadline")
	require.IsType(t, message.Response{}, message.Query{ID: 7}.Respond(largeResult), "a query without a deadline")
}
