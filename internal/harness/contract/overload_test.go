//go:build extended

package contract

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/tenet-go/tenet/internal/harness/service"
)

func TestBlurredEdgesDoNotChangeASteadyGoodput(t *testing.T) {
	const gap = 10 * time.Millisecond
	var sum float64
	for at := -window; at < 2*window; at += gap {
		sum += weight(at)
	}
	assert.InDelta(t, float64(window/gap), sum, 1e-6)
	assert.Zero(t, weight(-edge))
	assert.Zero(t, weight(window+edge))
}

func TestOnlyAMarkedLoadHasALongerOnset(t *testing.T) {
	marked := service.Probe{LongOnset: true}
	const slow = 80 // calls in a window, at a latency of 300 ms

	assert.Equal(t, warmUp, onsetOf(service.Probe{}, slow))
	assert.Equal(t, 6*time.Second, onsetOf(marked, slow))
	assert.Equal(t, warmUp, onsetOf(marked, 10*slow), "a fast service")
	assert.Equal(t, warmUp, onsetOf(marked, 0), "a service that serves nothing")
	assert.Equal(t, 20*sustainable, onsetOf(marked, 1), "the onset is bounded")
}
