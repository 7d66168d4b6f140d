//go:build extended

package mesh

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/drive"
)

// specBounds are the constants of Gossip.tla that the tests vary.
type specBounds struct{ starts, refutations int }

// specDriver compares the code with the model MCGossipRefute, which has the code's
// times, within the given bounds.
func specDriver(t *testing.T, bounds specBounds) drive.Driver[*specSystem] {
	// The spec reduces the prober to its verdict, so no suspicion may time out by
	// itself. No probe fails either: to the prober, each tick is a pause.
	protocol, err := detector.New(detector.Config{Suspicion: 1000, Tolerance: 4})
	require.NoError(t, err)
	return drive.Driver[*specSystem]{
		Model: loadModel(t, bounds),
		New:   func() (*specSystem, error) { return newSpecSystem(protocol, bounds.starts) },
		State: (*specSystem).state,
		Seed:  sample.Seed(t),
		Actions: drive.Actions{
			"DrawIdentity":    (*specSystem).DrawIdentity,
			"Crash":           (*specSystem).Crash,
			"Contradict":      (*specSystem).Contradict,
			"HandleIntro":     (*specSystem).HandleIntro,
			"HandleChallenge": (*specSystem).HandleChallenge,
			"StartGreeting":   (*specSystem).StartGreeting,
			"Cookie":          (*specSystem).Cookie,
			"Admit":           (*specSystem).Admit,
			"Depart":          (*specSystem).Depart,
			"Refused":         (*specSystem).Refused,
			"Screen":          (*specSystem).Screen,
			"HandleSwim":      (*specSystem).HandleSwim,
			"Forget":          (*specSystem).Forget,
			"Tick":            (*specSystem).Tick,
		},
	}
}

func loadModel(t *testing.T, bounds specBounds) *tla.Model {
	module, err := fs.ReadFile(spec.Files, "detector/Gossip.tla")
	require.NoError(t, err)
	config, err := fs.ReadFile(spec.Files, "detector/MCGossipRefute.cfg")
	require.NoError(t, err)
	text := string(config)
	for name, bound := range map[string]int{"MaxStarts": bounds.starts, "MaxRefutations": bounds.refutations} {
		require.Contains(t, text, name+" = 1\n")
		text = strings.Replace(text, name+" = 1\n", fmt.Sprintf("%s = %d\n", name, bound), 1)
	}
	files := fstest.MapFS{"Gossip.tla": {Data: module}, "Gossip.cfg": {Data: []byte(text)}}
	model, err := tla.Load(files, "Gossip.cfg", tla.WithTemporal())
	require.NoError(t, err)
	return model
}

// requireEveryEdge fails unless the code takes each edge of the model. Driver.Test
// also fails if an action of the spec has no function, or is never reached.
func requireEveryEdge(t *testing.T, driver drive.Driver[*specSystem]) {
	result := driver.Test(t)
	require.False(t, result.Random)
	require.Zero(t, result.Ambiguous)
	require.Equal(t, result.Edges, result.Covered)
}

func TestSpecEveryEdgeOfARestart(t *testing.T) {
	sample.Deep(t)
	driver := specDriver(t, specBounds{starts: 2, refutations: 0})
	driver.MaxStates = 100_000
	driver.Actions["Contradict"] = nil // these bounds never enable it
	// With both kinds of handshake, the model would take many minutes.
	driver.Actions["Cookie"] = nil
	driver.Actions["HandleChallenge"] = nil
	requireEveryEdge(t, driver)
}

func TestSpecRandomWalks(t *testing.T) {
	sample.Deep(t)
	driver := specDriver(t, specBounds{starts: 3, refutations: 2})
	driver.MaxStates = 1 // the model is too large, so do not begin to build its graph
	driver.MaxSteps = 200
	driver.Test(t)
}

func TestSpecPaths(t *testing.T) {
	admitted := []string{"DrawIdentity", "StartGreeting(1)", "HandleIntro(1)", "Admit(1)"}
	restarted := slices.Concat(admitted, []string{"Crash", "DrawIdentity", "Cookie(2)", "HandleChallenge(2)", "Admit(2)"})
	refuted := slices.Concat(admitted, []string{"Contradict(1)", "Crash", "Depart(1)"})
	fiveTicks := slices.Repeat([]string{"Tick"}, 5) // one less than the retention

	driver := specDriver(t, specBounds{starts: 2, refutations: 1})
	for name, path := range map[string][][]string{
		"the successor gets the name":                    {restarted, {"Depart(1)"}},
		"a closed port spares the successor":             {restarted, {`Screen(2, "dead", 0)`, "Refused(1)"}},
		"two processes are forgotten in turn":            {restarted, {"Depart(2)", "Tick", "Depart(1)"}, fiveTicks, {"Forget", "Tick", "Forget"}},
		"a late refutation revives a remembered process": {refuted, fiveTicks, {"Forget", "HandleSwim(1, 1)"}},
		"a late refutation revives no forgotten process": {refuted, fiveTicks, {"Tick", "Forget", "HandleSwim(1, 1)"}},
	} {
		t.Run(name, func(t *testing.T) { driver.Replay(t, slices.Concat(path...)...) })
	}
}

// The bugs in testdata/bugs show the same for faults in the code, in the soak.
func TestSpecRejectsAWrongStep(t *testing.T) {
	driver := specDriver(t, specBounds{starts: 1, refutations: 0})
	driver.Actions["Admit"] = func(s *specSystem, i int) error {
		// With this clock reading, an expired nonce is still valid.
		return s.observer.Receive(0, s.process(i).self.Addr, s.process(i).response)
	}
	_, err := driver.Check(t.Context())
	var failure *drive.Failure
	require.ErrorAs(t, err, &failure)
	require.Equal(t, "Admit(1)", failure.Path[len(failure.Path)-1])
	require.Contains(t, failure.Variables, "view")
}
