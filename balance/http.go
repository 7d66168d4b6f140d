package balance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
)

// ErrNoBackends means that the pool is empty. The request was not sent.
var ErrNoBackends = errors.New("balance: the pool has no backends")

var errResponse = errors.New("balance: the response counts as a failure")

// Transport is an [http.RoundTripper] that sends every request to a backend of
// a pool, regardless of the host in its URL. The URL's host stays in the Host
// header, unless the request goes through a forward proxy, which routes by that
// header. A backend's address is "host:port", or "https://host:port" to also
// set the scheme.
//
// A request counts as open until its response body is fully read or closed, or
// its context is done. A failed request ends when the response header arrives.
// An upgraded connection, such as a WebSocket, counts as open until it is closed
// or a read fails. Its latency is that of the handshake.
//
// If Base cannot connect to a backend, the request goes to another one, within
// the pool's budget (see Config.RetryPercent). That includes a request that Base
// itself tries to send again, as net/http does with a GET whose keep-alive
// connection breaks. A request that an HTTP/2 server refuses moves too. Other
// requests are repeated only if Retry says so. Under Rendezvous and Maglev, no
// request goes to a second backend.
//
// A panic in Base, Proxy, Key, Failed or Retry continues in the caller, and the
// request no longer counts as open.
type Transport struct {
	Pool *Pool
	// Base sends the requests. Nil means [http.DefaultTransport].
	Base http.RoundTripper
	// Proxy returns the forward proxy that Base uses for a request, or nil. Set
	// it if Base wraps a transport with its own proxy setting. Nil means
	// Base.Proxy if Base is an [*http.Transport], and otherwise
	// [http.ProxyFromEnvironment].
	Proxy func(*http.Request) (*url.URL, error)
	// Key returns the hash key of a request. Nil means the key in the request's
	// context (see [WithKey]).
	Key func(*http.Request) string
	// Failed reports whether a response counts as a backend failure. If it is
	// nil, the statuses 500, 502, 503 and 504 count as failures. Any other
	// response with a status of 400 or more is declined (see [ErrDeclined]).
	Failed func(*http.Response) bool
	// Retry reports whether to repeat a request at another backend, although the
	// first may have executed it. It gets a failed or declined response, whose body
	// it must not read, or an error. Nil means never. See [RetryIdempotent].
	//
	// A request is repeated at most once. Without a GetBody, it is repeated only if
	// no more than 64 KiB of its body were read.
	Retry func(*http.Request, *http.Response, error) bool
}

// call is the state of one call of RoundTrip.
type call struct {
	req        *http.Request
	stream     *stream   // the request's body, unless it has none or a GetBody
	x          *exchange // the latest attempt
	tried      []string  // the addresses of all attempts
	deliveries int       // attempts that may have reached their backends
}

// RoundTrip implements [http.RoundTripper].
func (t *Transport) RoundTrip(req *http.Request) (*http.Response, error) {
	c := &call{req: req, x: &exchange{ctx: req.Context(), body: req.Body}}
	if hasBody(req) && req.GetBody == nil {
		c.stream = &stream{source: req.Body}
		c.x.body, _ = c.stream.rewind(c.x) // a new stream is at its beginning
		defer c.stream.finish()
	}
	hasPanicked := true
	defer func() {
		if hasPanicked {
			c.x.abandon()
		}
	}()
	resp, err := t.attempts(c)
	hasPanicked = false
	return resp, err
}

func hasBody(req *http.Request) bool { return req.Body != nil && req.Body != http.NoBody }

// attempts sends a request to one backend after another, and returns the result
// of the last attempt.
func (t *Transport) attempts(c *call) (*http.Response, error) {
	if t.Key != nil {
		c.x.backend = t.Pool.pickKey(t.Key(c.req), &c.x.request)
	} else {
		c.x.backend = t.Pool.pick(c.x.ctx, &c.x.request)
	}
	for {
		x := c.x
		if x.backend != nil {
			c.tried = append(c.tried, x.backend.Address)
		}
		tried := c.tried
		x.progress.canMove = func() bool { return t.Pool.canRetry(tried) }
		err := t.send(c.req, x)
		if !t.shouldRetry(c, x, err) {
			return x.resp, err
		}
		next := t.nextAttempt(c)
		if next == nil {
			return x.resp, err
		}
		c.x = next
		if c.stream == nil {
			x.discard()
		} else {
			go x.discard() // with HTTP/2, it waits for a Read of the stream
		}
	}
}

