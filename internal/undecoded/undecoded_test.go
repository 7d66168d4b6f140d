package undecoded_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/undecoded"
)

func TestOnlyAResultOfBecauseHasAComplaint(t *testing.T) {
	complaint, ok := undecoded.Complaint(undecoded.Because("unknown field"))
	require.True(t, ok)
	require.Equal(t, "unknown field", complaint)
	require.Equal(t, undecoded.Result, undecoded.WithoutComplaint(undecoded.Because("unknown field")))

	for _, result := range []string{undecoded.Result, "?why", "=1", ""} {
		_, ok := undecoded.Complaint(result)
		require.False(t, ok, result)
		require.Equal(t, result, undecoded.WithoutComplaint(result))
	}
}

func TestALongComplaintIsCut(t *testing.T) {
	complaint, _ := undecoded.Complaint(undecoded.Because(strings.Repeat("x", 1000)))
	require.Len(t, complaint, 256)
}
