package cluster

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/tenet-go/tenet/kv"
)

// SessionHeader is the HTTP header that carries a [kv.Session] token.
const SessionHeader = "Tenet-Session"

// RestartHeader is set in a response whose [SessionHeader] is that of a new session.
// A client that merges tokens must drop those that it has had before.
const RestartHeader = "Tenet-Session-Restart"

// Sessions is middleware that resumes a [kv.Session] from the request's
// [SessionHeader] and adds it to the request context. The response carries the
// same header, with the session's token as of the start of the response. A
// client that always sends back its latest token keeps its session guarantees
// across servers. A malformed token gets status 400.
//
// A token may have seen writes that are lost, after a restore or with a removed
// node. The first call of a [Store] or [Client] that refuses it fails with
// kv.ErrToken, and starts a new session. The handler's further calls and the
// response use that one, and the response has a [RestartHeader].
func Sessions(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		session := &kv.Session{}
		if err := resume(session, r.Header); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		with := &response{w, session, resumedNow(session)}
		ctx := context.WithValue(kv.WithSession(r.Context(), session), resumedKey{}, with.resumed)
		next.ServeHTTP(with, r.WithContext(ctx))
		with.tell() // if the handler has written nothing
	})
}

// resume resumes all tokens of a header. Proxies may have joined them by commas.
func resume(s *kv.Session, h http.Header) error {
	for _, tokens := range h.Values(SessionHeader) {
		for token := range strings.SplitSeq(tokens, ",") {
			if err := s.Resume(strings.TrimSpace(token)); err != nil {
				return fmt.Errorf("header %s: %w", SessionHeader, err)
			}
		}
	}
	return nil
}

// response sets the token before anything that may send the header.
type response struct {
	http.ResponseWriter
	// session is nil when the header is sent.
	session *kv.Session
	resumed resumed
}

func (r *response) tell() {
	if r.session != nil {
		if r.Header().Get(RestartHeader) != "" { // from the server behind a proxy
			r.resumed.restart()
		}
		if r.resumed.restarted() {
			r.Header().Set(RestartHeader, "true")
		}
		// A proxy copies the token of the server behind it. One that is malformed
		// is dropped.
		_ = resume(r.session, r.Header())
		r.Header().Set(SessionHeader, r.session.Token())
		r.session = nil
	}
}

func (r *response) WriteHeader(status int) {
	if status >= http.StatusOK {
		r.tell()
	}
	r.ResponseWriter.WriteHeader(status)
}

func (r *response) Write(b []byte) (int, error) {
	r.tell()
	return r.ResponseWriter.Write(b)
}

// Flush implements http.Flusher. It ignores errors, which that interface cannot
// return.
func (r *response) Flush() {
	r.tell()
	_ = http.NewResponseController(r.ResponseWriter).Flush()
}

// Unwrap returns the underlying writer, for use by http.ResponseController.
func (r *response) Unwrap() http.ResponseWriter { return r.ResponseWriter }

// Transport is an [http.RoundTripper] for clients of a server that uses
// [Sessions]. It sends the token of the [kv.Session] in the request's context,
// and merges the response's token into that session. If the server has started
// a new session, it resets the session first. Requests without a session pass
// unchanged.
type Transport struct {
	// Base sends the requests. nil means http.DefaultTransport.
	Base http.RoundTripper
}

// RoundTrip implements [http.RoundTripper]. It returns kv.ErrToken if the
// response has a malformed token.
func (t Transport) RoundTrip(r *http.Request) (*http.Response, error) {
	if t.Base == nil {
		t.Base = http.DefaultTransport
	}
	session := kv.SessionOf(r.Context())
	if session == nil {
		return t.Base.RoundTrip(r)
	}
	r = r.Clone(r.Context())
	sent := resumedNow(session)
	r.Header.Add(SessionHeader, session.Token())
	answer, err := t.Base.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	if answer.Header.Get(RestartHeader) != "" {
		sent.restart()
	}
	if err := resume(session, answer.Header); err != nil {
		_ = answer.Body.Close() // it is not read
		return nil, err
	}
	return answer, nil
}
