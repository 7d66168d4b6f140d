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
	"sync"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/schedule"
	"github.com/tenet-go/tenet/internal/diagram"
	"github.com/tenet-go/tenet/internal/rundiagram"
)

// maxPath is the maximum number of events in a link.
const maxPath = 500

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
	server := &http.Server{Handler: &explorer{system: system}, ReadHeaderTimeout: 10 * time.Second, MaxHeaderBytes: 64 << 10}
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
	mu     sync.Mutex // a System need not be safe for concurrent use
	system *explore.System
}

func (e *explorer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	query, err := url.ParseQuery(r.URL.RawQuery)
	switch {
	case !isLoopback((&url.URL{Host: r.Host}).Hostname()): // DNS rebinding
		http.Error(w, "the Host header must be localhost or a loopback address", http.StatusForbidden)
	case r.Method != http.MethodGet && r.Method != http.MethodHead:
		w.Header().Set("Allow", "GET, HEAD")
		http.Error(w, "only GET and HEAD are allowed", http.StatusMethodNotAllowed)
	case r.URL.Path != "/":
		http.NotFound(w, r)
	case err != nil:
		http.Error(w, "malformed link: "+err.Error(), http.StatusBadRequest)
	default:
		d, err := e.follow(strings.FieldsFunc(query.Get("path"), func(r rune) bool { return r == '-' }))
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		w.Header().Set("Content-Security-Policy", "frame-ancestors 'none'")
		w.Header().Set("Cache-Control", "no-store")
		_ = d.Write(w) // the browser has gone
	}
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
	e.mu.Lock()
	defer e.mu.Unlock()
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
