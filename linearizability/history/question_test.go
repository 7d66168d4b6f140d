package history_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability/history"
)

func TestEveryAnswerIsAReading(t *testing.T) {
	for _, question := range history.Questions() {
		name, answers, _ := strings.Cut(question, "=")
		var listed []string
		for _, a := range history.Answers(name) {
			require.NoError(t, a.Reading.Validate())
			require.NotEmpty(t, a.Meaning)
			listed = append(listed, a.Reading.Answer(name))
		}
		require.Equal(t, answers, strings.Join(listed, "|"))
	}
}

func TestReadings(t *testing.T) {
	flags := history.Readings("fail=unknown")
	require.Equal(t, history.Readings("fail=unknown,initial=empty"), flags.Or("fail=no-effect,initial=empty"))
	require.Equal(t, flags, history.Readings("").Or(flags))
	require.Empty(t, flags.Answer("initial"))
	require.ErrorContains(t, history.Readings("defaults").Validate(), "expected one of")
	require.ErrorContains(t, history.Readings("fail=unknown,fail=no-effect").Validate(), "expected one answer")
}