// send makes one attempt. If it returns nil, x has the response.
func (t *Transport) send(req *http.Request, x *exchange) error {
	ctx, interrupt := context.WithCancelCause(x.ctx)
	x.progress.interrupt = interrupt
	out, err := t.route(ctx, req, x)
	if err != nil {
		x.release()
		if x.body != nil {
			_ = x.body.Close() // a RoundTripper always does
		}
		x.done(err)
		return err
	}
	x.stop = context.AfterFunc(x.ctx, func() { x.done(x.ctx.Err()) })
	resp, err := t.base().RoundTrip(out)
	if err != nil {
		x.delivery, err = x.progress.explain(err)
		// A healthy server refuses the streams of a burst that exceed its limit.
		x.isDeclined.Store(errors.Is(err, errStreamRefused) || isRefusedStream(err))
		x.end(err)
		x.release()
		return err
	}
	x.resp = resp
	switch {
	case t.failed(resp):
		x.end(errResponse)
	case resp.StatusCode >= http.StatusBadRequest:
		x.isDeclined.Store(true)
	default:
		x.isSuccess = true
	}
	x.awaitBody()
	return nil
}

// awaitBody lets the body of the response end the request, unless that has failed.
// Without a body, it ends the request at once.
func (x *exchange) awaitBody() {
	switch resp := x.resp; {
	case resp.Body == nil, resp.Body == http.NoBody:
		x.end(nil)
		x.release()
	case resp.StatusCode == http.StatusSwitchingProtocols:
		resp.Body = x.upgraded(resp.Body)
	default:
		resp.Body = download{resp.Body, x}
	}
}

// route returns a copy of the request that goes to the backend of an attempt.
func (t *Transport) route(ctx context.Context, req *http.Request, x *exchange) (*http.Request, error) {
	if x.backend == nil {
		return nil, ErrNoBackends
	}
	if err := x.ctx.Err(); err != nil {
		x.done(context.Canceled) // the backend had no chance
		return nil, context.Cause(x.ctx)
	}
	if malformed(req) {
		x.done(context.Canceled) // Base says what is wrong
	}
	to, err := origin(x.backend.Address, cmp.Or(req.URL.Scheme, "http"))
	if err != nil {
		x.delivery = notSent
		return nil, err
	}
	out := req.WithContext(httptrace.WithClientTrace(ctx, x.progress.trace()))
	out.Body = x.body
	out.Host, out.URL = cmp.Or(req.Host, req.URL.Host), new(*req.URL)
	out.URL.Scheme, out.URL.Host = to.Scheme, to.Host
	if t.forwarded(out) {
		out.Host = to.Host // net/http builds the URL for the proxy from it
		if opaque := out.URL.Opaque; strings.HasPrefix(opaque, "/") && !strings.HasPrefix(opaque, "//") {
			out.URL.Opaque = "//" + to.Host + opaque
		} else if opaque != "" {
			x.done(context.Canceled) // the backend is not at fault
			return nil, fmt.Errorf("balance: the opaque URL %.100q could name another host to the forward proxy, expected a path", opaque)
		}
	}
	return out, nil
}

// forwarded reports whether a forward proxy reads the request to find its
// destination. A tunnel, for HTTPS or by SOCKS, goes to the host of the URL.
func (t *Transport) forwarded(req *http.Request) bool {
	find := t.Proxy
	if find == nil {
		find = http.ProxyFromEnvironment
		if base, ok := t.base().(*http.Transport); ok {
			find = base.Proxy
		}
	}
	if find == nil || req.URL.Scheme != "http" {
		return false
	}
	proxy, _ := find(req) // Base reports the error
	return proxy != nil && !strings.HasPrefix(proxy.Scheme, "socks5")
}

// malformed reports whether a request has a character that HTTP does not allow (RFC
// 9110, §5.5 and §5.6.2). net/http does not send it, and its error has no type.
func malformed(req *http.Request) bool {
	control := func(c rune) bool { return c < ' ' || c == 0x7f }
	badValue := func(s string) bool {
		return strings.ContainsFunc(s, func(c rune) bool { return control(c) && c != '\t' })
	}
	badName := func(s string) bool {
		return s == "" || strings.ContainsAny(s, `"(),/:;<=>?@[\]{}`) || strings.ContainsFunc(s, func(c rune) bool { return c <= ' ' || c > '~' })
	}
	for _, fields := range []http.Header{req.Header, req.Trailer} {
		for name, values := range fields {
			if badName(name) || slices.ContainsFunc(values, badValue) {
				return true
			}
		}
	}
	return badName(cmp.Or(req.Method, http.MethodGet)) || strings.ContainsFunc(req.URL.RequestURI(), control)
}

func origin(address, scheme string) (*url.URL, error) {
	whole := address
	if !strings.Contains(address, "://") {
		whole = scheme + "://" + address
	}
	u, err := url.Parse(strings.TrimSuffix(whole, "/"))
	if err != nil || u.Host == "" || *u != (url.URL{Scheme: u.Scheme, Host: u.Host}) {
		return nil, fmt.Errorf("balance: address %q: expected host:port or scheme://host:port", address)
	}
	return u, nil
}

func (t *Transport) base() http.RoundTripper {
	if t.Base == nil {
		return http.DefaultTransport
	}
	return t.Base
}

