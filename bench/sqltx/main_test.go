package main

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sqlserver"
)

func TestBenchmarkRuns(t *testing.T) {
	*rounds, *duration = 1, 100*time.Millisecond
	err := run()
	if errors.Is(err, sqlserver.ErrMissing) {
		t.Skip(err)
	}
	require.NoError(t, err)
}
