package picture_test

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/picture"
)

var useBrowser = flag.Bool("browser", false, "test the pages in headless Chromium, which must be on PATH as chromium")

// browser is a tab of Chromium, driven by the DevTools protocol over a pipe.
type browser struct {
	t       *testing.T
	in      *os.File
	out     *bufio.Reader
	session string
	id      int
	loaded  bool
}

type object = map[string]any

func newBrowser(t *testing.T) *browser {
	if !*useBrowser {
		t.Skip("install Chromium (apt-get install chromium), and pass -browser")
	}
	args := []string{
		"--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update",
		"--disable-sync", "--remote-debugging-pipe", "--window-size=1280,1000", "--user-data-dir=" + t.TempDir(),
	}
	if os.Geteuid() == 0 {
		args = append(args, "--no-sandbox") // Chromium's sandbox refuses root
	}
	commands, in, err := os.Pipe()
	require.NoError(t, err)
	out, responses, err := os.Pipe()
	require.NoError(t, err)
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	t.Cleanup(cancel)
	chromium := exec.CommandContext(ctx, "chromium", args...)
	chromium.ExtraFiles = []*os.File{commands, responses}
	require.NoError(t, errors.Join(chromium.Start(), commands.Close(), responses.Close()))
	// Chromium exits when its pipe closes.
	t.Cleanup(func() { require.NoError(t, errors.Join(in.Close(), chromium.Wait(), out.Close())) })

	b := &browser{t: t, in: in, out: bufio.NewReader(out)}
	target := b.call("Target.createTarget", object{"url": "about:blank"})["targetId"]
	b.session = fmt.Sprint(b.call("Target.attachToTarget", object{"targetId": target, "flatten": true})["sessionId"])
	for _, domain := range []string{"Page", "Runtime", "Log"} {
		b.call(domain+".enable", object{})
	}
	return b
}

// receive reads a message. An exception or a breach of the content security
// policy fails the test.
func (b *browser) receive() (id int, result object) {
	data, err := b.out.ReadBytes(0)
	require.NoError(b.t, err)
	var m struct {
		ID            int
		Method        string
		Result, Error object
	}
	require.NoError(b.t, json.Unmarshal(data[:len(data)-1], &m))
	require.False(b.t, m.Error != nil || slices.Contains([]string{"Runtime.exceptionThrown", "Log.entryAdded"}, m.Method), "%s", data)
	b.loaded = b.loaded || m.Method == "Page.loadEventFired"
	return m.ID, m.Result
}

func (b *browser) call(method string, params object) object {
	b.id++
	request := object{"id": b.id, "method": method, "params": params}
	if b.session != "" {
		request["sessionId"] = b.session
	}
	data, err := json.Marshal(request)
	require.NoError(b.t, err)
	_, err = b.in.Write(append(data, 0))
	require.NoError(b.t, err)
	for {
		if id, result := b.receive(); id == b.id {
			return result
		}
	}
}

// eval returns the value of a JavaScript expression as a string.
func (b *browser) eval(format string, args ...any) string {
	r := b.call("Runtime.evaluate", object{"expression": "String(" + fmt.Sprintf(format, args...) + ")"})
	require.Nil(b.t, r["exceptionDetails"])
	return fmt.Sprint(r["result"].(object)["value"])
}

func (b *browser) text(selector string) string {
	return b.eval("[...document.querySelectorAll(%q)].map(e => e.textContent).join('|')", selector)
}

func (b *browser) count(selector string) string {
	return b.eval("document.querySelectorAll(%q).length", selector)
}

// load waits for the page that act opens.
func (b *browser) load(act func()) {
	b.loaded = false
	for act(); !b.loaded; {
		b.receive()
	}
}

func (b *browser) open(url string) { b.load(func() { b.call("Page.navigate", object{"url": url}) }) }

// click presses the mouse at the center of an element.
func (b *browser) click(selector string) {
	var x, y float64
	_, err := fmt.Sscanf(b.eval(`(e => { e.scrollIntoView({block: 'nearest'}); const r = e.getBoundingClientRect();
		return [r.x + Math.min(r.width / 2, 200), r.y + r.height / 2]; })(document.querySelector(%q))`, selector), "%g,%g", &x, &y)
	require.NoError(b.t, err)
	for _, kind := range []string{"mousePressed", "mouseReleased"} {
		b.call("Input.dispatchMouseEvent", object{"type": kind, "x": x, "y": y, "button": "left", "clickCount": 1})
	}
}

func TestBrowserPage(t *testing.T) {
	b, s, file := newBrowser(t), counters(explore.Unreliable), filepath.Join(t.TempDir(), "page.html")
	_, v := run(t, s, explore.Crash, explore.Deliver, explore.Deliver)
	require.NoError(t, picture.WriteViolation(file, s, v))
	b.open("file://" + file)
	for _, selector := range []string{"#run .delivered", "#run .duplicate", "#run .crash", "#run .down", "#legend .duplicate", "#row3.failing.current"} {
		require.Equal(t, "1", b.count(selector), selector)
	}
	require.Equal(t, "+ received 2", b.text("#state .added"))
	require.Equal(t, "− received 1", b.text("#state .removed"))

	b.click("#row1")
	require.Equal(t, "1: Crash at node 1", b.text("#state h2"))
	require.Equal(t, "+ down", b.text("#state .added"))
	b.click("#next")
	require.Equal(t, "2: Count"+hostile+" at node 2", b.text("#state h2"))
	for _, k := range [][2]string{{"Home", "row0"}, {"ArrowUp", "row0"}, {"ArrowDown", "row1"}, {"End", "row3"}, {"ArrowLeft", "row2"}} {
		b.call("Input.dispatchKeyEvent", object{"type": "keyDown", "key": k[0]})
		require.Equal(t, k[1], b.eval("document.querySelector('#run .row.current').id"), k[0])
	}

	require.Equal(t, "0", b.count("img"))
	require.Equal(t, "violated: "+hostile, b.eval("document.title"))
	for _, selector := range []string{"h1", ".reason", ".excerpt", "#run .detail", "#state code"} {
		require.Contains(t, b.text(selector), hostile, selector)
	}
}

func TestBrowserExplorer(t *testing.T) {
	b := newBrowser(t)
	b.open(serve(t, counters(explore.Unreliable)))
	follow := func(selector, wantRows string) {
		b.load(func() { b.click(selector) })
		require.Equal(t, wantRows, b.count("#run .row"))
	}
	const deliver = "#menu h3:last-of-type + .choice"
	require.Contains(t, b.text(deliver), "deliver "+hostile)
	follow(deliver, "2")
	follow(deliver, "3")
	require.Equal(t, "✗ violated", b.text(".verdict"))
	require.Equal(t, "0", b.count(".choice, img"))
	shared := b.eval("document.getElementById('share').href")
	follow("#back", "2")
	require.Equal(t, "✓ no violation", b.text(".verdict"))
	follow("#restart", "1")
	b.open(shared)
	require.Equal(t, "+ received 2", b.text("#state .added"))
}
