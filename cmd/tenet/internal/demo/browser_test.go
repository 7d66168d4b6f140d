//go:build extended

package demo

import (
	"encoding/base64"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/browsertest"
)

var screenshots = flag.String("screenshots", "", "with -browser, save pictures of the page in this `directory`")

// tab is the page in a browser. A script error, a failed request or a breach of
// the content security policy fails the test.
type tab struct {
	*browsertest.Browser
	t *testing.T
}

// await waits until a JavaScript condition holds.
func (b tab) await(condition string, args ...any) {
	b.t.Helper()
	for deadline := time.Now().Add(testTimeout); b.Eval("Boolean("+condition+")", args...) != "true"; {
		require.False(b.t, time.Now().After(deadline), "%s\n%s", fmt.Sprintf(condition, args...), b.Text("#verdict, #proof, #events li"))
		time.Sleep(50 * time.Millisecond)
	}
}

func (b tab) awaitElement(selector string) {
	b.t.Helper()
	b.await("document.querySelector(%q)", selector)
}

func (b tab) awaitText(selector, text string) {
	b.t.Helper()
	b.await("document.querySelector(%q).textContent.includes(%q)", selector, text)
}

// linger lets the charts fill, if pictures are taken.
func (b tab) linger() {
	if *screenshots != "" {
		time.Sleep(5 * time.Second)
	}
}

func (b tab) screenshot(name string) {
	b.t.Helper()
	if *screenshots == "" {
		return
	}
	var height int
	_, err := fmt.Sscan(b.Eval("document.body.offsetHeight"), &height)
	require.NoError(b.t, err)
	clip := map[string]any{"x": 0, "y": 0, "width": 1280, "height": height, "scale": 1}
	result := b.Call("Page.captureScreenshot", map[string]any{"clip": clip})
	picture, err := base64.StdEncoding.DecodeString(fmt.Sprint(result["data"]))
	require.NoError(b.t, err)
	require.NoError(b.t, os.WriteFile(filepath.Join(*screenshots, name), picture, 0o644))
}

// TestBrowser drives the page in Chromium. This command also takes the pictures
// of docs/start/demo.md:
//
//	go test -tags extended ./cmd/tenet/internal/demo -run TestBrowser -browser -screenshots "$PWD/docs/pictures"
func TestBrowser(t *testing.T) {
	b := tab{browsertest.New(t), t}
	b.Call("Emulation.setDeviceMetricsOverride", map[string]any{"width": 1280, "height": 1100, "deviceScaleFactor": 1, "mobile": false})
	b.Open(startDemo(t).url)
	b.awaitElement("#verdict.valid")
	b.await("document.querySelectorAll('#network .replicating').length === 4")
	b.linger()
	b.linger()

	b.Click("#kill-leader")
	b.awaitText("#events", "the leader, was killed")
	b.awaitElement("#network .killed")
	b.await("document.querySelectorAll('#network .replicating').length === 3")
	b.linger()
	b.awaitElement("#verdict.valid")
	b.screenshot("demo.png")

	b.Click("[data-action=restart]")
	b.awaitText("#events", "has caught up")
	b.linger()

	b.Click("#partition-leader")
	b.await("document.querySelectorAll('#network .cut').length === 4")
	b.await("document.querySelectorAll('#network .replicating').length === 3")
	b.Click("#local-reads")
	b.awaitElement("#verdict.invalid")
	b.awaitText("#events", "has returned from behind the partition")
	b.awaitText("#proof .culprit", "local read")
	b.linger()
	b.screenshot("demo-violation.png")

	b.Click("#local-reads")
	b.awaitElement("#proof[hidden]")
	b.Click("#heal")
	b.awaitElement("#heal:disabled")
	b.awaitElement("#verdict.valid")

	b.Click("[data-action=pause]")
	b.awaitText("#nodes", "paused")
	b.Click("[data-action=resume]")
	b.await("document.querySelectorAll('#network .replicating').length === 4")
	b.Click("[data-action=replace]")
	b.awaitText("#events", "Node 6 has copied the data")

	require.Equal(t, "0", b.Eval("performance.getEntriesByType('resource').filter(r => !r.name.startsWith(location.origin)).length"))
	b.Open("about:blank") // the page would report that the demo has stopped
}
