// Package browsertest drives headless Chromium, for Tenet's own tests.
package browsertest

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"
)

var useBrowser = flag.Bool("browser", false, "test the pages in headless Chromium, which must be on PATH as chromium")

// Browser is a tab of Chromium, driven by the DevTools protocol over a pipe.
type Browser struct {
	t       *testing.T
	in      *os.File
	out     *bufio.Reader
	session string
	id      int
	loaded  bool
}

type object = map[string]any

// New starts Chromium until the test ends. Without -browser, it skips the test.
func New(t *testing.T) *Browser {
	if !*useBrowser {
		t.Skip("install Chromium (apt-get install chromium), and pass -browser")
	}
	args := []string{
		"--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update",
		"--disable-sync", "--remote-debugging-pipe", "--window-size=1280,1000", "--user-data-dir=" + t.TempDir(),
	}
	if os.Geteuid() == 0 || os.Getenv("CI") != "" {
		args = append(args, "--no-sandbox") // Chromium's sandbox refuses root, and Ubuntu's runners deny it user namespaces
	}
	commands, in, err := os.Pipe()
	must(t, err)
	out, responses, err := os.Pipe()
	must(t, err)
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	t.Cleanup(cancel)
	chromium := exec.CommandContext(ctx, "chromium", args...)
	// With a pipe as stderr, Wait also waits for the child processes, which write to the profile.
	var log bytes.Buffer
	chromium.Stderr, chromium.WaitDelay = &log, time.Minute
	chromium.ExtraFiles = []*os.File{commands, responses}
	must(t, errors.Join(chromium.Start(), commands.Close(), responses.Close()))
	// Chromium exits when its pipe closes.
	t.Cleanup(func() {
		if err := errors.Join(in.Close(), chromium.Wait(), out.Close()); err != nil {
			t.Errorf("chromium: %v\n%s", err, &log)
		}
	})

	b := &Browser{t: t, in: in, out: bufio.NewReader(out)}
	target := b.Call("Target.createTarget", object{"url": "about:blank"})["targetId"]
	b.session = fmt.Sprint(b.Call("Target.attachToTarget", object{"targetId": target, "flatten": true})["sessionId"])
	for _, domain := range []string{"Page", "Runtime", "Log"} {
		b.Call(domain+".enable", object{})
	}
	return b
}

// receive reads a message. An exception or a breach of the content security
// policy fails the test.
func (b *Browser) receive() (id int, result object) {
	data, err := b.out.ReadBytes(0)
	must(b.t, err)
	var m struct {
		ID            int
		Method        string
		Result, Error object
	}
	must(b.t, json.Unmarshal(data[:len(data)-1], &m))
	if m.Error != nil || slices.Contains([]string{"Runtime.exceptionThrown", "Log.entryAdded"}, m.Method) {
		b.t.Fatalf("%s", data)
	}
	b.loaded = b.loaded || m.Method == "Page.loadEventFired"
	return m.ID, m.Result
}

// Call calls a method of the DevTools protocol, and returns its result.
func (b *Browser) Call(method string, params map[string]any) map[string]any {
	b.id++
	request := object{"id": b.id, "method": method, "params": params}
	if b.session != "" {
		request["sessionId"] = b.session
	}
	data, err := json.Marshal(request)
	must(b.t, err)
	_, err = b.in.Write(append(data, 0))
	must(b.t, err)
	for {
		if id, result := b.receive(); id == b.id {
			return result
		}
	}
}

// Eval returns the value of a JavaScript expression as a string.
func (b *Browser) Eval(format string, args ...any) string {
	r := b.Call("Runtime.evaluate", object{"expression": "String(" + fmt.Sprintf(format, args...) + ")"})
	if exception := r["exceptionDetails"]; exception != nil {
		b.t.Fatal(exception)
	}
	return fmt.Sprint(r["result"].(object)["value"])
}

// Text returns the texts of the matching elements, separated by "|".
func (b *Browser) Text(selector string) string {
	return b.Eval("[...document.querySelectorAll(%q)].map(e => e.textContent).join('|')", selector)
}

// Count returns the number of matching elements.
func (b *Browser) Count(selector string) string {
	return b.Eval("document.querySelectorAll(%q).length", selector)
}

// Load waits for the page that act opens.
func (b *Browser) Load(act func()) {
	b.loaded = false
	for act(); !b.loaded; {
		b.receive()
	}
}

// Open loads a page.
func (b *Browser) Open(url string) { b.Load(func() { b.Call("Page.navigate", object{"url": url}) }) }

// Click presses the mouse at the center of an element.
func (b *Browser) Click(selector string) {
	var x, y float64
	_, err := fmt.Sscanf(b.Eval(`(e => { e.scrollIntoView({block: 'nearest'}); const r = e.getBoundingClientRect();
		return [r.x + Math.min(r.width / 2, 200), r.y + r.height / 2]; })(document.querySelector(%q))`, selector), "%g,%g", &x, &y)
	must(b.t, err)
	for _, kind := range []string{"mousePressed", "mouseReleased"} {
		b.Call("Input.dispatchMouseEvent", object{"type": kind, "x": x, "y": y, "button": "left", "clickCount": 1})
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
