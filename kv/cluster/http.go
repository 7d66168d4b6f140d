package cluster

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/tenet-go/tenet/kv"
)

// SessionHeader is the HTTP header that carries a [kv.Session] token.
const SessionHeader = "Tenet-Session"

// Sessions is middleware that resumes a [kv.Session] from the request's
// [SessionHeader] and adds it to the request context. The response carries the
// same header, with the session's token as of the start of the response. A
// client that always sends back its latest token keeps its session guarantees
// across servers. A malformed token gets status 400.
func Sessions(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		session := &kv.Session{}
		if err := resume(session, r.Header); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		with := &response{w, session}
		next.ServeHTTP(with, r.WithContext(kv.WithSession(r.Context(), session)))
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
}

func (r *response) tell() {
	if r.session != nil {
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
// and merges the response's token into that session. Requests without a session
// pass unchanged.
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
	r.Header.Add(SessionHeader, session.Token())
	answer, err := t.Base.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	if err := resume(session, answer.Header); err != nil {
		_ = answer.Body.Close() // it is not read
		return nil, err
	}
	return answer, nil
}
