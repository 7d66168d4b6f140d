//go:build extended

package main

import (
	"bytes"
	"encoding/xml"
	"io"
	"os"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// asProgram is the environment variable that makes the test binary run main.
const asProgram = "TENET_ELASTIC_EXAMPLE"

func TestMain(m *testing.M) {
	if isChild() || os.Getenv(asProgram) != "" {
		main()
		return
	}
	os.Exit(m.Run())
}

// run itself fails unless each step ends with the number of workers that its load needs.
func TestTheServiceSurvivesItsStory(t *testing.T) {
	var out bytes.Buffer
	r, err := run(t.Context(), io.MultiWriter(&out, t.Output()))
	require.NoError(t, err)
	r.summarize(t.Output())

	require.Len(t, r.steps, len(story))
	for i, step := range r.steps {
		p := r.duringStep(i)
		require.Greater(t, p.calls(), 100, step.name)
		switch step.name {
		case "worker killed":
			// Only its calls in flight fail: about one, and more on a busy machine.
			assert.LessOrEqual(t, len(p.failures), 20, step.name)
			expectFailures(t, p, "502")
		case "quick 429s":
			// The worker is not ejected, but gets only its share, which is about a ninth.
			assert.NotEmpty(t, p.failures, step.name)
			assert.LessOrEqual(t, len(p.failures), p.calls()/6, step.name)
			expectFailures(t, p, "429")
		case "quick 500s":
			// Five in a row eject it. Others may be in flight then.
			assert.NotEmpty(t, p.failures, step.name)
			assert.LessOrEqual(t, len(p.failures), 20, step.name)
			expectFailures(t, p, "500")
		default:
			assert.Empty(t, p.failures, step.name)
		}
	}

	text := out.String()
	assert.NotRegexp(t, `proxy error: dial`, text, "a request that was not sent goes to another worker")
	assert.Regexp(t, `killing registry-\d, the leader`, text)
	assert.Regexp(t, `worker-\d+ is drained and stopped`, text)
	killed := regexp.MustCompile(`killing (scaler-\d)`).FindStringSubmatch(text)
	require.NotNil(t, killed)
	successor := map[string]string{"scaler-1": "scaler-2", "scaler-2": "scaler-1"}[killed[1]]
	assert.Regexp(t, `(?s)`+killed[1]+`: Go from.*`+killed[0]+`.*`+successor+`: Go from`, text)

	var picture struct {
		Curves []struct{} `xml:"polyline"`
	}
	require.NoError(t, xml.Unmarshal(r.draw(), &picture))
	assert.Len(t, picture.Curves, 5)
}

func expectFailures(t *testing.T, p period, status string) {
	t.Helper()
	for _, err := range p.failures {
		assert.ErrorContains(t, err, "POST /work: "+status)
	}
}