func (t *Transport) failed(resp *http.Response) bool {
	if t.Failed != nil {
		return t.Failed(resp)
	}
	return resp.StatusCode >= 500 && resp.StatusCode <= 504 && resp.StatusCode != http.StatusNotImplemented
}

// CloseIdleConnections closes the idle connections of Base.
func (t *Transport) CloseIdleConnections() {
	(&http.Client{Transport: t.base()}).CloseIdleConnections()
}

// exchange is one attempt of an HTTP request. The first event that ends it
// decides its outcome.
type exchange struct {
	request
	ctx     context.Context
	stop    func() bool
	backend *Backend
	body    io.ReadCloser // of the request

	progress   progress
	delivery   delivery
	resp       *http.Response
	isSuccess  bool
	isDeclined atomic.Bool // the end of ctx reads it on another goroutine
}

// done reports the outcome to the pool. A declined request stays declined, however
// its body ends: callers often abandon the body of an error.
func (x *exchange) done(err error) {
	if x.isDeclined.Load() {
		err = ErrDeclined
	}
	x.request.done(err)
}

// abandon ends a request after a panic in one of the caller's functions. A server
// recovers from that, and the request would count as open for good.
func (x *exchange) abandon() {
	if x.pool != nil { // a backend was picked
		x.done(context.Canceled) // it is not at fault
	}
	if x.stop != nil {
		x.stop()
	}
	x.discard()
	x.release()
}

// release frees the context that Base has, which would otherwise last as long as
// the caller's.
func (x *exchange) release() {
	if x.progress.interrupt != nil {
		x.progress.interrupt(nil)
	}
}

// discard closes the response, which no one will read.
func (x *exchange) discard() {
	if x.resp != nil && x.resp.Body != nil {
		_ = x.resp.Body.Close()
	}
}

func (x *exchange) end(err error) {
	x.stop()
	if err != nil && x.ctx.Err() != nil {
		err = x.ctx.Err() // net/http reports the cause, which can be any error
	}
	x.done(err)
}

// download is the body of a response.
type download struct {
	io.ReadCloser
	x *exchange
}

func (d download) Read(p []byte) (int, error) {
	n, err := d.ReadCloser.Read(p)
	if err == io.EOF {
		d.x.end(nil)
	} else if err != nil {
		d.x.end(err)
	}
	return n, err
}

func (d download) Close() error {
	defer d.x.release()
	d.x.end(nil)
	return d.ReadCloser.Close()
}

// upgraded returns the body of a response with the status 101.
func (x *exchange) upgraded(body io.ReadCloser) io.ReadCloser {
	// The connection outlives the context, which often limits only the handshake.
	x.stop()
	x.upgrade()
	if w, ok := body.(io.Writer); ok {
		return connection{download{body, x}, w}
	}
	return download{body, x}
}

// connection is an upgraded connection, which must stay writable.
type connection struct {
	download
	io.Writer
}

// CloseWrite lets a reverse proxy pass on that its client has finished writing.
func (c connection) CloseWrite() error {
	if half, ok := c.Writer.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return fmt.Errorf("balance: CloseWrite: %w", http.ErrNotSupported)
}

// Proxy returns a reverse proxy to the backends of a pool. It preserves the
// Host header as [Transport] does, and sets the X-Forwarded headers. To use
// hash keys, TLS settings or [Transport.Retry], replace the proxy's Transport.
//
// The proxy sends through [http.DefaultTransport], which keeps two idle connections
// to each backend. Under load, use a Transport.Base with a higher MaxIdleConnsPerHost.
func Proxy(pool *Pool) *httputil.ReverseProxy {
	return &httputil.ReverseProxy{
		Transport: &Transport{Pool: pool},
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL.Scheme = "http" // the client does not choose it
			r.SetXForwarded()
		},
	}
}

// HTTPProbe returns a probe that sends a GET request for path, and expects a
// 2xx status. It uses plain HTTP unless the address has a scheme, and follows
// redirects only if the client has a CheckRedirect. A nil client means
// [http.DefaultClient]. The client must not send its requests through the pool.
func HTTPProbe(client *http.Client, path string) func(context.Context, Backend) error {
	client = new(*cmp.Or(client, http.DefaultClient))
	if client.CheckRedirect == nil {
		client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	}
	return func(ctx context.Context, b Backend) error {
		to, err := origin(b.Address, "http")
		if err != nil {
			return err
		}
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, to.String()+"/"+strings.TrimPrefix(path, "/"), http.NoBody)
		if err != nil {
			return err
		}
		resp, err := client.Do(req)
		if err != nil {
			return err
		}
		defer resp.Body.Close()                       //nolint:errcheck // it was only read
		_, _ = io.CopyN(io.Discard, resp.Body, 4<<10) // so that the connection is used again
		if resp.StatusCode/100 != 2 {
			return fmt.Errorf("balance: %s returned %s", req.URL, resp.Status)
		}
		return nil
	}
}
