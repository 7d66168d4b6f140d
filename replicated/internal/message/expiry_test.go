//go:build extended

package message

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/rsm"
)

var (
	largeResult = rsm.Outcome{Kind: rsm.Applied, Result: strings.Repeat("r", deadline.SmallResponse+1)}
	smallResult = rsm.Outcome{Kind: rsm.Applied, Result: "r"}
)

func TestABatchExpiresWithItsLastCaller(t *testing.T) {
	now, unknown := time.Now(), rsm.Outcome{Kind: rsm.Unknown}
	f := ForwardBatch{ID: 7, Timeouts: []time.Duration{time.Hour, 16 * time.Second, 8 * time.Second, 0, time.Hour}}
	r := ResponseBatch{ID: 8, Outcomes: []rsm.Outcome{largeResult, largeResult, largeResult, smallResult}}
	require.Equal(t, deadline.Expiring{
		Data:    r,
		At:      now.Add(18 * time.Second),
		Instead: ResponseBatch{ID: 8, Outcomes: []rsm.Outcome{unknown, unknown, largeResult, smallResult}},
	}, f.Respond(now, r))
}

func TestSomeResultsNeverExpire(t *testing.T) {
	timed, retried := Forward{ID: 7, Timed: true, Timeout: time.Second}, largeResult
	retried.Cached = true
	require.IsType(t, deadline.Expiring{}, timed.Respond(time.Now(), largeResult))
	require.IsType(t, Response{}, timed.Respond(time.Now(), smallResult))
	require.IsType(t, Response{}, timed.Respond(time.Now(), retried))
	require.IsType(t, Response{}, Forward{ID: 7, Timed: true}.Respond(time.Now(), largeResult), "no deadline")
	require.IsType(t, Response{}, Forward{ID: 7}.Respond(time.Now(), largeResult), "an older client")
	require.IsType(t, Response{}, Query{ID: 7}.Respond(largeResult), "an older client")
}
