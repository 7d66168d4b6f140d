package replicatedtest_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

func total(app rsm.StateMachine) any { return app.(*counter).value }

// clock is an application whose Apply reads the clock, as it must not.
type clock struct{ counter }

func (c *clock) Apply(index uint64, command string) string {
	c.value = int(time.Now().UnixNano())
	return command
}

func TestAgreeFindsApplicationsThatReadTheClock(t *testing.T) {
	config := replicatedtest.Config{App: func() rsm.StateMachine { return &clock{} }}
	replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
		_, err := c.Node(1).Do(t.Context(), "5")
		require.NoError(t, err)
		err = c.Agree(t.Context(), func(app rsm.StateMachine) any { return app.(*clock).value })
		require.ErrorContains(t, err, "the nodes' states differ")
	})
}

// Printed whole, the two views would show only two addresses.
func TestAgreeShowsWhereTheStatesDiffer(t *testing.T) {
	type account struct{ balance int }
	apps := 0
	config := replicatedtest.Config{App: func() rsm.StateMachine {
		apps++
		return &counter{value: apps}
	}}
	replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
		err := c.Agree(t.Context(), func(app rsm.StateMachine) any {
			return map[string]*account{"ann": {balance: 7}, "bob": {balance: app.(*counter).value}}
		})
		require.ErrorContains(t, err, `node 1 has 1, node 2 has 2, at ["bob"].balance`)
	})
}

func TestAgree(t *testing.T) {
	apps := 0
	own := func() rsm.StateMachine { // what each node begins with is its own
		apps++
		return &counter{value: apps}
	}
	for name, test := range map[string]struct {
		app  func() rsm.StateMachine
		want string
	}{
		"same states":      {newCounter, ""},
		"different states": {own, "the nodes' states differ: node 1 has 6, node 3 has 8"},
	} {
		t.Run(name, func(t *testing.T) {
			replicatedtest.Run(t, replicatedtest.Config{App: test.app}, func(t *testing.T, c *replicatedtest.Cluster) {
				_, err := c.Node(1).Do(t.Context(), "5")
				require.NoError(t, err)
				c.Stop(2)
				if err = c.Agree(t.Context(), total); test.want == "" {
					require.NoError(t, err)
				} else {
					require.EqualError(t, err, "replicatedtest: "+test.want)
				}
			})
		})
	}
}
