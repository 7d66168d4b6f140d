//go:build extended

package eventual_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv/eventual"
)

func TestOneDifferenceAmongManyKeysCostsLittle(t *testing.T) {
	c := newCluster(t, 2, eventual.Config{WriteQuorum: 1})
	c.fill(10_000, "value")
	c.deliver(1, 2)
	c.heal(1, 2)
	c.put("missed", "value", 1)
	sizes := c.traffic(func() { c.compare(1, 2) })
	require.Equal(t, []string{"value"}, c.has(2, "missed"))
	require.LessOrEqual(t, len(sizes), 11)
	require.Less(t, sum(sizes), 4000)

	c.put("missed while busy", "value", 1)
	c.ask(1, eventual.Read{Key: "k"}) // which stays pending, since its packet is lost
	c.deliver(1)
	sizes = c.traffic(func() { c.compare(1, 2) })
	require.Equal(t, []string{"value"}, c.has(2, "missed while busy"))
	require.LessOrEqual(t, len(sizes), 15)
	require.Less(t, sum(sizes), 4000)
	c.restart(2)
}
