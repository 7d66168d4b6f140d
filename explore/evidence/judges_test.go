//go:build extended

package evidence

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"
)

// If two ways to judge a step differ, the result is an error.
func TestJudgesMustAgree(t *testing.T) {
	no, never := errors.New("no"), errors.New("never")
	require.NoError(t, agreed(nil, nil))
	require.Equal(t, no, agreed(no, never))
	require.ErrorContains(t, agreed(nil, never), "contradicts itself: the action's formula allows the step, but the spec's state graph does not have it: never")
	require.ErrorContains(t, agreed(no, nil), "contradicts itself: the spec's state graph has the step, but the action's formula rejects it: no")
}
