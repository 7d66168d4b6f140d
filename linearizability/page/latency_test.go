package page

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/browsertest"
	"github.com/tenet-go/tenet/linearizability/history"
)

const markup = "<img src=x>"

// faultyRun has a slow, stale read at node 2 while that node is partitioned.
func faultyRun() Page {
	h := &history.History{}
	add := func(process int64, f string, status history.Status, at, took time.Duration) {
		call, end := int64(at), int64(at+took)
		h.Operations = append(h.Operations, history.Operation{Process: process, F: f, Status: status, Call: call, Return: end, CallTime: call, ReturnTime: end})
	}
	add(0, "write", history.OK, time.Second, time.Millisecond)
	add(1, "read", history.OK, 3*time.Second, 100*time.Millisecond)
	add(0, "write", history.Fail, 5*time.Second, time.Millisecond)
	add(0, "write", history.Info, 6*time.Second, time.Second)
	return Page{
		History: h, Verdict: invalid, Witness: []int32{0, 1}, Earliest: 1, Explanation: markup,
		Node:   func(process int64) int { return int(process) + 1 },
		Faults: []Fault{{"partition", 2, 2 * time.Second, 4 * time.Second}, {markup, 1, 5 * time.Second, 10 * time.Second}},
	}
}

func TestLatencyPlotIsBoundedByItsArea(t *testing.T) {
	p := faultyRun()
	before := p.document().Latency.Panels[0]
	require.Len(t, before.Dots, 3)
	require.Equal(t, plotRight, before.Bands[1].X+before.Bands[1].Width, "a fault that outlasts the operations")
	p.History.Operations = append(p.History.Operations, p.History.Operations[3])
	require.Equal(t, before.Dots, p.document().Latency.Panels[0].Dots)
}

func TestBrowserDrawsFaultsAndLatencies(t *testing.T) {
	b, file := browsertest.New(t), filepath.Join(t.TempDir(), "page.html")
	var html bytes.Buffer
	require.NoError(t, Write(&html, faultyRun()))
	require.NoError(t, os.WriteFile(file, html.Bytes(), 0o600))
	b.Open("file://" + file)
	require.Equal(t, "node 1|node 2", b.Text(".panel .name"))
	require.Equal(t, markup+"|partition", b.Text(".panel text.fault"))
	require.Equal(t, markup, b.Text(".explanation"))
	require.Equal(t, "0", b.Count("img"))
	require.Equal(t, "4", b.Count(".dots"))

	// The read is in the middle of the partition, at the height of its latency.
	b.Eval(`center = e => (r => [r.x + r.width / 2, r.y + r.height / 2])(e.getBoundingClientRect()),
		panel = document.querySelector('.panel + .panel'), read = center(panel.querySelector('.ring')),
		label = (within, text) => [...within.querySelectorAll('text')].find(e => e.textContent == text)`)
	for element, axis := range map[string]int{
		"panel.querySelector('.own')": 0, "label(document, '3s')": 0, "label(panel, '100ms')": 1, "panel.querySelector('.dots.ok')": 1,
	} {
		require.Equal(t, "true", b.Eval("Math.abs(center(%s)[%d] - read[%d]) < 3", element, axis, axis), element)
	}

	b.Click(".panel + .panel .ring")
	require.Contains(t, b.Text("#details"), "took 100.000 ms")
	require.Equal(t, "true", b.Eval("document.activeElement.matches('#failing .op.earliest')"))
}
