//go:build extended

package replicatedtest

import (
	"bytes"
	"encoding/json"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// shop has a bug: JSON omits the field refunded, so a replica that was restored
// from a snapshot refunds a purchase again.
type shop map[string]purchase

type purchase struct {
	Paid, Shipped bool
	refunded      bool
}

func (s shop) Apply(_ uint64, command string) string {
	verb, item, _ := strings.Cut(command, " ")
	p, ordered := s[item]
	switch {
	case verb == "order" && !ordered:
	case verb == "pay" && ordered && !p.Paid:
		p.Paid = true
	case verb == "ship" && p.Paid && !p.Shipped:
		p.Shipped = true
	case verb == "refund" && p.Shipped && !p.refunded:
		p.refunded = true
	default:
		return "refused"
	}
	s[item] = p
	return "ok"
}

func (s shop) Snapshot() io.WriterTo {
	text, _ := json.Marshal(s)
	return bytes.NewReader(text)
}

func (s shop) Restore(r io.Reader) error {
	clear(s)
	return json.NewDecoder(r).Decode(&s)
}

func shopCommand(r *rand.Rand) string {
	verbs, items := []string{"order", "pay", "ship", "refund"}, []string{"book", "lamp", "sofa"}
	return verbs[r.IntN(len(verbs))] + " " + items[r.IntN(len(items))]
}

// refundsTwice is adapted from an input that the fuzzer has found.
const refundsTwice = "\x00\x00\x00\x00\x00\x00\x00" +
	"\xc0\x00I$?\n\xc0\x00aYI\xa4\xc0\x00\x1d\x13\x92\xb8\xc0\x00`\xa5\x92O" + // order, pay, ship, refund
	"\xc0" + // a needless command
	"\xc4\x02" + // a follower catches up from a snapshot
	"\xc0\x00\xba1\xaf\x03" // refund

func TestFuzzReportsAShrunkFailure(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	t.Setenv("TMPDIR", dir)
	runner, err := (&Simulation[shop]{App: func() shop { return shop{} }, Command: shopCommand}).runner()
	require.NoError(t, err)
	failure := runner.Run([]byte(refundsTwice))
	require.NotNil(t, failure)
	before := failure.String()

	text := report(t.Context(), "FuzzShop", failure)
	require.Regexp(t, `(?s)^violated: snapshots are complete.*\n  1\. .*"order .*"pay .*"ship .*"refund .*snapshot.*"refund `, text)
	require.Less(t, strings.Count(text, `"`), strings.Count(before, `"`), "it has fewer commands")
	paths := regexp.MustCompile(`\nreplay:  go test \S+/replicatedtest (?:-tags=\S+ )?-run='(.*)'\npicture: (.*)$`).FindStringSubmatch(text)
	require.NotNil(t, paths, text)

	saved, err := os.ReadFile(filepath.Join("testdata", "fuzz", paths[1]))
	require.NoError(t, err)
	input, err := strconv.Unquote(strings.TrimSuffix(strings.TrimPrefix(string(saved), "go test fuzz v1\n[]byte("), ")\n"))
	require.NoError(t, err)
	require.Equal(t, failure.String(), runner.Run([]byte(input)).String())

	picture, err := os.ReadFile(paths[2])
	require.NoError(t, err)
	require.Contains(t, string(picture), "snapshots are complete")
}

func TestFuzzRefusesAWrongSimulation(t *testing.T) {
	app := func() shop { return shop{} }
	for want, s := range map[string]Simulation[shop]{
		"App and Command":         {App: app},
		`unknown setting "node"`:  {App: app, Command: shopCommand, Settings: map[string]string{"node": "3"}},
		"the same random numbers": {App: app, Command: func(*rand.Rand) string { return strconv.Itoa(rand.Int()) }},
	} {
		_, err := s.runner()
		require.ErrorContains(t, err, want)
	}
}
