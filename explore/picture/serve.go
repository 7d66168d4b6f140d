package picture

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/schedule"
	"github.com/tenet-go/tenet/internal/diagram"
	"github.com/tenet-go/tenet/internal/rundiagram"
)

const (
	maxPath     = 500 // events in a link
	maxRequests = 16  // that are served or wait for their turn
	ioTimeout   = 10 * time.Second
)

// Serve serves the interactive explorer of a system until ctx ends, and then
// returns nil. It prints the URL to out. The address must be a loopback
// address, such as 127.0.0.1:8080; "" selects a free port.
//
// The explorer checks the safety properties after each event. A URL holds the
// whole path, of at most 500 events, so the server keeps no state.
func Serve(ctx context.Context, system *explore.System, address string, out io.Writer) error {
	if address == "" {
		address = "127.0.0.1:0"
	}
	host, port, err := net.SplitHostPort(address)
	if err != nil || !isLoopback(host) {
		return fmt.Errorf("cannot serve at %q: the explorer has no authentication, so it needs a loopback address such as 127.0.0.1:8080", address)
	}
	if strings.EqualFold(host, "localhost") {
		host = "127.0.0.1" // whatever the resolver returns
	}
	listener, err := net.Listen("tcp", net.JoinHostPort(host, port))
	if err != nil {
		return err
	}
	if _, err := fmt.Fprintf(out, "Exploring %s at http://%s/\n", system.Name, listener.Addr()); err != nil {
		return errors.Join(err, listener.Close())
	}
	e := &explorer{system: system, turn: make(chan struct{}, 1)}
	defer func() { e.turn <- struct{}{} }() // no request uses system after the return
	server := &http.Server{Handler: e, ReadHeaderTimeout: ioTimeout, IdleTimeout: ioTimeout, MaxHeaderBytes: 64 << 10}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })() // Serve reports the listener's errors
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

func isLoopback(host string) bool {
	ip, err := netip.ParseAddr(host)
	return err == nil && ip.IsLoopback() || strings.EqualFold(host, "localhost")
}

type explorer struct {
	system *explore.System
	// turn is held while a page is built and sent: a System need not be safe
	// for concurrent use, and only one page is in memory.
	turn     chan struct{}
	requests atomic.Int32
}

func (e *explorer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	query, err := url.ParseQuery(r.URL.RawQuery)
	site := r.Header.Get("Sec-Fetch-Site")
	switch {
	case !isLoopback((&url.URL{Host: r.Host}).Hostname()): // DNS rebinding
		http.Error(w, "the Host header must be localhost or a loopback address", http.StatusForbidden)
	case (site == "cross-site" || site == "same-site") && r.Header.Get("Sec-Fetch-Dest") != "document":
		http.Error(w, "another site may link to the explorer, but not load it", http.StatusForbidden)
	case r.Method != http.MethodGet && r.Method != http.MethodHead:
		w.Header().Set("Allow", "GET, HEAD")
		http.Error(w, "only GET and HEAD are allowed", http.StatusMethodNotAllowed)
	case r.URL.Path != "/":
		http.NotFound(w, r)
	case err != nil:
		http.Error(w, "malformed link: "+err.Error(), http.StatusBadRequest)
	default:
		e.servePath(r.Context(), w, strings.FieldsFunc(query.Get("path"), func(r rune) bool { return r == '-' }))
	}
}

func (e *explorer) servePath(ctx context.Context, w http.ResponseWriter, path []string) {
	defer e.requests.Add(-1)
	if e.requests.Add(1) > maxRequests {
		http.Error(w, "too many requests are waiting: try again", http.StatusServiceUnavailable)
		return
	}
	select {
	case e.turn <- struct{}{}:
		defer func() { <-e.turn }()
	case <-ctx.Done():
		return
	}
	d, err := e.follow(path)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Content-Security-Policy", "frame-ancestors 'none'")
	w.Header().Set("Cache-Control", "no-store")
	// Both fail only if the browser has gone or does not read.
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(ioTimeout))
	_ = d.Write(w)
}

// token names an event in a link. Unlike an index, it does not select another
// event after the code has changed.
func token(e explore.Event) string {
	sum := sha256.Sum256([]byte(e.String()))
	return fmt.Sprintf("%x", sum[:4])
}

func link(path []string) string { return "/?path=" + strings.Join(path, "-") }

// follow returns the page at the end of a path.
func (e *explorer) follow(path []string) (*diagram.Diagram, error) {
	if len(path) > maxPath {
		return nil, fmt.Errorf("the link has %d events, and the limit is %d", len(path), maxPath)
	}
	course, v := schedule.Begin(e.system, nil)
	for i, name := range path {
		candidates, happened := course.Candidates(), false
		if at := slices.IndexFunc(candidates, func(c explore.Event) bool { return token(c) == name }); at >= 0 && v == nil {
			v, happened = course.Try(candidates[at])
		}
		if !happened {
			return nil, fmt.Errorf("event %d of the link is not enabled in %s: the link is for other code or bounds; the events before it are at %s",
				i+1, e.system.Name, link(path[:i]))
		}
	}
	menu := &diagram.Menu{}
	if len(path) > 0 {
		menu.Back = link(path[:len(path)-1])
	}
	if v != nil {
		d := rundiagram.OfViolation(e.system, v)
		d.Menu, menu.Why = menu, "The run ends at the violation."
		return d, nil
	}
	if len(path) == maxPath {
		menu.Why = fmt.Sprintf("A path has at most %d events.", maxPath)
	} else if menu.Groups = e.choices(course.World(), path); len(menu.Groups) == 0 {
		menu.Why = "No event is enabled."
	}
	run := course.Run()
	d := rundiagram.OfRun(e.system, &run)
	d.Menu, d.Verdict, d.Reason = menu, diagram.NoViolation, "All safety properties hold on this path."
	return d, nil
}

// choices returns the enabled events, by node.
func (e *explorer) choices(w *explore.World, path []string) (groups []diagram.Group) {
	transitions := e.system.Transitions(w)
	for _, id := range e.system.Nodes {
		g := diagram.Group{Name: rundiagram.Lane(id)}
		for _, t := range transitions {
			if t.Event.Node == id {
				next := append(slices.Clip(path), token(t.Event))
				g.Choices = append(g.Choices, diagram.Choice{Action: string(t.Action), Detail: t.Event.String(), Link: link(next)})
			}
		}
		if len(g.Choices) > 0 {
			groups = append(groups, g)
		}
	}
	return groups
}
