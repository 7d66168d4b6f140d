package balance

import (
	"context"
	"errors"
	"net"
	"net/http/httptrace"
	"reflect"
	"strings"
	"sync"
	"syscall"
)

// This file concludes from the hooks of httptrace, and from Base's error, whether
// a backend may have executed a request.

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

var errStreamRefused = errors.New("balance: the HTTP/2 server has refused the request")

// progress records how far Base got with a request. The hooks may run on any
// goroutine.
type progress struct {
	// canMove reports whether the request could go to another backend.
	canMove func() bool
	// interrupt cancels the context that Base has.
	interrupt context.CancelCauseFunc

	mu           sync.Mutex
	conn         httptrace.GotConnInfo // the latest
	isConnecting bool
	hasConnected bool
	hasWritten   bool // the header is written to conn
	hasResponse  bool
	isMoving     bool // Base was interrupted after a refusal
}

func (p *progress) trace() *httptrace.ClientTrace {
	return &httptrace.ClientTrace{
		GetConn:              func(string) { p.connecting() },
		GotConn:              p.connected,
		WroteHeaders:         func() { p.set(&p.hasWritten) },
		GotFirstResponseByte: func() { p.set(&p.hasResponse) },
	}
}

func (p *progress) set(flag *bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	*flag = true
}

// net/http repeats a request that an HTTP/2 server refuses, at the same server and
// for over a minute. It reports no refusal, but two kinds of repetition show one,
// because HTTP/1 makes neither: after a new connection, and on the same connection.
//
// Any other repetition is left to Base. A healthy server causes one whenever it
// retires a connection.

func (p *progress) connecting() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.isConnecting = true
	if p.isRepetition() && !p.conn.Reused {
		p.move()
	}
}

func (p *progress) connected(info httptrace.GotConnInfo) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.isRepetition() && isSame(p.conn.Conn, info.Conn) {
		p.move()
	}
	p.conn = info
	p.isConnecting = false
	p.hasConnected = true
	p.hasWritten = false
}

// isRepetition reports whether Base has sent the request before. After a response,
// it sends another one, as for a redirect.
func (p *progress) isRepetition() bool { return p.hasWritten && !p.hasResponse && p.conn.Conn != nil }

// move ends Base's repetitions, unless they are the request's only chance. HTTP/2
// looks at the context before it writes a header.
func (p *progress) move() {
	if p.canMove() {
		p.isMoving = true
		p.interrupt(errStreamRefused)
	}
}

func isSame(a, b net.Conn) bool { return reflect.ValueOf(a).Comparable() && a == b }

// explain interprets an error of Base, and returns it or its cause. Anything but
// maybeSent needs positive evidence: a Base that reports nothing may have sent the
// request.
func (p *progress) explain(err error) (delivery, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case p.hasResponse: // the error is of a later request, as after a redirect
		return maybeSent, err
	case p.isMoving:
		return notSent, errStreamRefused
	case isClosedWhileIdle(err), isRefusedStream(err):
		return notSent, err
	case p.isConnecting && p.hasConnected:
		return notResent, err
	case p.isConnecting:
		return notSent, err
	case !p.hasConnected && isDialError(err): // of a Base that calls no hooks
		return notSent, err
	}
	return maybeSent, err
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
