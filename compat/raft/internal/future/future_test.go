package future_test

import (
	"errors"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/compat/raft/internal/future"
)

var _ raft.ApplyFuture = (*future.Future)(nil)

func TestEachMethodWaitsForFinish(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := future.New(nil)
		results := make(chan any, 3)
		go func() { results <- f.Error() }()
		go func() { results <- f.Index() }()
		go func() { results <- f.Response() }()
		synctest.Wait()
		require.Empty(t, results)

		f.Log.Index = 7
		f.Result = "result"
		f.Finish(raft.ErrLeadershipLost)
		require.ElementsMatch(t, []any{raft.ErrLeadershipLost, uint64(7), "result"}, []any{<-results, <-results, <-results})
	})
}

func TestFinishReturnsOnePermit(t *testing.T) {
	permits := make(chan struct{}, 2)
	permits <- struct{}{}
	permits <- struct{}{}
	f := future.New(permits)
	require.Len(t, permits, 2)
	f.Finish(nil)
	require.Len(t, permits, 1)
	require.NoError(t, f.Error())
}

func TestAFailedFutureReturnsItsErrorEachTime(t *testing.T) {
	cause := errors.New("cause")
	f := future.Failed(cause)
	<-f.Done()
	require.Same(t, cause, f.Error())
	require.Same(t, cause, f.Error())
	require.Zero(t, f.Index())
	require.Nil(t, f.Response())
}
