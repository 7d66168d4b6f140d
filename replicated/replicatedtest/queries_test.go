package replicatedtest_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

type listing struct{ Prefix string }

var (
	insertions replicated.Typed[string, int]
	listings   replicated.Typed[listing, []string]
)

// catalog answers a query with what list returns.
type catalog struct {
	replicated.Value[map[string]int]
	// index is in no snapshot.
	index []string
	list  func(*catalog) []string
}

func (c *catalog) Apply(_ uint64, command string) string {
	return insertions.Apply(command, func(name string) (int, error) {
		if c.State[name] == 0 {
			c.index = append(c.index, name)
		}
		c.State[name]++
		return c.State[name], nil
	})
}

func (c *catalog) Query(query string) string {
	return listings.Apply(query, func(listing) ([]string, error) { return c.list(c), nil })
}

func catalogs(list func(*catalog) []string) anySimulation {
	return anySimulation{
		App: func() rsm.StateMachine { return &catalog{list: list} },
		Command: func(r *rand.Rand) string {
			command, _ := insertions.Encode(fmt.Sprint("item", r.IntN(3))) // a string is always encoded
			return command
		},
		Steps: 200,
	}
}

func fromIndex(c *catalog) []string { return c.index }

func TestCheckFindsDataBesideTheState(t *testing.T) {
	s := catalogs(fromIndex)
	require.Contains(t, checked(t, s).message, "Query reads data that Snapshot leaves out", "with guessed queries")

	s.Query = func(*rand.Rand) string { return `{"Prefix":"item"}` }
	report := checked(t, s).message
	require.Contains(t, report, `for the query `+"`"+`{"Prefix":"item"}`)
	require.Len(t, pasted(t, report), 1)

	t.Chdir(t.TempDir())
	s.Runs = 1
	s.Settings = map[string]string{"nodes": "1", "density": "sparse"}
	require.Contains(t, verdictOf(t, func(t testing.TB) { replicatedtest.Simulate(t, s) }).message, "Query reads data")
}

func TestCheckAcceptsAnswersFromTheState(t *testing.T) {
	for name, list := range map[string]func(*catalog) []string{
		"sorted":             func(c *catalog) []string { return slices.Sorted(maps.Keys(c.State)) },
		"in the map's order": func(c *catalog) []string { return slices.Collect(maps.Keys(c.State)) },
	} {
		v := checked(t, catalogs(list))
		require.Empty(t, v.message+v.warnings, name)
	}
}

func TestCheckSaysIfItHasComparedNoAnswer(t *testing.T) {
	s := catalogs(fromIndex)
	s.Query = func(*rand.Rand) string { return "undecodable" }
	require.Contains(t, checked(t, s).message, "no query has an answer that depends on the state")

	constant := catalogs(func(*catalog) []string { return nil })
	require.Contains(t, checked(t, constant).warnings, "let Simulation.Query draw")
}

// counting changes its state outside Typed.
type counting struct{ replicated.Value[int] }

func (c *counting) Apply(_ uint64, command string) string {
	c.State++
	return insertions.Apply(command, func(string) (int, error) { return c.State, nil })
}

func TestCheckFindsAnEffectOfAnUndecodableCommand(t *testing.T) {
	s := catalogs(nil)
	s.App = func() rsm.StateMachine { return new(counting) }
	require.Contains(t, checked(t, s).message, "change the state only within the function that you pass to Typed.Apply")
}
