// Package localhttp serves pages that have no authentication. They are safe
// only if neither another machine nor another site in the user's browser can
// use them.
package localhttp

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"time"
)

// Timeout limits the wait for a browser that does not send or read.
const Timeout = 10 * time.Second

// Listen listens at a loopback address. "" selects a free port.
func Listen(address string) (net.Listener, error) {
	if address == "" {
		address = "127.0.0.1:0"
	}
	host, port, err := net.SplitHostPort(address)
	if err != nil || !isLoopback(host) {
		return nil, fmt.Errorf("cannot serve at %q: the page has no authentication, so it needs a loopback address such as 127.0.0.1:8080", address)
	}
	if strings.EqualFold(host, "localhost") {
		host = "127.0.0.1" // whatever the resolver returns
	}
	listener, err := net.Listen("tcp", net.JoinHostPort(host, port))
	if err != nil {
		return nil, fmt.Errorf("%w: choose another port, or port 0 for a free one", err)
	}
	return listener, nil
}

// Serve serves handler until ctx ends, and then returns nil. It refuses the
// requests of other sites.
func Serve(ctx context.Context, listener net.Listener, handler http.Handler) error {
	guarded := func(w http.ResponseWriter, r *http.Request) {
		if err := checkOrigin(r); err != nil {
			http.Error(w, err.Error(), http.StatusForbidden)
			return
		}
		handler.ServeHTTP(w, r)
	}
	server := &http.Server{
		Handler:           http.HandlerFunc(guarded),
		ReadHeaderTimeout: Timeout,
		IdleTimeout:       Timeout,
		MaxHeaderBytes:    64 << 10,
	}
	stop := context.AfterFunc(ctx, func() {
		_ = server.Close() // Serve reports the listener's errors
	})
	defer stop()
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// checkOrigin returns an error if another site has made the request.
func checkOrigin(r *http.Request) error {
	// A site can make its own name resolve to 127.0.0.1 (DNS rebinding). The
	// browser then takes this server for that site, but still sends its name.
	if !isLoopback((&url.URL{Host: r.Host}).Hostname()) {
		return errors.New("the Host header must be localhost or a loopback address")
	}

	// Another port of localhost is "same-site". Older browsers send only Origin.
	site := r.Header.Get("Sec-Fetch-Site")
	origin := r.Header.Get("Origin")
	isForeign := site == "cross-site" || site == "same-site" || (origin != "" && origin != "http://"+r.Host)

	// A form also loads a document, but with POST.
	isLink := r.Method == http.MethodGet && r.Header.Get("Sec-Fetch-Dest") == "document"
	if isForeign && !isLink {
		return errors.New("another site may link to this page, but not load or use it")
	}
	return nil
}

func isLoopback(host string) bool {
	ip, err := netip.ParseAddr(host)
	return err == nil && ip.IsLoopback() || strings.EqualFold(host, "localhost")
}
