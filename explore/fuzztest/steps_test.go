//go:build extended

package fuzztest_test

import (
	"os"
	"os/exec"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/explore/plain"
)

// node is a wrong protocol: it wins without asking for votes.
type node struct{ won bool }

func (n *node) Start(c *plain.Context) { c.SetTimer("campaign") }

func (n *node) Timeout(*plain.Context, string) { n.won = true }

func (n *node) Receive(*plain.Context, plain.ID, any) {}

// FuzzWrongElection fails. It is the subject of the next tests.
func FuzzWrongElection(f *testing.F) {
	if os.Getenv("WRONG_ELECTION") == "" {
		f.Skip("TestThePrintedCommandRepeatsTheFailure runs it")
	}
	safe := plain.Always("two do not both win", func(n []node) bool { return !n[0].won || !n[1].won })
	target := fuzztest.Target{
		System: func(func(int) int) (*explore.System, error) { return plain.System(2, safe), nil },
	}
	target.ElectionTimer = "campaign"
	target.Leads = func(n *explore.Node) bool { return plain.State[node](n).won }
	switch os.Getenv("WRONG_ELECTION") {
	case "timer":
		target.ElectionTimer = "candidacy"
	case "bound":
		target.Timeouts = 10
	}
	fuzztest.Steps(f, target)
}

func TestSettingsWithoutEffectAreReported(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir()) // for the pictures
	for mistake, want := range map[string]string{
		"timer": `warning: the target's ElectionTimer is "candidacy"`,
		"bound": "the target has Timeouts 10, but nothing that must happen",
	} {
		t.Setenv("WRONG_ELECTION", mistake)
		output, err := exec.CommandContext(t.Context(), os.Args[0], "-test.run=FuzzWrongElection", "-test.failfast").CombinedOutput()
		require.Error(t, err)
		require.Contains(t, string(output), want)
	}
}

func TestThePrintedCommandRepeatsTheFailure(t *testing.T) {
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip("it needs a shell")
	}
	t.Setenv("WRONG_ELECTION", "1")
	t.Setenv("TMPDIR", t.TempDir()) // for the pictures
	output, err := exec.CommandContext(t.Context(), os.Args[0], "-test.run=FuzzWrongElection", "-test.failfast").CombinedOutput()
	require.Error(t, err)
	printed := regexp.MustCompile(`To re-run:\s+(.*)`).FindSubmatch(output)
	require.NotNil(t, printed, "%s", output)

	pasted := exec.CommandContext(t.Context(), "sh", "-c", string(printed[1]))
	pasted.Dir = "../.."
	output, err = pasted.CombinedOutput()
	require.Error(t, err, "%s", output)
	require.Contains(t, string(output), "property: two do not both win")
}
