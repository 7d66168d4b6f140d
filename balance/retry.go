package balance

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"strings"
	"sync/atomic"
	"syscall"
)

// RetryIdempotent is a function for [Transport.Retry]. It repeats an idempotent
// request after an error, or after the status 429, 502, 503 or 504. A request is
// idempotent if its method is GET, HEAD, OPTIONS, TRACE, PUT or DELETE (RFC 9110,
// §9.2.2), or if it has the header Idempotency-Key or X-Idempotency-Key.
func RetryIdempotent(req *http.Request, resp *http.Response, err error) bool {
	if !isIdempotent(req) {
		return false
	}
	if err != nil {
		return true
	}
	switch resp.StatusCode {
	case http.StatusTooManyRequests, http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return true
	}
	return false
}

func isIdempotent(req *http.Request) bool {
	switch req.Method {
	case "", http.MethodGet, http.MethodHead, http.MethodOptions, http.MethodTrace, http.MethodPut, http.MethodDelete:
		return true
	}
	return req.Header["Idempotency-Key"] != nil || req.Header["X-Idempotency-Key"] != nil
}

// maxDeliveries limits the backends that may receive one request. Otherwise a
// request that crashes its backend would crash them all.
const maxDeliveries = 2

// delivery is what is known of a request after an attempt.
type delivery int

const (
	// maybeSent means that the backend may have executed the request.
	maybeSent delivery = iota
	// notSent means that the backend has certainly not processed it.
	notSent
	// notResent means that Base lost a connection, chose to send the request
	// again, and could not. net/http does that if a backend closes a keep-alive
	// connection, with a GET or with a request that was not processed.
	notResent
)

// progress records how far Base got with a request. The hooks may run on any
// goroutine.
type progress struct {
	isConnecting, hasConnected, hasResponse atomic.Bool
}

func (p *progress) trace() *httptrace.ClientTrace {
	return &httptrace.ClientTrace{
		GetConn: func(string) { p.isConnecting.Store(true) },
		GotConn: func(httptrace.GotConnInfo) {
			p.isConnecting.Store(false)
			p.hasConnected.Store(true)
		},
		GotFirstResponseByte: func() { p.hasResponse.Store(true) },
	}
}

// delivery interprets an error of Base. Anything but maybeSent needs positive
// evidence: a Base that reports nothing may have sent the request.
func (p *progress) delivery(err error) delivery {
	isConnecting, hasConnected := p.isConnecting.Load(), p.hasConnected.Load()
	switch {
	case p.hasResponse.Load(): // the error is of a later request, as after a redirect
		return maybeSent
	case isClosedWhileIdle(err), isRefusedStream(err):
		return notSent
	case isConnecting && hasConnected:
		return notResent
	case isConnecting:
		return notSent
	case !hasConnected && isDialError(err): // of a Base that calls no hooks
		return notSent
	}
	return maybeSent
}

func isDialError(err error) bool {
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "dial" {
		return true
	}
	return errors.Is(err, syscall.ECONNREFUSED)
}

// isClosedWhileIdle recognizes an error that net/http does not export. It means
// that net/http had closed the connection before it began to write the request.
func isClosedWhileIdle(err error) bool { return err.Error() == "http: server closed idle connection" }

// isRefusedStream recognizes another one. It means that an HTTP/2 server has not
// processed the request (RFC 9113, §8.7), and that only the lack of a GetBody kept
// net/http from sending it again.
func isRefusedStream(err error) bool {
	cause, found := strings.CutPrefix(err.Error(), "http2: Transport: cannot retry err")
	if !found {
		return false
	}
	// The cause can also be a PROTOCOL_ERROR, which may follow the execution.
	return strings.Contains(cause, "REFUSED_STREAM") || strings.Contains(cause, "graceful shutdown GOAWAY")
}

// shouldRetry reports whether a request goes to another backend after an attempt.
func (t *Transport) shouldRetry(c *call, x *exchange, err error) bool {
	if x.backend == nil || x.ctx.Err() != nil {
		return false
	}
	if x.delivery == notSent {
		return true
	}
	c.deliveries++
	if c.deliveries >= maxDeliveries {
		return false
	}
	if x.delivery == notResent {
		return true
	}
	return t.Retry != nil && !x.isSuccess && t.Retry(c.req, x.resp, err)
}

// nextAttempt returns an attempt at another backend. It returns nil if the pool
// allows none, or if the body cannot be read again.
func (t *Transport) nextAttempt(c *call) *exchange {
	c.tried = append(c.tried, c.x.backend.Address)
	next := &exchange{ctx: c.x.ctx}
	next.backend = t.Pool.retry(c.tried, &next.request)
	if next.backend == nil {
		return nil
	}
	// The body comes last, because rewinding a stream cuts off the previous
	// attempt, whose response is still needed if there is no other backend.
	isRewound := false
	defer func() {
		if !isRewound { // also if GetBody panics
			next.done(context.Canceled)
		}
	}()
	next.body, isRewound = c.rewind(next)
	if !isRewound {
		return nil
	}
	return next
}

// rewind returns the request's body for another attempt, or false if it cannot.
func (c *call) rewind(x *exchange) (io.ReadCloser, bool) {
	if c.stream != nil {
		return c.stream.rewind(x)
	}
	if !hasBody(c.req) {
		return c.req.Body, true
	}
	body, err := c.req.GetBody()
	return body, err == nil
}
