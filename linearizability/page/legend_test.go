package page

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability/history"
)

func TestLegendsHaveTheColorsThatAreDrawn(t *testing.T) {
	swatches := func(p Page) (all []string) {
		for _, found := range regexp.MustCompile(`class="key"><svg[^>]*><rect class="([^"]*)"`).FindAllStringSubmatch(render(t, p), -1) {
			all = append(all, found[1])
		}
		return all
	}
	p := stale()
	require.Equal(t, []string{"swatch ok", "swatch ok witness", "swatch info witness", "swatch earliest"}, swatches(p))
	p.Witness = []int32{0, 1, 2, 3, 4}
	require.Equal(t, []string{"swatch ok witness", "swatch info witness", "swatch earliest"}, swatches(p))
	for i := range int64(minOverview) {
		p.History.Operations = append(p.History.Operations, read(0, 2, 20+2*i, 21+2*i))
	}
	require.Equal(t, []string{"ok", "info", "fail", "span", "mark", "head"}, swatches(p)[:6])
}

func TestLongKeysKeepThePartThatDiffers(t *testing.T) {
	p := Page{Verdict: "invalid", Witness: []int32{0, 1}, Earliest: 1, History: &history.History{Operations: []history.Operation{write(0, 1, 0, 1), write(1, 1, 2, 3)}}}
	for i, name := range []string{"alice", "alina"} {
		p.History.Operations[i].Key = history.String("tenants/northwind/accounts/" + name + "/balance/in-euro-cents")
	}
	for _, out := range []string{render(t, p), renderText(t, p)} {
		require.Contains(t, out, "…alice…: write 1")
		require.Contains(t, out, "…alina…: write 1")
	}
}
