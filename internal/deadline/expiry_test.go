package deadline

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAResponseOutlastsItsCaller(t *testing.T) {
	now := time.Unix(1000, 0)
	received := time.Unix(5, 0) // the clocks have no common origin
	for _, timeout := range []time.Duration{time.Millisecond, 2 * time.Second, time.Hour} {
		expiry := Expiry(received, Remaining(now, now.Add(timeout)))
		require.False(t, Passed(expiry, received.Add(timeout*112/100)), "the receiver's clock may be 12 % faster")
		require.True(t, Passed(expiry, received.Add(timeout*113/100)))
	}
	require.True(t, Passed(Expiry(received, Remaining(now, now.Add(-time.Hour))), received.Add(time.Millisecond)))
}

func TestWithoutADeadlineNothingExpires(t *testing.T) {
	now := time.Unix(1000, 0)
	for _, remaining := range []time.Duration{
		Remaining(now, time.Time{}), Remaining(now, now.Add(2*MaxRemaining)), Microseconds(math.MaxUint64),
	} {
		require.False(t, Passed(Expiry(now, remaining), now.Add(100*MaxRemaining)), remaining)
	}
}
