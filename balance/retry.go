package balance

import (
	"context"
	"io"
	"net/http"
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
