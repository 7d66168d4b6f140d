package fence

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/tenet-go/tenet/lock"
)

// Header is the HTTP header that carries the fencing token.
const Header = "Fencing-Token"

// Transport adds the fencing token of the request's context to each request.
// Use the context of the held lock, or one derived from it. A request without a
// token is not sent and fails with lock.ErrNoToken.
type Transport struct {
	// Base sends the requests. nil means http.DefaultTransport.
	Base http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (t Transport) RoundTrip(r *http.Request) (*http.Response, error) {
	token, err := lock.TokenFrom(r.Context())
	if err != nil {
		if r.Body != nil {
			err = errors.Join(err, r.Body.Close())
		}
		return nil, fmt.Errorf("fence: %s %s: %w: make the request with the context of the lock", r.Method, r.URL, err)
	}
	r = r.Clone(r.Context())
	r.Header.Set(Header, token.String())
	if t.Base == nil {
		return http.DefaultTransport.RoundTrip(r)
	}
	return t.Base.RoundTrip(r)
}

// Handler runs next inside g.DoContext with the request's token. It responds
// with 428 Precondition Required if the token is missing, 400 Bad Request if it
// is malformed, and 412 Precondition Failed if it is stale.
//
// A request with a higher token must wait for running requests with lower
// tokens. The clients of those requests have lost the lock and may have paused.
// Handler therefore cancels the older requests' contexts, fails further reads
// of their bodies, and gives them one second to write a response. next must not
// treat a partial body as complete.
//
// To interrupt requests, Handler sets deadlines on net/http's ResponseWriter.
// If middleware wraps the ResponseWriter without an Unwrap method, set the
// server's ReadTimeout and WriteTimeout to bound the wait instead.
//
// If next panics, the guard is freed. If it never returns, requests with higher
// tokens wait until their contexts end.
func Handler(g *lock.Guard, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		values := r.Header.Values(Header)
		if len(values) != 1 {
			http.Error(w, fmt.Sprintf("got %d %s headers, expected 1", len(values), Header), http.StatusPreconditionRequired)
			return
		}
		token, err := lock.ParseToken(values[0])
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		err = g.DoContext(r.Context(), token, func(ctx context.Context) error {
			defer endWith(ctx, w)()
			next.ServeHTTP(w, r.WithContext(ctx))
			return nil
		})
		switch {
		case errors.Is(err, lock.ErrOldToken):
			http.Error(w, err.Error(), http.StatusPreconditionFailed)
		case err != nil: // the request has ended while it waited
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		}
	})
}

// responseTime is how long a handler may write to a client that has lost the lock.
const responseTime = time.Second

// endWith has reads and writes of a request fail after its client has lost the
// lock, which ends ctx, until stop is called.
func endWith(ctx context.Context, w http.ResponseWriter) (stop func()) {
	done := make(chan struct{})
	after := context.AfterFunc(ctx, func() {
		defer close(done)
		if errors.Is(context.Cause(ctx), lock.ErrOldToken) {
			c, now := http.NewResponseController(w), time.Now()
			_ = c.SetReadDeadline(now) // not every server has them: see Handler
			_ = c.SetWriteDeadline(now.Add(responseTime))
		}
	})
	return func() {
		if !after() {
			<-done // w is not used after its handler
		}
	}
}
