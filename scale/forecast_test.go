package scale

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAPanicInAForecastIsTheCallers(t *testing.T) {
	p := New(100, 1, 10)
	p.Predict = Predictive(time.Minute)
	now := time.Unix(1000, 0)
	history := History{{At: now, Replicas: 2, Load: 200}}
	before := p.Decide(now, history)
	require.PanicsWithValue(t, "a bug", func() { p.DecideWith(now, history, func(History) Forecast { panic("a bug") }) })
	require.Equal(t, before, p.Decide(now, history))
}
