//go:build extended

package account

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability/history"
)

func TestEveryAnswerHasAMeaning(t *testing.T) {
	count := 0
	for i, question := range history.Questions() {
		name, answers, _ := strings.Cut(question, "=")
		require.Equal(t, name, topics[i])
		for answer := range strings.SplitSeq(answers, "|") {
			require.Contains(t, meanings, name+"="+answer)
			count++
		}
	}
	require.Len(t, meanings, count)
}
