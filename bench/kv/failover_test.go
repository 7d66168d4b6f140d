package main

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestDistributionShowsPercentilesAndBuckets(t *testing.T) {
	var times []time.Duration
	for _, ms := range []time.Duration{1900, 100, 110, 120, 130, 140, 200, 201, 500, 1000} {
		times = append(times, ms*time.Millisecond)
	}
	require.Equal(t, "10 | 100 | 140 | 1000 | 1900 | 6 | 2 | 1 | 1", distribution(times))
	require.Equal(t, "1 | 1900 | 1900 | 1900 | 1900 | 0 | 0 | 0 | 1", distribution(times[:1]))
}
