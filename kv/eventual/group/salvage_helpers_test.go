package group_test

import (
	"time"

	"github.com/stretchr/testify/require"
)

func (s *cluster) until(what string, holds func() bool) {
	s.Helper()
	for end := time.Now().Add(2 * time.Minute); !holds(); time.Sleep(100 * time.Millisecond) {
		require.True(s, time.Now().Before(end), what)
	}
}
